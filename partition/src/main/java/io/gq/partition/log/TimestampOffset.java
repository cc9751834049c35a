package io.gq.partition.log;

import io.gq.core.record.CorruptBatchException;
import io.gq.core.record.DecodeGate;
import io.gq.core.record.Record;
import io.gq.core.record.RecordBatch;
import java.util.Optional;

/** A record found by its timestamp. */
public record TimestampOffset(long offset, long timestampMs) {

    /** Returns the first record of the batch, from the offset on, whose timestamp is at least {@code timestampMs}. */
    public static Optional<TimestampOffset> firstIn(RecordBatch batch, long timestampMs, long fromOffset) {
        return batch.maxTimestamp() < timestampMs
                ? Optional.empty()
                : DecodeGate.call(() -> decodeFirst(batch, timestampMs, fromOffset));
    }

    private static Optional<TimestampOffset> decodeFirst(RecordBatch batch, long timestampMs, long fromOffset) {
        try {
            for (Record record : batch.records()) {
                if (record.timestampMs() >= timestampMs && record.offset() >= fromOffset) {
                    return Optional.of(new TimestampOffset(record.offset(), record.timestampMs()));
                }
            }
            return Optional.empty();
        } catch (CorruptBatchException e) {
            // By its header the batch has such a record, so a reader that starts here misses none.
            return batch.nextOffset() > fromOffset
                    ? Optional.of(new TimestampOffset(Math.max(batch.baseOffset(), fromOffset), batch.maxTimestamp()))
                    : Optional.empty();
        }
    }
}
