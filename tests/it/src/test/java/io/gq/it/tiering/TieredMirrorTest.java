package io.gq.it.tiering;

import static io.gq.it.tiering.TieredCluster.EAGER;
import static io.gq.it.tiering.TieredCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gq.cli.Tool;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.mirror.RunningMirror;
import io.gq.it.tiering.MixedHistory.Row;
import io.gq.proto.v1.TopicInfo;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Imports and mirrors of evicted records, and into topics that are larger than the disks. */
@Tag("node")
class TieredMirrorTest {

    private static final int DISK_MB = 3;
    private static final long RESERVE_BYTES = 1 << 20;
    private static final int RECORDS = 5 * DISK_MB * 1_000;

    @TempDir
    static Path folder;

    private static TieredCluster source;
    private static TieredCluster target;

    @BeforeAll
    static void start() throws IOException {
        source = new TieredCluster(
                ClusterFixture.named("tiered-mirror-source").nodes(1).kafka(), folder.resolve("source"));
        target = new TieredCluster(
                ClusterFixture.named("tiered-mirror-target")
                        .nodes(1)
                        .kafka()
                        .set("storage.stored_bytes_max", DISK_MB + "MB")
                        .set("storage.disk_reserve_bytes", Long.toString(RESERVE_BYTES)),
                folder.resolve("target"));
    }

    @AfterEach
    void freeTheDisk() {
        target.topics.deleteAll();
        awaitFreeSpace();
    }

    @AfterAll
    static void stop() {
        Stream.of(source, target).filter(Objects::nonNull).forEach(TieredCluster::close);
    }

    @Test
    void shouldCopyTheCommittedRecordsOfAnEvictedSourceUnchanged() throws Exception {
        source.topics.create("mixed", 1, 1, EAGER);
        List<Row> committed = MixedHistory.evicted(source, "mixed").committed();

        target.run(command("import-kafka", "mixed"));

        target.awaitEvicted("mixed");
        try (var consumer =
                new KafkaConsumer<>(target.brokers.kafkaConfig(), new StringDeserializer(), new StringDeserializer())) {
            TopicPartition partition = new TopicPartition("mixed", 0);
            consumer.assign(List.of(partition));
            consumer.seek(partition, 0);
            assertThat(MixedHistory.read(consumer::poll, committed.size())).isEqualTo(committed);
        }
    }

    @Test
    void shouldMirrorAnEvictedTopicOfFiveTimesTheDiskWithItsSettings() {
        source.topics.create("mirrored", 1, 1, EAGER);
        source.produce("mirrored", 0, RECORDS);
        source.awaitEvicted("mirrored");

        try (RunningMirror mirror = follow("mirrored")) {
            awaitCopied(mirror, "mirrored", RECORDS);
            source.produce("mirrored", RECORDS, RECORDS + 500);
            awaitCopied(mirror, "mirrored", RECORDS + 500);
        }
        String report = target.run(command("promote", "mirrored", "--verify", "all", "-o", "json"));

        assertVerified(report, RECORDS + 500);
        assertThat(target.topics.info("mirrored").getConfigMap())
                .containsEntry("tiered", "true")
                .containsEntry("local_retention_bytes", "1");
        assertFits("mirrored", RECORDS + 500);
    }

    /** The source has the default settings, so a single segment would exceed the disk. */
    @Test
    void shouldImportAnOrdinaryTopicOfFiveTimesTheDiskAsTiered() {
        source.topics.create("ordinary", 1, 1, Map.of());
        source.produce("ordinary", 0, RECORDS);
        Tool.Run untiered = target.admin.run(command("import-kafka", "ordinary", "--dry-run"));
        assertThat(untiered.exit()).isEqualTo(1);
        assertThat(untiered.out() + untiered.err()).contains("storage.disk_reserve_bytes");

        target.run(command("import-kafka", "ordinary", "--config", "tiered=true", "--dry-run"));
        String report = target.run(command("import-kafka", "ordinary", "--config", "tiered=true", "-o", "json"));

        assertVerified(report, RECORDS);
        assertFits("ordinary", RECORDS);
    }

    @Test
    void shouldResumeAsTieredAnImportThatHasFilledTheDisk() {
        int filling = DISK_MB * 1_000;
        int records = 3 * filling;
        source.topics.create("stuck", 1, 1, Map.of());
        source.produce("stuck", 0, filling);
        try (RunningMirror mirror = follow("stuck", "--timeout", "3s")) {
            await().atMost(PATIENCE).until(() -> freeBytes() < RESERVE_BYTES);
            source.produce("stuck", filling, records);
            mirror.awaitOutput("retrying: .*disk");
        }

        String report = target.run(command("import-kafka", "stuck", "--config", "tiered=true", "-o", "json"));

        assertVerified(report, records);
        assertFits("stuck", records);
    }

    @Test
    void shouldWaitForAMissingObjectOfTheSourceInsteadOfSkippingIt() throws IOException {
        TopicInfo topic = source.topics.create("holed", 1, 1, EAGER);
        source.produce("holed", 0, 1_000);
        source.awaitEvicted("holed");
        Path missing = source.objects(topic).get(1);
        Path aside = Files.move(missing, folder.resolve("aside"));

        try (RunningMirror mirror = follow("holed", "--skip-expired")) {
            mirror.awaitOutput("retrying: Could not read holed-0 from the source");
            Files.move(aside, missing);
            awaitCopied(mirror, "holed", 1_000);
        }

        target.assertConsumes("holed", 0, 1_000);
    }

    @Test
    void shouldRejectTieringForTheCopyOfACompactedTopic() {
        source.topics.create("prices", 1, 1, Map.of("cleanup_policy", "compact"));

        Tool.Run run = target.admin.run(command("import-kafka", "prices", "--config", "tiered=true"));

        assertThat(run.exit()).isEqualTo(1);
        assertThat(run.err()).contains("'prices' cannot be both compacted and tiered");
    }

    private static RunningMirror follow(String topic, String... options) {
        String[] following = Stream.concat(
                        Stream.of("--follow", "--interval", "200ms", "--bootstrap", target.brokers.bootstrap()),
                        Stream.of(options))
                .toArray(String[]::new);
        return new RunningMirror(command("import-kafka", topic, following));
    }

    private static String[] command(String name, String topic, String... options) {
        return Stream.concat(
                        Stream.of(name, "--from", source.brokers.kafkaBootstrap(), "--topics", topic),
                        Stream.of(options))
                .toArray(String[]::new);
    }

    private static void awaitCopied(RunningMirror mirror, String topic, long end) {
        await().atMost(PATIENCE)
                .ignoreExceptions() // the mirror may not have created the topic yet
                .untilAsserted(() -> assertThat(
                                target.topics.replicas(topic).get(0).get(0).getHighWatermark())
                        .as(mirror.output())
                        .isEqualTo(end));
    }

    /** The broker checks its disk only periodically, so a fast copy could also finish by overfilling it. */
    private static void assertFits(String topic, int records) {
        awaitFreeSpace();
        target.produce(topic, records, records + 1);
        target.assertConsumes(topic, 0, records + 1);
    }

    private static void awaitFreeSpace() {
        await().atMost(PATIENCE).untilAsserted(() -> assertThat(freeBytes()).isGreaterThan(RESERVE_BYTES));
    }

    private static double freeBytes() {
        return target.brokers.node(1).metric("gq_disk_free_bytes").orElseThrow();
    }

    private static void assertVerified(String report, int records) {
        assertThat(report).containsPattern("\"records_verified\": ?" + records + "\\b");
    }
}
