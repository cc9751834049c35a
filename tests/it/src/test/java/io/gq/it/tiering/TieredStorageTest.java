package io.gq.it.tiering;

import static io.gq.it.tiering.TieredCluster.EAGER;
import static io.gq.it.tiering.TieredCluster.FIRST_TIME_MS;
import static io.gq.it.tiering.TieredCluster.PATIENCE;
import static io.gq.it.tiering.TieredCluster.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gq.cli.Tool;
import io.gq.client.consumer.Consumer;
import io.gq.client.queue.NewQueue;
import io.gq.client.queue.QueueConsumer;
import io.gq.client.queue.QueueRecord;
import io.gq.core.TopicPartition;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.FixtureBroker;
import io.gq.it.cluster.RawKafkaClient;
import io.gq.proto.v1.TopicInfo;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tiered topics on three brokers. */
@Tag("cluster")
class TieredStorageTest {

    private static final int RECORDS = 3_000;

    @TempDir
    static Path folder;

    private static TieredCluster cluster;

    @BeforeAll
    static void evictAHistory() throws IOException {
        // The followers of an idle partition learn of an eviction with the next heartbeat, at half of the minimum.
        cluster = TieredCluster.mounted(
                ClusterFixture.named("tiered")
                        .kafka()
                        .set("raft.election_timeout_min", "4s")
                        .set("raft.election_timeout_max", "8s"),
                folder.resolve("store"));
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
        for (FixtureBroker broker : cluster.brokers.brokers()) {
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
    void shouldNameAMissingObjectToEveryReaderAndContinueOnceItIsBack() throws Exception {
        Path missing = cluster.objects(evicted("holed", 500)).get(1);
        Path aside = Files.move(missing, folder.resolve("aside"));
        String cause = missing.getFileName() + " is missing";
        int first = Integer.parseInt(missing.getFileName().toString().substring(0, 19));
        cluster.topics.create("holed-copy", 1, 3);
        cluster.run("create-route", "holed-route", "--from", "holed", "--default", "holed-copy", "--from-beginning");
        cluster.run("create-queue", "holed-shell", "--topic", "holed", "--from-beginning");

        try (SdkReaders readers = new SdkReaders(cluster, "holed")) {
            for (String command : List.of(
                    "consume holed --from-beginning", "consume --queue holed-shell", "search holed --text absent")) {
                Tool.Run run = cluster.admin.gq(command.split(" ", -1));
                assertThat(run.exit()).as(command).isNotZero();
                assertThat(run.err()).as(command).contains(cause);
            }
            for (String command : List.of("doctor", "describe-queue holed-polled", "describe-route holed-route")) {
                await().atMost(PATIENCE)
                        .untilAsserted(() -> assertThat(cluster.admin
                                        .run(command.split(" ", -1))
                                        .out())
                                .contains(cause));
            }
            assertThatKafkaFailsAt("holed", first);
            readers.awaitStalled(first, cause);
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(cluster.run("describe-group", "holed-handled", "-o", "json"))
                            .contains("holed", "\"lag_ms\":null"));

            Files.move(aside, missing);

            readers.awaitAll(500);
        }
        cluster.assertConsumes("holed-copy", 0, 500);
    }

    private static void assertThatKafkaFailsAt(String topic, int offset) {
        var fetch = new FetchRequestData()
                .setTopics(List.of(new FetchTopic()
                        .setTopic(topic)
                        .setPartitions(List.of(
                                new FetchPartition().setFetchOffset(offset).setPartitionMaxBytes(1 << 20)))));
        var lookup = new ListOffsetsRequestData()
                .setReplicaId(-1)
                .setTopics(List.of(new ListOffsetsTopic()
                        .setName(topic)
                        .setPartitions(
                                List.of(new ListOffsetsPartition().setTimestamp(FIRST_TIME_MS + 1_000L * offset)))));
        try (RawKafkaClient kafka =
                new RawKafkaClient(cluster.topics.leader(topic, 0).kafkaAddress())) {
            var fetched =
                    kafka.call(fetch, 12, FetchResponseData.class).responses().get(0);
            var listed = kafka.call(lookup, 7, ListOffsetsResponseData.class)
                    .topics()
                    .get(0);
            assertThat(List.of(
                            fetched.partitions().get(0).errorCode(),
                            listed.partitions().get(0).errorCode()))
                    .containsOnly(Errors.KAFKA_STORAGE_ERROR.code());
        }
    }

    @Test
    void shouldRenewTheMarkerAndEvictWhileOnlyTheControllersLeaderLacksTheStore() throws IOException {
        int controller = cluster.client.admin().describeCluster().controller();
        FixtureBroker unmounted = cluster.brokers.node(controller);
        TopicInfo topic = cluster.topics.create("forwarded", 1, 3, EAGER);
        String other = String.valueOf(controller % 3 + 1);
        try (MountPoint mountPoint = MountPoint.unmount(TieredCluster.mount(cluster.store, unmounted))) {
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(unmounted.metric("gq_tier_marker_mismatch"))
                            .contains(1.0));
            long before = latestRenewal();
            await().atMost(PATIENCE).until(() -> latestRenewal() >= before + 3);
            await().atMost(PATIENCE)
                    .untilAsserted(
                            () -> cluster.run("transfer-leader", "forwarded", "--partition", "0", "--to", other));

            cluster.produce("forwarded", 0, 500);

            cluster.awaitEvicted("forwarded");
            assertThat(cluster.client.admin().describeCluster().controller()).isEqualTo(controller);
            mountPoint.assertUnused(topic, 0, 1);
        }
        await().atMost(PATIENCE)
                .untilAsserted(() ->
                        assertThat(unmounted.metric("gq_tier_marker_mismatch")).contains(0.0));
        cluster.assertConsumes("forwarded", 0, 500);
    }

