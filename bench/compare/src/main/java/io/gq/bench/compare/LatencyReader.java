package io.gq.bench.compare;

import io.gq.bench.load.LatencyHistogram;
import io.gq.bench.load.Percentiles;
import io.gq.client.GqClient;
import io.gq.client.consumer.Consumer;
import io.gq.client.consumer.OffsetReset;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteBufferDeserializer;

/** A consumer in a rack, on a thread of its own. It reads one partition, whose values start with the time at which they were sent. */
final class LatencyReader implements AutoCloseable {
    private static final Duration POLL = Duration.ofMillis(500);

    private final AtomicLong received = new AtomicLong();
    private volatile LatencyHistogram latencies = new LatencyHistogram();
    private volatile boolean closed;
    private CompletableFuture<Void> reading = CompletableFuture.completedFuture(null);

    private LatencyReader() {}

    static LatencyReader ofKafka(String bootstrap, String topic, String rack) {
        Map<String, Object> config =
                Map.of("bootstrap.servers", bootstrap, "client.rack", rack, "auto.offset.reset", "earliest");
        LatencyReader reader = new LatencyReader();
        return reader.start(() -> {
            try (var consumer =
                    new KafkaConsumer<>(config, new ByteBufferDeserializer(), new ByteBufferDeserializer())) {
                consumer.assign(List.of(new TopicPartition(topic, 0)));
                while (!reader.closed) {
                    consumer.poll(POLL).forEach(record -> reader.record(record.value()));
                }
            }
        });
    }

    static LatencyReader ofSdk(String bootstrap, String topic, String rack) {
        LatencyReader reader = new LatencyReader();
        return reader.start(() -> {
            try (GqClient client = GqClient.connect(bootstrap);
                    Consumer consumer = client.consumer()
                            .rack(rack)
                            .start(OffsetReset.EARLIEST)
                            .build()) {
                consumer.assignTopics(List.of(topic));
                while (!reader.closed) {
                    consumer.poll(POLL)
                            .forEach(consumed -> reader.record(
                                    Objects.requireNonNull(consumed.record().value())));
                }
            }
        });
    }

    private LatencyReader start(Runnable loop) {
        reading = CompletableFuture.runAsync(loop, task -> new Thread(task, "latency-reader").start());
        return this;
    }

    private void record(ByteBuffer value) {
        latencies.record(System.nanoTime() - value.getLong(value.position()));
        received.incrementAndGet();
    }

    /** @throws CompareFailure if the consumer has failed */
    long received() {
        if (reading.isCompletedExceptionally()) {
            throw new CompareFailure("A consumer failed: "
                    + reading.handle((done, failure) -> failure.getCause()).join());
        }
        return received.get();
    }

    /** Returns the latencies since the last call. */
    Percentiles take() {
        LatencyHistogram taken = latencies;
        latencies = new LatencyHistogram();
        return LatencyHistogram.merged(List.of(taken));
    }

    @Override
    public void close() {
        closed = true;
        reading.exceptionally(failure -> null).join();
    }
}
