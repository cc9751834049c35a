package io.gq.client.consumer;

import io.gq.core.TopicPartition;
import io.gq.core.record.Record;
import io.gq.core.record.RecordHeader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A record read from a partition. Its buffers are views of the fetched batch, so retaining the record is safe but keeps
 * the entire batch in memory.
 */
public record ConsumedRecord(TopicPartition topicPartition, Record record) {

    public String topic() {
        return topicPartition.topic();
    }

    public int partition() {
        return topicPartition.partition();
    }

    public long offset() {
        return record.offset();
    }

    public long timestampMs() {
        return record.timestampMs();
    }

    public List<RecordHeader> headers() {
        return record.headers();
    }

    /** Returns a read-only view of the key with an independent position, or null if there is no key. */
    public @Nullable ByteBuffer key() {
        return view(record.key());
    }

    /** Returns a read-only view of the value with an independent position, or null if there is no value. */
    public @Nullable ByteBuffer value() {
        return view(record.value());
    }

    /** Returns a copy of the value, or an empty array if there is no value. */
    public byte[] valueBytes() {
        return copy(record.value());
    }

    /** Returns a copy of the key, or an empty array if there is no key. */
    public byte[] keyBytes() {
        return copy(record.key());
    }

    /** Returns the value decoded as UTF-8, or an empty string if there is no value. */
    public String valueText() {
        return new String(valueBytes(), StandardCharsets.UTF_8);
    }

    /** Returns the key decoded as UTF-8, or an empty string if there is no key. */
    public String keyText() {
        return new String(keyBytes(), StandardCharsets.UTF_8);
    }

    /** Returns the value of the last header with this name, decoded as UTF-8, if there is one. */
    public Optional<String> header(String name) {
        return headers().stream()
                .filter(header -> header.key().equals(name))
                .reduce((earlier, later) -> later)
                .map(header -> new String(copy(header.value()), StandardCharsets.UTF_8));
    }

    private static @Nullable ByteBuffer view(@Nullable ByteBuffer bytes) {
        return bytes == null ? null : bytes.asReadOnlyBuffer();
    }

    private static byte[] copy(@Nullable ByteBuffer bytes) {
        if (bytes == null) {
            return new byte[0];
        }
        byte[] copy = new byte[bytes.remaining()];
        bytes.duplicate().get(copy);
        return copy;
    }
}
