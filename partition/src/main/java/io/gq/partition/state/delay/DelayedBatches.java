package io.gq.partition.state.delay;

import java.util.List;

/** Batches of delayed records that have no entries in the {@link DelayIndex}. */
public interface DelayedBatches {

    long records();

    /** No record is due earlier; {@code Long.MAX_VALUE} if there is none. Does not block. */
    long nextDueMs();

    /** Returns the first batches in due order, starting at the given due time and offset. */
    List<DelayedBatch> byDue(long dueMs, long offset, int max);

    /** Returns the first batches in offset order, starting with the one that may contain the offset. */
    List<DelayedBatch> byOffset(long offset, int max);

    boolean contains(DelayedBatch batch);

    /** Whether a record was cancelled without leaving its batch. */
    boolean cancelled(long offset);

    void apply(Delays delays);

    /** Drops the batches that start before the log does. */
    void trimmed(long logStart);
}
