/** Connects transaction coordinators with the partitions and consumer groups that take part in their transactions. */
@NullMarked
package io.gq.broker.transactions;

import org.jspecify.annotations.NullMarked;
