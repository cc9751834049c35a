package io.gq.partition.leader.delay;

import io.gq.core.record.DelayedRecords.Delayed;
import io.gq.partition.machine.PartitionStateMachine;
import io.gq.partition.state.delay.DelayEntry;
import io.gq.partition.state.delay.DelayedBatch;
import java.util.List;

/**
 * Copies waiting records to the end of the log, so that retention can delete the segments that held them. The copies
 * expire in turn, so passes are paced: otherwise a backlog that exceeds the retention would be rewritten constantly.
 * Thread-safe.
 */
final class Relocation {

    /** The average copy rate of a partition that receives nothing else: 100 KB/s. */
    private static final long BYTES_PER_MS = 100;

    private final PartitionStateMachine machine;
    /** The offset below which the current pass moves everything; 0 between passes. */
    private volatile long target;

    private long startedMs;
    private long copiedBytes;
    private long smallestLogBytes;

    Relocation(PartitionStateMachine machine) {
        this.machine = machine;
    }

    /** Starts a pass, once time or the growth of the log has paid for the previous one. */
    synchronized void request(long offset, long nowMs) {
        if (isActive()) {
            return;
        }
        long logBytes = machine.bytes();
        smallestLogBytes = Math.min(smallestLogBytes, logBytes);
        if (Math.abs(nowMs - startedMs) * BYTES_PER_MS + logBytes - smallestLogBytes >= copiedBytes) {
            target = offset;
            startedMs = nowMs;
            copiedBytes = 0;
            smallestLogBytes = Long.MAX_VALUE;
        }
    }

    boolean isActive() {
        return target > 0;
    }

    void plan(DelayDraft draft, PayloadReader reader) {
        if (!isActive()) {
            return;
        }
        List<DelayedBatch> batches = machine.delays().batchesByOffset(0, BatchIndexer.BATCHES_MAX).stream()
                .filter(batch -> batch.offset() < target)
                .toList();
        if (!batches.isEmpty()
                && machine.delays().read(index -> index.storedBelow(target, 1)).isEmpty()) {
            new BatchIndexer(machine, reader, draft).index(batches); // only an index entry can point to a copy
            return;
        }
        List<DelayEntry> entries =
                DelayDraft.fitting(machine.delays().read(index -> index.storedBelow(target, DelayDraft.RECORDS_MAX)));
        List<Delayed> records = reader.read(entries);
        for (int i = 0; i < entries.size() && !draft.isFull(); i++) {
            draft.putCopy(entries.get(i), records.get(i).record());
        }
        synchronized (this) {
            copiedBytes += draft.copiedBytes();
            if (entries.isEmpty()) {
                target = 0;
            }
        }
    }
}
