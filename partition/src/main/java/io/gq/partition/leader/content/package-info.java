/** The leader's maintenance of the table of ids. */
@NullMarked
package io.gq.partition.leader.content;

import org.jspecify.annotations.NullMarked;
