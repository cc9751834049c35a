package io.gq.it.tiering;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gq.cli.Tool;
import io.gq.client.GqClient;
import io.gq.client.consumer.ConsumedRecord;
import io.gq.client.consumer.Consumer;
import io.gq.client.consumer.OffsetReset;
import io.gq.client.producer.Producer;
import io.gq.client.producer.ProducerRecord;
import io.gq.controller.image.Wire;
import io.gq.core.TopicPartition;
import io.gq.it.cluster.AdminTool;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.FixtureBroker;
import io.gq.it.cluster.RawClient;
import io.gq.it.cluster.Topics;
import io.gq.proto.v1.TopicInfo;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** Brokers that share a directory as their object store, with extents and files small enough for a test to fill many. */
final class TieredCluster implements AutoCloseable {

    static final Duration PATIENCE = Duration.ofSeconds(60);
    static final long FIRST_TIME_MS = 1_700_000_000_000L;

    /** By size, because a broker that is alone does not trust its clock for some minutes. */
    static final Map<String, String> EAGER =
            Map.of("tiered", "true", "local_retention_bytes", "1", "segment_bytes", "64KB");

    private static final String PADDING = "x".repeat(1_000);

    final ClusterFixture brokers;
    final Topics topics;
    final AdminTool admin;
    final GqClient client;
    final Path store;

    TieredCluster(ClusterFixture.Builder builder, Path store) throws IOException {
        this(Files.createDirectories(store), builder.set("tiering.location", store.toString()));
    }

    /** @param builder has a {@code tiering.location} */
    TieredCluster(Path store, ClusterFixture.Builder builder) {
        this(store, small(builder).start());
    }

    private TieredCluster(Path store, ClusterFixture brokers) {
        this.store = store;
        this.brokers = brokers;
        this.topics = new Topics(brokers);
        this.admin = new AdminTool(brokers);
        this.client = brokers.connect();
    }

    private static ClusterFixture.Builder small(ClusterFixture.Builder builder) {
        return builder.set("tiering.extent_bytes", "128KB").set("tiering.deletion_delay", "0s");
    }

    /** Each broker reaches the store through its own {@linkplain #mount link}. */
    static TieredCluster mounted(ClusterFixture.Builder builder, Path store) throws IOException {
        Files.createDirectories(store);
        ClusterFixture brokers = small(builder).build();
        try {
            for (FixtureBroker broker : brokers.brokers()) {
                broker.set(
                        "tiering.location",
                        Files.createSymbolicLink(mount(store, broker), store).toString());
            }
            brokers.startAll();
            return new TieredCluster(store, brokers);
        } catch (IOException | RuntimeException | Error e) {
            brokers.close();
            throw e;
        }
    }

    static Path mount(Path store, FixtureBroker broker) {
        return store.resolveSibling("mount-" + broker.node());
    }

    static String value(long offset) {
        return offset + ":" + PADDING;
    }

    /** Appends records of 1 KB to partition 0, one second apart by their timestamps. */
    void produce(String topic, int from, int to) {
        try (Producer producer = client.producer().batchBytes(8 << 10).build()) {
            List<CompletableFuture<?>> sent = new ArrayList<>();
            for (int i = from; i < to; i++) {
                sent.add(producer.send(ProducerRecord.ofText(topic, "k" + i % 7, value(i))
                        .at(FIRST_TIME_MS + 1_000L * i)
                        .toPartition(0)));
                if (i % 40 == 0) {
                    producer.flush(); // a segment is at least as large as an entry
                }
            }
            producer.flush();
            sent.forEach(CompletableFuture::join);
        }
    }

    /** Waits until no replica has more than a segment or two on its disk. */
    void awaitEvicted(String topic) {
        String group = topics.groupId(topic, 0);
        for (FixtureBroker broker : brokers.brokers()) {
            try (RawClient raw = broker.connect()) {
                await().atMost(PATIENCE)
                        .untilAsserted(() ->
                                assertThat(raw.replica(group, false).getBytes()).isLessThan(250_000));
            }
        }
    }

    /** Checks that a consumer receives exactly these records from the start of partition 0. */
    void assertConsumes(String topic, int from, int to) {
        try (Consumer consumer = client.consumer().start(OffsetReset.EARLIEST).build()) {
            consumer.assign(List.of(new TopicPartition(topic, 0)));
            AtomicInteger next = new AtomicInteger(from);
            await().pollInSameThread()
                    .pollInterval(Duration.ofMillis(1))
                    .atMost(PATIENCE)
                    .until(() -> {
                        for (ConsumedRecord record : consumer.poll(Duration.ofMillis(100))) {
                            assertThat(record.valueText()).isEqualTo(value(next.get()));
                            assertThat(record.offset()).isEqualTo(next.getAndIncrement());
                        }
                        return next.get() >= to;
                    });
            assertThat(next).hasValue(to);
        }
    }

    /** The extents of a topic, in offset order within each partition. */
    List<Path> objects(TopicInfo topic) {
        try (Stream<Path> files = Files.walk(store)) {
            return files.filter(file -> file.toString()
                            .contains(Wire.topicId(topic.getId()).value().toString()))
                    .filter(file -> file.getFileName().toString().matches("\\d{19}-.*"))
                    .sorted()
                    .toList();
        } catch (IOException | UncheckedIOException e) {
            return objects(topic); // a broker has deleted a file during the walk
        }
    }

    String run(String... arguments) {
        Tool.Run run = admin.run(arguments);
        assertThat(run.exit()).as(run.out() + run.err()).isZero();
        return run.out();
    }

    @Override
    public void close() {
        client.close();
        brokers.close();
    }
}
