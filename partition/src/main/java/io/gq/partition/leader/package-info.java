/** What the leaders of all features of a partition share. */
@NullMarked
package io.gq.partition.leader;

import org.jspecify.annotations.NullMarked;