    private static long latestRenewal() throws IOException {
        Path root =
                cluster.store.resolve(cluster.client.admin().describeCluster().clusterId());
        long latest = 0;
        try (DirectoryStream<Path> renewals = Files.newDirectoryStream(root, "marker-*-[0-7]")) {
            for (Path renewal : renewals) {
                latest = Math.max(
                        latest, Long.parseLong(Files.readString(renewal).split("[= ]", -1)[1]));
            }
        }
        return latest;
    }

    @Test
    void shouldKeepProducersAndQueuesRunningWhileTheStoreIsUnmounted() throws IOException {
        TopicInfo topic = evicted("outage", 300);
        cluster.client
                .queues()
                .create(NewQueue.builder("live")
                        .topic("outage")
                        .fromStart(false)
                        .build());
        try (MountPoint mountPoint = MountPoint.unmount(cluster.store);
                QueueConsumer worker = cluster.client.queueConsumer("live").build()) {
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
            mountPoint.assertUnused(topic, 300, 3);
            try (SdkReaders readers = new SdkReaders(cluster, "outage")) {
                readers.awaitWarnings("does not find the cluster's marker");
                assertThat(readers.failures).isEmpty();
            }
        }

        cluster.awaitEvicted("outage");
        cluster.assertConsumes("outage", 0, 800);
    }

    @Test
    void shouldDeleteTheObjectsOfExpiredRecordsAndOfADeletedTopic() {
        TopicInfo topic = evicted("expiring", 2_000);

        cluster.topics.alter("expiring", Map.of("retention_bytes", "500KB"));
        // By offsets, because the number of extents depends on how closely the uploads have followed the producer.
        await().atMost(PATIENCE).untilAsserted(() -> {
            long start =
                    cluster.topics.awaitReplicasEqual("expiring").get(0).get(0).getLogStartOffset();
            assertThat(start).isBetween(1_000L, 1_600L);
            assertThat(cluster.objects(topic).get(0).getFileName().toString()).startsWith("%019d-".formatted(start));
        });

        cluster.topics.delete("expiring");
        await().atMost(PATIENCE).until(() -> cluster.objects(topic).isEmpty());
    }
}
