/** The leader's side of restores, imports and mirrors. */
@NullMarked
package io.gq.partition.leader.load;

import org.jspecify.annotations.NullMarked;
