package io.gq.partition.state.level2;

import io.gq.partition.state.delay.Delays;
import io.gq.partition.state.delay.TimedBatch;

/**
 * One delivery at feature level 2.
 *
 * @param batch the records in the order of their due times, which are also their timestamps, followed by those that recur
 * @param count how many records consumers receive
 * @param firstDueMs when the first of them was due
 * @param delays what becomes of the batches in which they waited
 */
public record DueRecords(TimedBatch batch, int count, long firstDueMs, Delays delays) {}
