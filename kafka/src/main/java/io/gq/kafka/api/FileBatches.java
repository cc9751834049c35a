package io.gq.kafka.api;

import io.gq.core.io.FileRange;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.RecordsSend;

/** The record batches of a fetch response, as a range of their segment. */
public record FileBatches(FileRange range) implements BaseRecords {
    @Override
    public int sizeInBytes() {
        return range.bytes();
    }

    @Override
    public RecordsSend<? extends BaseRecords> toSend() {
        throw new UnsupportedOperationException("Kafka's own network layer never sends these batches.");
    }
}
