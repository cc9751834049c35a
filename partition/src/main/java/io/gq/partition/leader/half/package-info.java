/** What the leader of a partition does for half messages. */
@NullMarked
package io.gq.partition.leader.half;

import org.jspecify.annotations.NullMarked;
