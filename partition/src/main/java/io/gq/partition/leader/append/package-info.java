/** The leader's side of a partition: from client batches to proposed entries. */
@NullMarked
package io.gq.partition.leader.append;

import org.jspecify.annotations.NullMarked;
