package io.gq.partition.state.delay;

import io.gq.partition.state.content.IdChanges;
import io.gq.partition.table.FeatureTable;
import io.gq.partition.table.Rows;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The delayed records and schedules of a partition. Each is in exactly one of four places:
 *
 * <pre>
 *   append at level 2 -- level-2 batches ----+-- index ------------ delivered or cancelled
 *                                            |     | to cancel or relocate
 *   append at level 3 -- unindexed batches --+-- uniform batches -- delivered
 * </pre>
 *
 * The records of a uniform batch are all due at the same time, so they need no index entries.
 *
 * The thread that applies entries changes it, with the monitor of the rows held. Any thread may read it.
 */
public final class DelayTable implements FeatureTable {

    private static final int PAGE = 1_000;
    private static final byte UNINDEXED = 1;
    private static final byte UNIFORM = 2;

    private final Rows rows;
    private final DelayedBatches level2;
    private final StoredBatches unindexed;
    private final StoredBatches uniform;
    private final DelayIndex index;
    private final ReceivedFirings firings;
    private volatile Summary summary = new Summary(0, 0, 0, Long.MAX_VALUE);

    /** What timers and metrics read of the rows without waiting for an entry to be applied. */
    private record Summary(long version, long records, long schedules, long nextDueMs) {}

    public DelayTable(Rows rows, DelayedBatches level2) {
        this.rows = rows;
        this.level2 = level2;
        unindexed = new StoredBatches(rows, UNINDEXED);
        uniform = new StoredBatches(rows, UNIFORM);
        index = new DelayIndex(rows);
        firings = new ReceivedFirings(rows);
    }

    @Override
    public void reload() {
        unindexed.reload();
        uniform.reload();
        index.reload();
        firings.reload();
        summarize();
    }

    /** Adds the delayed batches of a level-3 append, without the records that duplicate known jobs. */
    public void appended(List<DelayedBatch> batches, IdChanges ids, long baseOffset) {
        if (batches.isEmpty()) {
            return;
        }
        BitSet duplicates = new BitSet();
        ids.skipped().stream()
                .filter(IdChanges.Skipped::duplicate)
                .forEach(range -> duplicates.set(range.from(), range.to()));
        List<DelayedBatch> ranges = new ArrayList<>();
        for (DelayedBatch batch : batches) {
            int start = (int) (batch.offset() - baseOffset);
            int end = start + batch.records();
            for (int from = duplicates.nextClearBit(start); from < end; ) {
                int duplicate = duplicates.nextSetBit(from);
                int to = duplicate < 0 ? end : Math.min(duplicate, end);
                ranges.add(new DelayedBatch(batch.dueMs(), baseOffset + from, to - from));
                from = duplicates.nextClearBit(to);
            }
        }
        unindexed.apply(new Delays(List.of(), ranges));
        summarize(summary.nextDueMs());
    }

    /** Whether nothing has changed the index since the leader decided on these changes. */
    public boolean isCurrent(DelayChanges changes) {
        return changes.version() == DelayChanges.ANY_VERSION || changes.version() == version();
    }

    /** Returns false, and changes nothing, if a batch that was to be consumed is no longer there. */
    public boolean apply(DelayChanges changes, long logStart) {
        if (!changes.consumed().stream().allMatch(one -> holderOf(one.batch()).contains(one.batch()))) {
            return false;
        }
        changes.consumed().forEach(this::consume);
        changes.removed().forEach(index::remove);
        for (DelayEntry entry : changes.put()) {
            if (changes.consumed().isEmpty() || entry.recurring()) { // otherwise it is being indexed, so its id is new
                index.remove(entry.id());
            }
            if (entry.storedAt() >= logStart) {
                index.add(entry);
            }
        }
        if (!changes.received().isEmpty()) {
            firings.add(changes.received(), changes.confirmedBelow());
        }
        index.advanceVersion();
        summarize();
        return true;
    }

    private void consume(DelayChanges.Consumed consumed) {
        holderOf(consumed.batch())
                .apply(new Delays(List.of(consumed.batch()), consumed.uniform() ? List.of() : consumed.rest()));
        if (consumed.uniform()) {
            uniform.apply(new Delays(List.of(), consumed.rest()));
        }
    }

    private DelayedBatches holderOf(DelayedBatch batch) {
        if (isLevel2(batch)) {
            return level2;
        }
        return unindexed.contains(batch) ? unindexed : uniform;
    }

