package io.gq.gateway.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.Compression;
import io.gq.core.record.Murmur2;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatchBuilder;
import io.gq.core.record.RecordHeader;
import io.gq.core.service.TopicDescription;
import io.gq.gateway.cluster.Cluster;
import io.gq.gateway.cluster.Failures;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A decoded record that has not been written yet. */
public record RecordDraft(
        @Nullable Integer partition,
        @Nullable ByteBuffer key,
        @Nullable ByteBuffer value,
        List<RecordHeader> headers) {

    public RecordDraft withHeader(String name, Object text) {
        return new RecordDraft(
                partition,
                key,
                value,
                Stream.concat(headers.stream(), Stream.of(new RecordHeader(name, UTF_8.encode(text.toString()))))
                        .toList());
    }

    /** @param fallback the partition for a record without a key */
    public int partitionIn(TopicDescription topic, int fallback) {
        if (partition != null) {
            return Cluster.partition(topic, partition).partition();
        }
        return key == null
                ? fallback
                : Murmur2.partition(key, topic.partitions().size());
    }

    public ByteBuffer batch(Compression compression, long timestampMs, int bytesMax) {
        Failures.parsed(() -> BrokerHeaders.of(headers));
        RecordBatchBuilder builder = new RecordBatchBuilder(compression, RecordBatch.HEADER_BYTES);
        builder.append(timestampMs, key, value, headers);
        return limited("record", builder.build(), bytesMax);
    }

    static ByteBuffer limited(String name, ByteBuffer batch, int bytesMax) {
        if (batch.remaining() > bytesMax) {
            throw new BrokerException(
                    ErrorCode.MESSAGE_TOO_LARGE,
                    name + ": " + batch.remaining() + " bytes (expected: <= " + bytesMax + ")");
        }
        return batch;
    }
}
