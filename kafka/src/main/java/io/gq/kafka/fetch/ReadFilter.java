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
 * <p>Clients accept gaps between batches, but advance only past what they receive. If a response would end in omitted offsets, a commit
 * marker at the last of them takes their place: the one kind of record that clients skip.
 */
public final class ReadFilter {
    /** The controller allocates producer ids upwards from zero. */
    private static final long MARKER_PRODUCER_ID = Long.MAX_VALUE;

    private ReadFilter() {}

    /** Filters complete batches by their headers, without copying them. */
    public static BatchRanges apply(ByteBuffer stored) {
        List<ByteBuffer> kept = new ArrayList<>();
        RecordBatch omittedLast = null;
        boolean anyOmitted = false;
        int position = stored.position();
        for (RecordBatch batch : RecordBatches.in(stored)) {
            if (batch.control() || batch.recordsCount() == 0) {
                omittedLast = batch;
                anyOmitted = true;
            } else {
                omittedLast = null;
                kept.add(stored.slice(position, batch.sizeInBytes()));
            }
            position += batch.sizeInBytes();
        }
        if (!anyOmitted) {
            return new BatchRanges(List.of(stored.slice()));
        }
        if (omittedLast != null) {
            kept.add(marker(omittedLast));
        }
        return new BatchRanges(kept);
    }

    private static ByteBuffer marker(RecordBatch omitted) {
        return MemoryRecords.withEndTransactionMarker(
                        omitted.lastOffset(),
                        Math.max(0, omitted.baseTimestamp()),
                        omitted.leaderEpoch(),
                        MARKER_PRODUCER_ID,
                        (short) 0,
                        new EndTransactionMarker(ControlRecordType.COMMIT, 0))
                .buffer();
    }
}
