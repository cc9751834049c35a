package io.gq.partition.leader.queue;

import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatches;
import io.gq.partition.machine.PartitionStateMachine;
import io.gq.partition.state.content.KnownIds;
import java.nio.ByteBuffer;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Counts the deliverable records that a queue has not reached. The tables know about duplicates, delays and aborted transactions, but
 * not about the gaps in a compacted or loaded log. The leader finds those by reading ahead, so until it has, the count is too high.
 * It does not look for them in the object store. Thread-safe.
 */
final class BacklogSize {

    private static final int SCAN_BYTES = 4 << 20;
    private static final int GAPS_MAX = 2_000;

    private final PartitionStateMachine machine;
    /** By their ends. */
    private final NavigableMap<Long, Gap> gaps = new ConcurrentSkipListMap<>();

    private final AtomicBoolean scanning = new AtomicBoolean();
    // Guarded by scanning.
    private long scannedTo;
    private int gapCount;

    /** Batches that are produced later have no gaps, and compaction waits for the queue. */
    private final long scanEnd;

    /** Offsets in which the tables count {@code excess} more records than there are. */
    private record Gap(long from, long to, long excess) {

        /** Never too high, so that a range with records is not counted as empty. */
        long excessIn(long rangeFrom, long rangeTo) {
            long overlap = Math.min(to, rangeTo) - Math.max(from, rangeFrom);
            return Math.max(0, excess - (to - from - overlap));
        }
    }

    BacklogSize(PartitionStateMachine machine) {
        this.machine = machine;
        this.scanEnd = machine.appliedOffset();
    }

    /**
     * Counts without reading the log. The result is an estimate if an aborted transaction or a compacted batch spans an end of the
     * range, but is zero only if there are no records.
     */
    long records(long from, long to) {
        long records = byTables(from, to);
        for (Gap gap : gaps.tailMap(from, false).values()) {
            if (gap.from() >= to) {
                break;
            }
            records -= gap.excessIn(from, to);
        }
        return Math.max(0, records);
    }

    /** For a queue that also delivers aborted records. Markers may be counted too, until the queue has passed them. */
    long withAborted(long from, long to) {
        KnownIds ids = machine.contents();
        return machine.readTables(() -> Math.max(0, to - from - (ids.skippedFrom(from) - ids.skippedFrom(to))));
    }

    private long byTables(long from, long to) {
        KnownIds ids = machine.contents();
        return machine.readTables(() -> {
            long skipped = ids.skippedFrom(from) - ids.skippedFrom(to);
            return machine.transactions().withoutAborted(to - from - skipped, from, to);
        });
    }

    /** Looks for gaps in the next part of the backlog, which starts at {@code next}. Reads the disk. */
    void scan(long next) {
        if (!scanning.compareAndSet(false, true)) {
            return;
        }
        try {
            gaps.headMap(next, true).clear();
            gapCount = gaps.size();
            scannedTo = Math.max(Math.max(next, scannedTo), machine.localStartOffset());
            for (int left = SCAN_BYTES; left > 0 && scannedTo < endOfGaps(); ) {
                ByteBuffer batches = machine.read(scannedTo, left).batches();
                left = batches.hasRemaining() ? left - batches.remaining() : 0;
                inspect(batches);
            }
        } finally {
            scanning.set(false);
        }
    }

    /** Spares an ordinary backlog the scan. More offsets than bytes indicate a false record count that is already stored. */
    private long endOfGaps() {
        boolean anywhere = machine.loadState().complete() || scanEnd - machine.localStartOffset() > machine.bytes();
        return Math.min(machine.lastStableOffset(), Math.max(machine.cleanTo(), anywhere ? scanEnd : 0));
    }

    private void inspect(ByteBuffer batches) {
        for (RecordBatch batch : RecordBatches.in(batches)) {
            long records = records(batch);
            long excess =
                    records > batch.lastOffsetDelta() ? 0 : byTables(batch.baseOffset(), batch.nextOffset()) - records;
            if (excess > 0) {
                add(new Gap(batch.baseOffset(), batch.nextOffset(), excess));
            }
            scannedTo = batch.nextOffset();
        }
    }

    /** Beyond the limit, the last gap grows to include further ones. That only makes the count less exact while the queue is inside it. */
    private void add(Gap gap) {
        if (gapCount < GAPS_MAX) {
            gaps.put(gap.to(), gap);
            gapCount++;
        } else {
            Gap last = gaps.pollLastEntry().getValue();
            gaps.put(gap.to(), new Gap(last.from(), gap.to(), last.excess() + gap.excess()));
        }
    }

    private static long records(RecordBatch batch) {
        if (!BatchCache.hasRecords(batch)) {
            return 0;
        }
        return batch.dense() && !batch.decodes() ? 1 : batch.recordsCount();
    }
}
