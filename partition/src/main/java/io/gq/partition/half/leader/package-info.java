/** What the leader of a partition does for half messages. */
@NullMarked
package io.gq.partition.half.leader;

import org.jspecify.annotations.NullMarked;
