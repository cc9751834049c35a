package io.gq.partition.leader.log;

import io.gq.core.record.RecordBatch;
import io.gq.partition.machine.PartitionStateMachine;
import java.nio.ByteBuffer;

/**
 * Finds a partition's last committed record by reading backwards, past markers and aborted, delayed or other hidden batches. Thread-safe.
 */
final class LastRecord {

    private static final int SEARCH_BATCHES_MAX = 1_000;
    private static final int SEARCH_BYTES_MAX = 8 << 20;

    private final PartitionStateMachine machine;

    // Earlier searches found no record in this range. It is below the last stable offset, so it never gains one.
    private long gapFrom;
    private long gapTo;

    LastRecord(PartitionStateMachine machine) {
        this.machine = machine;
    }

    /**
     * Returns how far a compaction may reach without including that record. Waits for the disk.
     *
     * @return {@code Long.MAX_VALUE} if there is no record at or above {@code from}, and {@code from} if the next call must continue the search
     */
    synchronized long compactionLimit(long from) {
        long end = machine.lastStableOffset();
        long searchedFrom = end;
        long limit = Long.MAX_VALUE;
        long bytes = 0;
        for (int batches = 0; searchedFrom > Math.max(from, machine.logStartOffset()); batches++) {
            if (searchedFrom > gapFrom && searchedFrom <= gapTo) {
                searchedFrom = gapFrom;
                continue;
            }
            if (batches >= SEARCH_BATCHES_MAX || bytes >= SEARCH_BYTES_MAX) {
                limit = from;
                break;
            }
            RecordBatch batch = batchAt(searchedFrom - 1);
            if (hasRecords(batch)) {
                // An imported batch may have no record at its last offset.
                limit = batch.baseOffset() + batch.recordsCount() - 1;
                break;
            }
            searchedFrom = batch.baseOffset();
            bytes += batch.sizeInBytes();
        }
        gapFrom = searchedFrom;
        gapTo = end;
        return limit;
    }

    /** Returns the offset of the first committed record after a kept one, or the offset at which the search stopped. Waits for the disk. */
    long next(long kept) {
        long end = machine.lastStableOffset();
        long offset = Math.max(kept + 1, machine.logStartOffset());
        long bytes = 0;
        for (int batches = 0; offset < end && batches < SEARCH_BATCHES_MAX && bytes < SEARCH_BYTES_MAX; batches++) {
            RecordBatch batch = batchAt(offset);
            if (hasRecords(batch)) {
                break;
            }
            offset = batch.nextOffset();
            bytes += batch.sizeInBytes();
        }
        return offset;
    }

    private RecordBatch batchAt(long offset) {
        ByteBuffer read = machine.read(offset, 1).batches();
        return RecordBatch.at(read, read.position());
    }

    private boolean hasRecords(RecordBatch batch) {
        return !batch.control()
                && batch.recordsCount() > 0
                && !machine.transactions().isAborted(batch);
    }
}
