/** What a partition's leader decides and proposes, with a package per feature. This package holds what they share. */
@NullMarked
package io.gq.partition.leader;

import org.jspecify.annotations.NullMarked;
