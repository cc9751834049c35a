package io.gq.it.tiering;

import static io.gq.it.tiering.TieredCluster.EAGER;
import static io.gq.it.tiering.TieredCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.gq.cli.Tool;
import io.gq.client.admin.NewTopic;
import io.gq.client.load.Loads;
import io.gq.client.load.PlannedLoad;
import io.gq.client.load.ValidatedLoad;
import io.gq.client.queue.NewQueue;
import io.gq.core.service.TierState;
import io.gq.it.cluster.AdminTool;
import io.gq.it.cluster.ClusterFixture;
import io.gq.proto.v1.TopicInfo;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What operators see of tiered topics, and how they copy them. */
@Tag("node")
class TieredOperationsTest {

    private static final int RECORDS = 600;

    @TempDir
    static Path folder;

    private static TieredCluster cluster;
    private static ClusterFixture storeless;

    @BeforeAll
    static void start() throws IOException {
        cluster = new TieredCluster(
                ClusterFixture.named("tiered-operations")
                        .nodes(1)
                        .kafka()
                        .set(
                                "security.admin_password_file",
                                Files.writeString(folder.resolve("password"), "the password of admin")
                                        .toString()),
                folder.resolve("store"));
        storeless = ClusterFixture.named("storeless").nodes(1).kafka().start();
        evicted("acme.history");
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
        }
        if (storeless != null) {
            storeless.close();
        }
    }

    private static TopicInfo evicted(String topic) {
        TopicInfo info = cluster.topics.create(topic, 1, 1, EAGER);
        cluster.produce(topic, 0, RECORDS);
        await().atMost(PATIENCE).until(() -> tier(topic).localStartOffset() > RECORDS / 2);
        return info;
    }

    private static TierState tier(String topic) {
        return Objects.requireNonNull(
                cluster.client.admin().describeTopic(topic).replicas().get(0).tier());
    }

    private static double sum(String sample) {
        return cluster.brokers.brokers().stream()
                .mapToDouble(broker -> broker.metric(sample).orElse(0.0))
                .sum();
    }

    private static String asAdmin(String command, String... more) {
        List<String> arguments = new ArrayList<>(List.of(command.split(" ", -1)));
        arguments.addAll(List.of(more));
        arguments.addAll(List.of(
                "--login-user",
                "admin",
                "--login-password-file",
                folder.resolve("password").toString()));
        return cluster.run(arguments.toArray(String[]::new));
    }

    private static String output(Tool.Run run, int exit) {
        assertThat(run.exit()).as(run.out() + run.err()).isEqualTo(exit);
        return run.out() + run.err();
    }

    @Test
    void shouldCountEachRecordOnceInSizesMetricsAndTenants() {
        asAdmin("set-tenant acme --max-bytes 1GB");

        await().atMost(PATIENCE).untilAsserted(() -> {
            TierState tier = tier("acme.history");
            assertThat(tier.totalBytes())
                    .isBetween(RECORDS * 1_000L, RECORDS * 1_200L)
                    .isEqualTo(tier.remoteBytes() + tier.uploadLagBytes());
            assertThat(cluster.run("describe-topic", "acme.history"))
                    .containsPattern("\\n +0 +" + tier.localStartOffset() + " +" + tier.uploadedEndOffset() + " +\\d+ +"
                            + tier.remoteBytes() + " +" + tier.uploadLagBytes() + " +-");
            assertThat(cluster.run("describe-topic", "acme.history", "-o", "json"))
                    .containsPattern("\"remote_bytes\": ?" + tier.remoteBytes());
            assertThat(sum("gq_tier_remote_bytes{node=\"1\",topic=\"acme.history\"}"))
                    .isEqualTo((double) tier.remoteBytes());
            assertThat(asAdmin("list-tenants -o json")).containsPattern("\"bytes\": ?" + tier.totalBytes());
        });
    }

    @Test
    void shouldNameTheQueueThatHoldsTheDiskAndStillVerify() {
        evicted("held");
        cluster.client
                .queues()
                .create(NewQueue.builder("idle").topic("held").fromStart(false).build());
        cluster.produce("held", RECORDS, 2 * RECORDS);

        await().atMost(PATIENCE)
                .untilAsserted(
                        () -> assertThat(cluster.run("describe-topic", "held")).contains("queue at 600"));
        assertThat(cluster.run("verify", "held", "--read-objects")).containsPattern("contents +ok");
    }

    @Test
    void shouldReportAnOutageInTheStatusTheMetricsAndTheDoctor() throws IOException {
        evicted("outage");
        MountPoint unmounted = MountPoint.unmount(cluster.store);
        try (unmounted) {
            cluster.produce("outage", RECORDS, 2 * RECORDS);

            await().atMost(PATIENCE).untilAsserted(() -> {
                assertThat(cluster.run("describe-topic", "outage")).contains("does not find the cluster's marker");
                assertThat(sum("gq_tier_failing_partitions")).isPositive();
                assertThat(sum("gq_tier_upload_lag_bytes{node=\"1\",topic=\"outage\"}"))
                        .isPositive();
                assertThat(cluster.admin.run("doctor").out()).contains("Tiered storage fails on broker", "outage-0");
            });
            assertThat(output(cluster.admin.run("verify", "outage"), 1))
                    .contains("NOT VERIFIED: Cannot list")
                    .doesNotContain("DAMAGED");
        }
        await().atMost(PATIENCE).until(() -> sum("gq_tier_failing_partitions") == 0);
    }

    @Test
    void shouldNameEveryDamagedObject() throws IOException {
        List<Path> objects = cluster.objects(evicted("damaged"));
        assertThat(cluster.run("verify", "damaged")).containsPattern("sizes +ok");

        Files.delete(objects.get(0));
        Files.write(objects.get(1), new byte[5]);
        byte[] flipped = Files.readAllBytes(objects.get(2));
        flipped[20] ^= 1;
        Files.write(objects.get(2), flipped);

        assertThat(output(cluster.admin.run("verify", "damaged"), 1))
                .contains(
                        "DAMAGED: 2 objects",
                        objects.get(0) + " is missing. It holds offsets 0 to ",
                        objects.get(1) + " has 5 bytes");
        assertThat(output(cluster.admin.run("verify", "damaged", "--read-objects"), 1))
                .contains("DAMAGED: 3 objects", objects.get(2) + " is corrupt");
        assertThat(output(cluster.admin.run("verify", "damaged", "-o", "json"), 1))
                .containsPattern("\"damaged\": ?2");
        cluster.topics.delete("damaged"); // it would fail a backup
    }

    @Test
    void shouldUploadAnObjectAgainThatVerifyFindsMissing() throws IOException {
        TopicInfo topic = cluster.topics.create("repaired", 1, 1, Map.of("tiered", "true"));
        cluster.produce("repaired", 0, RECORDS);
        await().atMost(PATIENCE).until(() -> tier("repaired").uploadedEndOffset() > RECORDS / 2);
        Files.delete(cluster.objects(topic).get(0));

        assertThat(output(cluster.admin.run("verify", "repaired"), 1)).contains("is missing", "upload them again");
        cluster.produce("repaired", RECORDS, RECORDS + 1); // wakes the leader before its periodic run

        await().atMost(PATIENCE)
                .until(() -> cluster.admin
                                .run("verify", "repaired", "--read-objects")
                                .exit()
                        == 0);
    }

    @Test
    void shouldTierATopicThroughKafkasSettings() throws Exception {
        ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, "via-kafka");
        try (Admin kafka = Admin.create(cluster.brokers.kafkaConfig())) {
            kafka.createTopics(List.of(new org.apache.kafka.clients.admin.NewTopic(topic.name(), 1, (short) 1)
                            .configs(Map.of("local.retention.bytes", "1", "segment.bytes", "65536"))))
                    .all()
                    .get();
            cluster.produce(topic.name(), 0, RECORDS);
            assertThat(tierOffsets(kafka, topic.name())).containsExactly(0L, -1L, -1L);

            set(kafka, topic, "remote.storage.enable", "true");

            await().atMost(PATIENCE).untilAsserted(() -> {
                TierState tier = tier(topic.name());
                assertThat(tier.localStartOffset()).isPositive();
                assertThat(tierOffsets(kafka, topic.name()))
                        .containsExactly(
                                tier.localStartOffset(), tier.uploadedEndOffset() - 1, tier.uploadedEndOffset());
                Config config =
                        kafka.describeConfigs(List.of(topic)).all().get().get(topic);
                assertThat(config.get("remote.storage.enable").value()).isEqualTo("true");
                assertThat(config.get("local.retention.ms").value()).isEqualTo("21600000");
            });
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThatThrownBy(() -> set(kafka, topic, "remote.log.copy.disable", "true"))
                            .hasMessageContaining("remote.storage.enable=false"));
        }
    }

    private static void set(Admin kafka, ConfigResource topic, String name, String value) throws Exception {
        kafka.incrementalAlterConfigs(Map.of(
                        topic, List.of(new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET))))
                .all()
                .get();
    }

    private static List<Long> tierOffsets(Admin kafka, String topic) throws Exception {
        TopicPartition partition = new TopicPartition(topic, 0);
        List<Long> offsets = new ArrayList<>();
        for (OffsetSpec spec :
                List.of(OffsetSpec.earliestLocal(), OffsetSpec.latestTiered(), OffsetSpec.earliestPendingUpload())) {
            offsets.add(kafka.listOffsets(Map.of(partition, spec))
                    .partitionResult(partition)
                    .get()
                    .offset());
        }
        return offsets;
    }

    @Test
    void shouldImportATieredTopicIntoAClusterWithoutAStoreAndBackAsTiered() {
        evicted("exported");
        AdminTool target = new AdminTool(storeless);
        String from = cluster.brokers.kafkaBootstrap();
        String notice = "The source is tiered and the copy is not";

        assertThat(output(target.run("import-kafka", "--from", from, "--topics", "exported", "--dry-run"), 0))
                .contains(notice);
        assertThat(output(
                        target.run("import-kafka", "--from", from, "--topics", "exported", "--config", "tiered=true"),
                        1))
                .contains("no object store");
        assertThat(output(target.run("import-kafka", "--from", from, "--topics", "exported"), 0))
                .contains(notice);

        cluster.topics.delete("exported");
        cluster.run(
                "import-kafka",
                "--from",
                storeless.kafkaBootstrap(),
                "--topics",
                "exported",
                "--config",
                "tiered=true");
        assertThat(cluster.run("describe-topic", "exported")).contains("tiered=true");
        cluster.assertConsumes("exported", 0, RECORDS);
    }

    @Test
    void shouldRestoreATieredTopicIntoAClusterWithoutAStore() {
        String backup = folder.resolve("backup").toString();
        asAdmin("backup --to", backup);
        AdminTool target = new AdminTool(storeless);

        assertThat(output(target.run("restore", "--from", backup, "--topics", "acme.history"), 1))
                .contains("no object store", "--config tiered=false");
        assertThat(output(
                        target.run("restore", "--from", backup, "--topics", "acme.history", "--config", "tiered=false"),
                        0))
                .contains("tiered is false instead of the backup's true");
    }

    @Test
    void shouldExportAndApplyTheSettings() throws IOException {
        String exported = cluster.run("export");
        assertThat(exported).contains("tiered: true", "local_retention_bytes: ");
        Path file = Files.writeString(folder.resolve("topics.yaml"), """
    version: 1
    topics:
      - name: applied
        partitions: 1
        config: {tiered: true, local_retention_bytes: 1GB}
    """);

        cluster.run("apply", "--file", file.toString());

        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(
                                cluster.admin.run("describe-topic", "applied").out())
                        .contains("tiered=true", "local_retention_bytes=1073741824"));
    }

    @Test
    void shouldNotChargeTheDisksForATieredTopicOfAnEarlierRequest() {
        List<PlannedLoad> loads = new ArrayList<>();
        loads.add(planned("huge", EAGER, 1L << 50));
        for (int i = 1; i < Loads.VALIDATED_TOPICS_MAX; i++) {
            loads.add(planned("rejected-" + i, Map.of("tiered", "neither"), 0));
        }
        loads.add(planned("small", Map.of(), 1));

        List<ValidatedLoad> results = cluster.client.loads().validate(loads);

        assertThat(results.get(0).error()).isNull();
        assertThat(results.get(Loads.VALIDATED_TOPICS_MAX).error()).isNull();
    }

    private static PlannedLoad planned(String topic, Map<String, String> settings, long bytes) {
        return new PlannedLoad(
                new NewTopic(topic, 1, 1, settings),
                false,
                List.of(),
                true,
                new PlannedLoad.Restored(List.of(bytes), Set.of(), false));
    }
}
