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
            ByteBuffer read = machine.read(searchedFrom - 1, 1).batches();
            RecordBatch batch = RecordBatch.at(read, read.position());
            if (!batch.control()
                    && batch.recordsCount() > 0
                    && !machine.transactions().isAborted(batch)) {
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
}