    /** Drops records whose payloads are gone. Only an explicit trim causes that: retention stops at {@link #firstHeldOffset}. */
    @Override
    public void trimmed(long logStart, long entryMs) {
        level2.trimmed(logStart);
        unindexed.trimmed(logStart);
        uniform.trimmed(logStart);
        while (index.firstOffset() < logStart) {
            index.storedBelow(logStart, PAGE).forEach(entry -> index.remove(entry.id()));
            index.advanceVersion();
        }
        summarize();
    }

    private void summarize() {
        summarize(Math.min(index.nextDueMs(), uniform.nextDueMs()));
    }

    private void summarize(long nextIndexedMs) {
        summary = new Summary(
                index.version(),
                index.entries() + unindexed.records() + uniform.records(),
                index.schedules(),
                nextIndexedMs);
    }

    /** Runs a short read, between two entries, of the index and of anything else in this table. */
    public <T extends @Nullable Object> T read(Function<DelayIndex, T> reader) {
        synchronized (rows) {
            return reader.apply(index);
        }
    }

    /** Counts the changes of the index. */
    public long version() {
        return summary.version();
    }

    /** The number of delayed records and schedules. */
    public long records() {
        return summary.records() + level2.records();
    }

    /** The number of schedules in the index. */
    public long schedules() {
        return summary.schedules();
    }

    /** Nothing is due earlier; {@code Long.MAX_VALUE} if nothing is waiting. */
    public long nextDueMs() {
        return Math.min(summary.nextDueMs(), nextUnindexedMs());
    }

    /** Like {@link #nextDueMs}, for level-2 and unindexed batches. */
    public long nextUnindexedMs() {
        return Math.min(level2.nextDueMs(), unindexed.nextDueMs());
    }

    /** Whether batches of feature level 2 remain. */
    public boolean migrating() {
        return level2.nextDueMs() != Long.MAX_VALUE;
    }

    public boolean isLevel2(DelayedBatch batch) {
        return migrating() && level2.contains(batch);
    }

    /** Whether a record in a level-2 batch was cancelled. */
    public boolean cancelled(long offset) {
        return migrating() && level2.cancelled(offset);
    }

    /** Whether the record that was acknowledged at this offset is waiting. Does not cover level-2 batches. */
    public boolean waiting(long offset) {
        synchronized (rows) {
            return index.find(offset) != null || uniform.covers(offset) || unindexed.covers(offset);
        }
    }

    /** Whether this partition has already appended the firing, or must no longer do so. */
    public boolean received(long sequence) {
        synchronized (rows) {
            return firings.contains(sequence);
        }
    }

    /** As {@link DelayedBatches#byDue}, for level-2 and unindexed batches. */
    public List<DelayedBatch> batchesByDue(long dueMs, long offset, int max) {
        return merged(
                List.of(level2, unindexed),
                batches -> batches.byDue(dueMs, offset, max),
                Comparator.naturalOrder(),
                max);
    }

    /** As {@link DelayedBatches#byOffset}, for all kinds of batches. */
    public List<DelayedBatch> batchesByOffset(long offset, int max) {
        return merged(
                List.of(level2, unindexed, uniform),
                batches -> batches.byOffset(offset, max),
                Comparator.comparingLong(DelayedBatch::offset),
                max);
    }

    /** Returns the first batches, by offset, that the leader has neither indexed nor found to be uniform. */
    public List<DelayedBatch> unindexed(int max) {
        return read(unused -> unindexed.byOffset(0, max));
    }

    /** As {@link DelayedBatches#byDue}, for uniform batches. */
    public List<DelayedBatch> uniformByDue(long dueMs, long offset, int max) {
        return read(unused -> uniform.byDue(dueMs, offset, max));
    }

    /** Returns the first uniform batches that are due at the given time. */
    public List<DelayedBatch> uniformDue(long nowMs, int max) {
        return read(unused -> uniform.due(nowMs, max));
    }

    private List<DelayedBatch> merged(
            List<DelayedBatches> sets,
            Function<DelayedBatches, List<DelayedBatch>> query,
            Comparator<DelayedBatch> order,
            int max) {
        synchronized (rows) {
            return sets.stream()
                    .flatMap(set -> query.apply(set).stream())
                    .sorted(order)
                    .limit(max)
                    .toList();
        }
    }

    /** The first offset at which a payload is stored; empty if nothing is waiting. */
    @Override
    public OptionalLong firstHeldOffset() {
        synchronized (rows) {
            long first = batchesByOffset(0, 1).stream()
                    .mapToLong(DelayedBatch::offset)
                    .reduce(index.firstOffset(), Math::min);
            return first == Long.MAX_VALUE ? OptionalLong.empty() : OptionalLong.of(first);
        }
    }
}
