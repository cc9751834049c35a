package io.gq.kafka.api;

import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordsSend;

/** The record batches of a fetch response, as ranges of the buffers that they were read into. */
public record BatchRanges(List<ByteBuffer> ranges) implements BaseRecords {
    @Override
    public int sizeInBytes() {
        return ranges.stream().mapToInt(ByteBuffer::remaining).sum();
    }

    /** Returns a contiguous copy. */
    public MemoryRecords join() {
        ByteBuffer joined = ByteBuffer.allocate(sizeInBytes());
        ranges.forEach(range -> joined.put(range.duplicate()));
        return MemoryRecords.readableRecords(joined.flip());
    }

    @Override
    public RecordsSend<? extends BaseRecords> toSend() {
        return join().toSend();
    }
}
