package io.gq.client.half;

import io.gq.client.GqException;
import io.gq.client.RecordInterceptor;
import io.gq.client.RecordInterceptor.Sending;
import io.gq.client.internal.ClientRuntime;
import io.gq.client.internal.Codecs;
import io.gq.client.internal.Interception;
import io.gq.client.internal.TopicView;
import io.gq.client.producer.ProducerRecord;
import io.gq.client.producer.RecordMetadata;
import io.gq.core.ErrorCode;
import io.gq.core.record.Compression;
import io.gq.core.record.Murmur2;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatchBuilder;
import io.gq.core.record.RecordLimits;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/** The records of one prepare, as the client's interceptor has left them. Not thread-safe. */
final class HalfBatch {

    private final ClientRuntime runtime;
    private final List<ProducerRecord> records = new ArrayList<>();
    private final List<CompletableFuture<RecordMetadata>> sends = new ArrayList<>();

    HalfBatch(ClientRuntime runtime, String topic, List<ProducerRecord> given) {
        this.runtime = runtime;
        if (given.isEmpty()) {
            throw new GqException(ErrorCode.INVALID_REQUEST, "records: 0 (expected: >= 1)");
        }
        for (ProducerRecord record : given) {
            if (!record.topic().equals(topic)) {
                throw new GqException(
                        ErrorCode.INVALID_REQUEST,
                        "topic: " + record.topic() + " (expected: " + topic + ", the producer's topic)");
            }
        }
        for (ProducerRecord record : given) {
            sends.add(intercepted(runtime, record));
        }
    }

    private CompletableFuture<RecordMetadata> intercepted(ClientRuntime runtime, ProducerRecord record) {
        RecordInterceptor interceptor = runtime.interceptor();
        if (interceptor == null) {
            return add(record);
        }
        Sending sending = Interception.call(
                record.topic(), () -> interceptor.onSend(record), new Sending(record, (metadata, failure) -> {}));
        return Interception.report(add(sending.record()), sending.completion());
    }

    private CompletableFuture<RecordMetadata> add(ProducerRecord record) {
        records.add(record);
        return new CompletableFuture<>();
    }

    /** Returns the shortest delivery timeout that a record sets. */
    Duration timeout(Duration otherwise) {
        return records.stream()
                .flatMap(record -> record.deliveryTimeout().stream())
                .min(Comparator.naturalOrder())
                .orElse(otherwise);
    }

    int partition(TopicView topic) {
        int count = topic.partitions().size();
        SortedSet<Integer> partitions = new TreeSet<>();
        for (ProducerRecord record : records) {
            if (record.partition().isPresent()) {
                partitions.add(record.partition().getAsInt());
            } else if (record.key() != null) {
                partitions.add(Murmur2.partition(record.key(), count));
            }
        }
        if (partitions.size() > 1) {
            throw new GqException(
                    ErrorCode.INVALID_REQUEST,
                    "A half message is atomic within one partition, but its records belong to partitions " + partitions
                            + "; give them the same key or partition.");
        }
        return partitions.isEmpty() ? runtime.outside().random().nextInt(count) : partitions.first();
    }

    ByteBuffer encode(TopicView topic, Compression compression, long nowMs) {
        RecordBatchBuilder builder = new RecordBatchBuilder(Codecs.loaded(compression), RecordBatch.HEADER_BYTES);
        for (ProducerRecord record : records) {
            builder.append(record.timestampMs().orElse(nowMs), record.key(), record.value(), record.headers());
            checkSize(builder.sizeInBytes(), RecordLimits.DEFAULT.decompressedBytesMax());
        }
        ByteBuffer batch = builder.build();
        checkSize(batch.remaining(), topic.messageBytesMax());
        return batch;
    }

    private static void checkSize(long bytes, long max) {
        if (bytes > max) {
            throw new GqException(
                    ErrorCode.MESSAGE_TOO_LARGE, "half message: " + bytes + " bytes (expected: <= " + max + ")");
        }
    }

    /** Reports the offset of the stored copy to the interceptor. */
    void prepared(HalfMessage message, long offset) {
        for (int i = 0; i < sends.size(); i++) {
            long timestampMs = message.records().get(i).timestampMs();
            sends.get(i).complete(new RecordMetadata(message.topicPartition(), offset, timestampMs));
        }
    }

    void failed(RuntimeException cause) {
        sends.forEach(send -> send.completeExceptionally(cause));
    }
}
