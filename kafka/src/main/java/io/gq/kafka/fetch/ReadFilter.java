package io.gq.kafka.fetch;

import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatches;
import io.gq.kafka.api.BatchRanges;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;

/**
 * Omits the stored batches that Kafka clients cannot read: those that wrap delayed records, and the empty ones that stand for removed
 * records and transaction markers.
 *
 * <p>Clients accept gaps between batches, but advance only past what they receive. If no batch can take them past omitted offsets, a
 * transaction marker at the last of those does. Most clients skip it, but some hand it to the application, so it is the last resort.
 */
final class ReadFilter {
    /** The controller allocates producer ids upwards from zero. */
    private static final long MARKER_PRODUCER_ID = Long.MAX_VALUE;

    private ReadFilter() {}

    /**
     * Filters complete batches by their headers, without copying them.
     *
     * @param bytesMax exceeded only by the first batch that is kept
     * @param endOffset where the partition ends for this reader
     * @param aborted whether the last batch ends an aborted transaction whose records this reader receives
     */
    static BatchRanges apply(ByteBuffer stored, int bytesMax, long endOffset, boolean aborted) {
        List<ByteBuffer> kept = new ArrayList<>();
        RecordBatch omittedLast = null;
        int keptBytes = 0;
        int position = stored.position();
        for (RecordBatch batch : RecordBatches.in(stored)) {
            omittedLast = omits(batch) ? batch : null;
            if (omittedLast == null) {
                if (keptBytes > 0 && batch.sizeInBytes() > bytesMax - keptBytes) {
                    break;
                }
                kept.add(stored.slice(position, batch.sizeInBytes()));
                keptBytes += batch.sizeInBytes();
            }
            position += batch.sizeInBytes();
        }
        if (keptBytes == stored.remaining()) {
            return new BatchRanges(List.of(stored.slice()));
        }
        if (omittedLast != null && (kept.isEmpty() || omittedLast.nextOffset() >= endOffset)) {
            kept.add(marker(omittedLast, aborted ? ControlRecordType.ABORT : ControlRecordType.COMMIT));
        }
        return new BatchRanges(kept);
    }

    static boolean omitsAll(ByteBuffer stored) {
        for (RecordBatch batch : RecordBatches.in(stored)) {
            if (!omits(batch)) {
                return false;
            }
        }
        return true;
    }

    private static boolean omits(RecordBatch batch) {
        return batch.control() || batch.recordsCount() == 0;
    }

    private static ByteBuffer marker(RecordBatch omitted, ControlRecordType type) {
        return MemoryRecords.withEndTransactionMarker(
                        omitted.lastOffset(),
                        Math.max(0, omitted.baseTimestamp()),
                        omitted.leaderEpoch(),
                        MARKER_PRODUCER_ID,
                        (short) 0,
                        new EndTransactionMarker(type, 0))
                .buffer();
    }
}
