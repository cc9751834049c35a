package io.gq.broker.service;

import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatches;
import io.gq.partition.machine.PartitionView;
import java.nio.ByteBuffer;

/** Finds where a Raft term ends in a partition, from the terms in its batches. */
final class TermEnd {

    private static final int SCAN_BYTES = 1 << 20;

    private TermEnd() {}

    /**
     * Returns the offset of the first record from a later term, or {@code endOffset} if none is found. Batches without records do not
     * count, because a consumer can pass them without learning their term, and compaction merges those of several terms.
     */
    static long find(PartitionView log, int term, long endOffset) {
        long low = log.knownEndOfTerm(term); // a consumer at the end must not depend on the object store
        long high = endOffset;
        // The term has usually just ended, so the search starts at the end, which is cached, and doubles its steps.
        for (long step = 1; low < high; step = Math.min(2 * step, endOffset)) {
            ByteBuffer batches =
                    log.read(Math.max(high - step, (low + high) >>> 1), 1).batches();
            RecordBatch batch = RecordBatch.at(batches, batches.position());
            if (batch.leaderEpoch() > term) {
                high = Math.max(low, batch.baseOffset());
            } else {
                low = batch.nextOffset();
            }
        }
        for (RecordBatch batch :
                RecordBatches.in(log.readCommitted(high, SCAN_BYTES).batches())) {
            if (batch.leaderEpoch() > term && !batch.control() && batch.recordsCount() > 0) {
                return Math.min(Math.max(high, batch.baseOffset()), endOffset);
            }
        }
        return endOffset;
    }
}
