package io.gq.features.tiering;

import static io.gq.features.tiering.TieredCluster.EAGER;
import static io.gq.features.tiering.TieredCluster.FIRST_TIME_MS;
import static io.gq.features.tiering.TieredCluster.PATIENCE;
import static io.gq.features.tiering.TieredCluster.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.gq.cli.Tool;
import io.gq.client.GqException;
import io.gq.client.consumer.Consumer;
import io.gq.client.consumer.OffsetReset;
import io.gq.client.queue.NewQueue;
import io.gq.client.queue.QueueConsumer;
import io.gq.client.queue.QueueRecord;
import io.gq.core.TopicPartition;
import io.gq.it.cluster.BrokerProcess;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.RawClient;
import io.gq.it.load.ReplicaScan;
import io.gq.proto.v1.TopicInfo;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Tiered topics on three brokers. */
@Tag("cluster")
@Order(1)
class TieredStorageTest {

    private static final int RECORDS = 3_000;

    @TempDir
    static Path folder;

    private static TieredCluster cluster;

    @BeforeAll
    static void evictAHistory() throws IOException {
        cluster = new TieredCluster(ClusterFixture.named("tiered").nodes(3).kafka(), folder.resolve("store"));
        evicted("history", RECORDS);
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    private static TopicInfo evicted(String topic, int records) {
        TopicInfo info = cluster.topics.create(topic, 1, 3, EAGER);
        cluster.produce(topic, 0, records);
        cluster.awaitEvicted(topic);
        return info;
    }

    @Test
    void shouldServeEvictedRecordsByOffsetAndTimeOnEveryInterface() {
        TopicPartition partition = new TopicPartition("history", 0);
        cluster.assertConsumes("history", 0, RECORDS);
        try (Consumer consumer = cluster.client.consumer().build()) {
            assertThat(consumer.offsetsForTimes(Map.of(partition, FIRST_TIME_MS + 1_233_500))
                            .get(partition)
                            .offset())
                    .isEqualTo(1_234);
        }
        for (BrokerProcess broker : cluster.brokers.brokers()) {
            int offset = 500 * broker.node();
            assertThat(broker.get("/api/v1/topics/history/partitions/0/records/" + offset)
                            .orElseThrow()
                            .body())
                    .contains(value(offset));
        }
        assertThat(cluster.admin
                        .gq("consume", "history", "--from-beginning", "--max", "1")
                        .out())
                .contains(value(0));
    }

    @Test
    void shouldServeAKafkaGroup() {
        Map<String, Object> config = new HashMap<>(cluster.brokers.kafkaConfig());
        config.putAll(Map.of(
                "group.id",
                "replay",
                "auto.offset.reset",
                "earliest",
                "isolation.level",
                "read_committed",
                "fetch.max.wait.ms",
                "1"));
        try (KafkaConsumer<String, String> consumer =
                new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            var partition = new org.apache.kafka.common.TopicPartition("history", 0);
            assertThat(consumer.offsetsForTimes(Map.of(partition, FIRST_TIME_MS + 2_000_000))
                            .get(partition)
                            .offset())
                    .isEqualTo(2_000);
            consumer.subscribe(List.of("history"));
            AtomicInteger next = new AtomicInteger();
            await().pollInSameThread()
                    .pollInterval(Duration.ofMillis(1))
                    .atMost(PATIENCE)
                    .until(() -> {
                        consumer.poll(Duration.ofMillis(100))
                                .forEach(record -> assertThat(record.value()).isEqualTo(value(next.getAndIncrement())));
                        return next.get() == RECORDS;
                    });
        }
    }

    @Test
    void shouldReplayTheHistoryThroughAQueue() {
        cluster.client
                .queues()
                .create(NewQueue.builder("replay")
                        .topic("history")
                        .fromStart(true)
                        .build());
        Set<Long> offsets = new HashSet<>();
        try (QueueConsumer worker = cluster.client.queueConsumer("replay").build()) {
            await().pollInSameThread()
                    .pollInterval(Duration.ofMillis(1))
                    .atMost(PATIENCE)
                    .until(() -> {
                        for (QueueRecord record : worker.poll(Duration.ofMillis(100), 500)) {
                            offsets.add(record.record().offset());
                            var unused = worker.acknowledge(record);
                        }
                        return offsets.size() == RECORDS;
                    });
        }
    }

    @Test
    void shouldRebuildAReplicaFromTheLocalTailAlone() {
        evicted("rebuilt", 2_000);
        BrokerProcess wiped = cluster.topics.followers("rebuilt", 0).get(0);
        wiped.terminate();
        wiped.wipe();
        cluster.brokers.startAll();
        cluster.topics.awaitReplicasEqual("rebuilt");

        assertThat(wiped.metric("gq_tier_downloaded_bytes_total")).contains(0.0);
        cluster.awaitEvicted("rebuilt");
        cluster.run("verify", "rebuilt");
        try (RawClient client = new RawClient(wiped.address())) {
            assertThat(ReplicaScan.of(client, "replica", new TopicPartition("rebuilt", 0)).stream()
                            .flatMap(scan -> scan.rows().stream()))
                    .hasSize(2_000);
        }
    }

    @Test
    void shouldNameAMissingObjectInsteadOfSkippingIt() throws IOException {
        Path missing = cluster.objects(evicted("holed", 500)).get(0);
        Path aside = folder.resolve("aside");
        Files.move(missing, aside);

        Tool.Run run = cluster.admin.gq("consume", "holed", "--from-beginning", "--max", "1");

        assertThat(run.out()).isEmpty();
        assertThat(run.err()).contains(missing + " is missing");
        assertThat(cluster.admin.run("doctor").out()).contains(missing + " is missing");
        cluster.admin.run("create-queue", "holed-replay", "--topic", "holed", "--from-beginning");
        try (QueueConsumer worker = cluster.client.queueConsumer("holed-replay").build()) {
            await().pollInSameThread().atMost(PATIENCE).untilAsserted(() -> {
                assertThat(worker.poll(Duration.ofMillis(100), 1)).isEmpty();
                assertThat(cluster.admin.run("describe-queue", "holed-replay").out())
                        .contains(missing + " is missing");
            });
        }
        Files.move(aside, missing);
        await().atMost(PATIENCE)
                .ignoreException(GqException.class)
                .untilAsserted(() -> cluster.assertConsumes("holed", 0, 500));
    }

    private static String firstWarningOfAConsumer(String topic) {
        Logger logger = (Logger) LoggerFactory.getLogger("io.gq.client.consumer.StoreWaitLog");
        ListAppender<ILoggingEvent> written = new ListAppender<>();
        written.list = new CopyOnWriteArrayList<>();
        written.start();
        logger.addAppender(written);
        try (Consumer consumer =
                cluster.client.consumer().start(OffsetReset.EARLIEST).build()) {
            consumer.assign(List.of(new TopicPartition(topic, 0)));
            await().pollInSameThread().atMost(PATIENCE).until(() -> {
                assertThat(consumer.poll(Duration.ofMillis(100))).isEmpty();
                return !written.list.isEmpty();
            });
            return written.list.get(0).getFormattedMessage();
        } finally {
            logger.detachAppender(written);
        }
    }

    @Test
    void shouldKeepProducersAndQueuesRunningWhileTheStoreIsUnmounted() throws IOException {
        evicted("outage", 300);
        cluster.client
                .queues()
                .create(NewQueue.builder("live")
                        .topic("outage")
                        .fromStart(false)
                        .build());
        Path mounted = folder.resolve("mounted");
        Files.move(cluster.store, mounted);
        Files.createDirectory(cluster.store);
        try (QueueConsumer worker = cluster.client.queueConsumer("live").build()) {
            cluster.produce("outage", 300, 800);
            Set<Long> offsets = new HashSet<>();
            await().pollInSameThread().atMost(PATIENCE).until(() -> {
                for (QueueRecord record : worker.poll(Duration.ofMillis(100), 500)) {
                    offsets.add(record.record().offset());
                    var unused = worker.acknowledge(record);
                }
                return offsets.size() == 500;
            });
            await().atMost(PATIENCE)
                    .until(() -> cluster.brokers.brokers().stream()
                            .anyMatch(broker -> broker.output().contains("does not find the cluster's marker")));
            assertThat(cluster.store).isEmptyDirectory();
            assertThat(firstWarningOfAConsumer("outage"))
                    .contains("waiting for the object store", "does not find the cluster's marker");
        } finally {
            Files.move(mounted, cluster.store, StandardCopyOption.ATOMIC_MOVE);
        }

        cluster.awaitEvicted("outage");
        cluster.assertConsumes("outage", 0, 800);
    }

    @Test
    void shouldDeleteTheObjectsOfExpiredRecordsAndOfADeletedTopic() {
        TopicInfo topic = evicted("expiring", 2_000);
        int before = cluster.objects(topic).size();

        cluster.topics.alter("expiring", Map.of("retention_bytes", "500KB"));
        await().atMost(PATIENCE).until(() -> cluster.objects(topic).size() < before / 2);
        long start = cluster.topics.awaitReplicasEqual("expiring").get(0).get(0).getLogStartOffset();
        assertThat(start).isBetween(1_000L, 1_600L);

        cluster.topics.delete("expiring");
        await().atMost(PATIENCE).until(() -> cluster.objects(topic).isEmpty());
    }
}
