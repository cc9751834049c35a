package io.gq.partition.state.delay;

import java.util.Comparator;

/**
 * Delayed records in one batch of the log that are not indexed individually: the first {@code records} from {@code offset}
 * on that are not cancelled and not due before {@code dueMs}. Ordered by due time and offset.
 */
public record DelayedBatch(long dueMs, long offset, int records) implements Comparable<DelayedBatch> {

    private static final Comparator<DelayedBatch> ORDER =
            Comparator.comparingLong(DelayedBatch::dueMs).thenComparingLong(DelayedBatch::offset);

    @Override
    public int compareTo(DelayedBatch other) {
        return ORDER.compare(this, other);
    }

    public boolean precedes(long otherDueMs, long otherOffset) {
        return dueMs < otherDueMs || (dueMs == otherDueMs && offset < otherOffset);
    }
}
