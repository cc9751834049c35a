/** Transactions across topics, and exactly-once processing of their records. */
@NullMarked
package io.gq.simulation.workload.transactions;

import org.jspecify.annotations.NullMarked;
