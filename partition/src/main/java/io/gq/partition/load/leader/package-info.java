/** The leader's side of restores, imports and mirrors. */
@NullMarked
package io.gq.partition.load.leader;

import org.jspecify.annotations.NullMarked;
