package io.gq.partition.machine;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.record.RecordBatch;
import io.gq.partition.log.ContentDigest;
import io.gq.partition.log.SegmentedLog;

/**
 * A digest of what a partition holds, to compare replicas by. It is equal if the same batches are stored at the same offsets; in the
 * compacted part of the log, if the replicas have finished the same compaction and hold the same values.
 *
 * @param startOffset log start
 * @param endOffset high watermark
 * @param batches how many begin within, above the compacted part
 * @param sha256 the {@link ContentDigest}, in hexadecimal
 */
public record PartitionDigest(long startOffset, long endOffset, long batches, String sha256) {

    /** Reads everything that is committed, and starts again if retention overtakes it. */
    static PartitionDigest of(SegmentedLog log, long cleanTo) {
        while (true) {
            try {
                return read(log, cleanTo);
            } catch (BrokerException e) {
                if (e.code() != ErrorCode.OFFSET_OUT_OF_RANGE) {
                    throw e;
                }
            }
        }
    }

    private static PartitionDigest read(SegmentedLog log, long cleanTo) {
        long startOffset = log.startOffset();
        long endOffset = log.highWatermark();
        ContentDigest digest = new ContentDigest(startOffset, Long.MAX_VALUE, cleanTo);
        log.reader().visit(batch -> digest.add(RecordBatch.at(batch, batch.position())));
        return new PartitionDigest(startOffset, endOffset, digest.batches(), digest.hex());
    }
}
