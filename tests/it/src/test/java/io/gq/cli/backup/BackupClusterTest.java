package io.gq.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.gq.cli.Tool;
import io.gq.cli.restore.BackupVerifier;
import io.gq.cli.store.extent.BackupExtentCursor;
import io.gq.cli.store.extent.BackupExtentWriter;
import io.gq.cli.store.extent.ObjectReader;
import io.gq.cli.store.format.BackupExtent;
import io.gq.cli.store.format.BackupLayout;
import io.gq.cli.store.format.Manifest;
import io.gq.cli.store.format.ManifestCodec;
import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.backup.RestorePoint;
import io.gq.client.producer.Producer;
import io.gq.client.producer.ProducerRecord;
import io.gq.client.producer.TransactionalProducer;
import io.gq.client.queue.NewQueue;
import io.gq.client.queue.QueueConsumer;
import io.gq.core.TopicPartition;
import io.gq.core.objects.ObjectStore;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatches;
import io.gq.it.cluster.AdminTool;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.Profile;
import io.gq.it.cluster.SharedCluster;
import io.gq.it.cluster.Topics;
import io.gq.objects.DirectoryStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What {@code gq-admin backup} writes, and how it continues after failures. */
@Tag("cluster")
@Timeout(180)
@SharedCluster(Profile.PROCESSES)
class BackupClusterTest {

    private static final Duration LONG = Duration.ofSeconds(90);
    private static final BackupExtentWriter.Limits SMALL_PAGES = new BackupExtentWriter.Limits(2, 2);

    private ClusterFixture cluster;
    private Topics topics;
    private GqClient client;
    private Path directory;
    private ObjectStore store;

    @BeforeEach
    void connect(ClusterFixture shared, @TempDir Path backup) {
        cluster = shared;
        topics = new Topics(cluster);
        client = GqClient.connect(cluster.bootstrap());
        directory = backup;
        store = new DirectoryStore(backup);
    }

    @AfterEach
    void disconnect() {
        client.close();
    }

    @Test
    void shouldCopyOnlyWhatIsNewAndRestoreEachPoint() throws IOException {
        topics.create("orders", 1, 3);
        topics.create("idle", 1, 3);
        client.queues()
                .create(NewQueue.builder("shipping")
                        .topic("orders")
                        .fromStart(true)
                        .build());
        send("orders", "a", "b");
        send("idle", "x");
        TransactionalProducer producer = client.producer().buildTransactional("backup-open");
        producer.begin();
        var unused = producer.send(ProducerRecord.ofText("orders", "open"));
        producer.flush();
        send("orders", "c");
        assertThat(backUp("--verify")).contains("\"point\":1", "\"topics\":3", "\"verified\":true");

        producer.commit();
        try (QueueConsumer worker = client.queueConsumer("shipping").build()) {
            worker.acknowledge(worker.poll(LONG, 1).get(0)).join();
        }
        client.groups().setOffsets("billing", Map.of(new TopicPartition("orders", 0), 2L));
        backUp();

        assertThat(partition(2, "orders").records().get(0))
                .isEqualTo(partition(1, "orders").records().get(0));
        assertThat(partition(2, "idle").records())
                .isEqualTo(partition(1, "idle").records());
        await().atMost(LONG)
                .until(() -> cluster.node(2).metric("gq_backup_age_seconds").isPresent());
        for (int point = 1; point <= 2; point++) {
            topics.delete("orders");
            restore("--point", "" + point, "--topics", "orders");
            assertThat(consume("orders")).isEqualTo(point == 1 ? "a\nb\nc\n" : "a\nb\nopen\nc\n");
            assertThat(client.queues().depth("shipping").acknowledged()).isEqualTo(point - 1);
        }
        assertThat(client.groups().describe("billing").offsets()).containsEntry(new TopicPartition("orders", 0), 2L);
    }

    @Test
    void shouldReplaceLostObjectsByItselfAndCorruptOnesWithFull() throws IOException {
        topics.create("orders", 1, 3);
        send("orders", "a");
        backUp();
        Files.delete(directory.resolve(firstObject(1)));
        Tool.Run repaired = new AdminTool(cluster).run("backup", "--to", directory.toString(), "--verify");
        assertThat(output(repaired)).contains("verified");
        assertThat(repaired.err()).contains(firstObject(1) + " is missing, archived or corrupt");

        Path object = directory.resolve(firstObject(2));
        Files.write(object, new byte[(int) Files.size(object)]);
        Tool.Run corrupt = new AdminTool(cluster).run("backup", "--to", directory.toString(), "--verify");
        assertThat(corrupt.exit()).isEqualTo(1);
        assertThat(corrupt.err()).contains(firstObject(2));

        assertThat(backUp("--full", "--verify", "--keep", "1")).contains("\"pruned_points\":3");
        assertThat(object).doesNotExist();
    }

    @Test
    void shouldContinueFromItsStoredObjectsWhenTheLeaderIsKilled() throws IOException {
        topics.create("bulk", 1, 3);
        int records = 80;
        try (Producer producer = client.producer().build()) {
            SplittableRandom random = new SplittableRandom(1);
            for (int i = 0; i < records; i++) {
                byte[] value = new byte[200_000];
                random.nextBytes(value);
                var unused = producer.send(ProducerRecord.of("bulk", value));
            }
        }
        List<String> beforeKill = new ArrayList<>();
        PointWriter writer = new PointWriter(
                new ObservedStore(store, name -> {
                    if (name.endsWith(".records") && beforeKill.isEmpty()) {
                        beforeKill.add(name);
                        topics.leader("bulk", 0).kill();
                    }
                }),
                new PointWriter.Settings(false, 2, 1, SMALL_PAGES));

        try (RestorePoint point = RestorePointTest.capture(client)) {
            assertThatThrownBy(() -> writer.write(point, bytes -> {})).isInstanceOf(GqException.class);
        }
        assertThat(store.get(BackupLayout.manifest(1))).isEmpty();
        backUp();

        new BackupVerifier(store).verify(manifest(1), bytes -> {});
        assertThat(firstObject(1)).isEqualTo(beforeKill.get(0));
        int stored = 0;
        for (BackupExtent object : data(1, "bulk")) {
            for (RecordBatch batch : RecordBatches.in(
                    ByteBuffer.wrap(store.get(object.object().name()).orElseThrow()))) {
                stored += batch.recordsCount();
            }
        }
        assertThat(stored).isEqualTo(records);
    }

    @Test
    void shouldKeepPagedListsCorrectThroughRetentionTransactionsAndALostPage() throws IOException {
        topics.create("orders", 1, 3, Map.of("segment_bytes", "1048576"));
        for (int i = 0; i < 12; i++) {
            send("orders", i < 3 ? "x".repeat(900_000) : "r" + i);
            backUpInSmallPages();
        }
        assertThat(partition(12, "orders").records()).hasSizeLessThan(3).anyMatch(extent -> extent.level() > 2);
        List<BackupExtent> objects = data(12, "orders");

        admin("alter-topic", "orders", "--config", "retention_bytes=1MB");
        await().atMost(LONG).until(() -> consume("orders").length() < 3 * 900_000);
        admin("alter-topic", "orders", "--config", "retention_bytes=-1");
        TransactionalProducer producer = client.producer().buildTransactional("backup-paged");
        producer.begin();
        var unused = producer.send(ProducerRecord.ofText("orders", "open"));
        producer.flush();
        backUpInSmallPages();
        producer.commit();
        send("orders", "last");
        backUpInSmallPages();
        int start = (int) partition(14, "orders").startOffset();
        assertThat(start).isBetween(1, 3);
        assertThat(data(14, "orders")).startsWith(objects.subList(start, 12).toArray(BackupExtent[]::new));

        BackupExtent lost = partition(14, "orders").records().get(1);
        assertThat(lost.holdsPage()).isTrue();
        Files.delete(directory.resolve(lost.object().name()));
        assertThat(backUp("--verify", "--keep", "1")).contains("\"pruned_points\":14");
        assertThat(data(15, "orders")).startsWith(objects.get(start));

        String expected = consume("orders");
        assertThat(expected).endsWith("r11\nopen\nlast\n");
        topics.delete("orders");
        restore("--topics", "orders");
        assertThat(consume("orders")).isEqualTo(expected);
        topics.delete("orders");
        assertThat(restore("--topics", "orders", "--end-offset", "0=5", "-o", "json"))
                .contains("\"bytes\":" + BackupExtent.dataBytes(objects.subList(start, 5)) + ",");
        assertThat(consume("orders")).isEqualTo(expected.substring(0, expected.indexOf("r5")));
    }

    @Test
    void shouldMoveTheLongListOfAnUnchangedPartitionIntoPages() throws IOException {
        topics.create("idle", 1, 3);
        for (int i = 0; i < 3; i++) {
            send("idle", "r" + i);
            backUp();
        }
        assertThat(partition(3, "idle").records()).hasSize(3);

        backUpInSmallPages();

        assertThat(partition(4, "idle").records()).hasSize(2);
        assertThat(data(4, "idle")).isEqualTo(data(3, "idle"));
    }

    @Test
    void shouldLetOnlyOneOfTwoWritersStoreARestorePoint() throws IOException {
        PointWriter slow = new PointWriter(store, new PointWriter.Settings(false, 1, 1000, SMALL_PAGES));
        backUp();
        backUp("--keep", "1");

        try (RestorePoint point = RestorePointTest.capture(client)) {
            assertThatThrownBy(() -> slow.write(point, bytes -> {})).hasMessageContaining("Another process");
        }
        assertThat(store.get(BackupLayout.manifest(1))).isEmpty();
    }

    @Test
    void shouldLeaveOutTopicsOnlyOnRequestAndKeepTheirLastCopies() throws IOException {
        topics.create("orders", 1, 3);
        topics.create("lonely", 1, 1);
        topics.create("scratch", 1, 3);
        send("lonely", "a");
        assertThat(backUp("--exclude", "scr*")).contains("\"age_reset\":false", "\"reason\":\"excluded\"");
        assertThat(backUp("--exclude", "scr*", "--reset-age")).contains("\"age_reset\":true");

        topics.leader("lonely", 0).kill();
        await().atMost(LONG)
                .untilAsserted(() -> assertThatThrownBy(client.backups()::capture)
                        .hasMessageContaining("topic 'lonely' has no leader"));
        String lacks = "lonely (unavailable; last copied in point 2), scratch (excluded; no earlier copy)";

        assertThat(backUp("--exclude", "scr*", "--reset-age", "--skip-unavailable", "--keep", "1", "--timeout", "20s"))
                .contains("\"age_reset\":false", "\"topics\":1", "\"pruned_points\":1");
        assertThat(admin("list-backups", "--from", directory.toString())).contains("lacks " + lacks);
        assertThat(restore("--skip-existing", "--dry-run", "-o", "json")).contains(lacks);
        assertThat(new AdminTool(cluster)
                        .run("restore", "--from", directory.toString(), "--topics", "lonely")
                        .err())
                .contains("last copied in point 2");
        restore("--point", "2", "--topics", "lonely", "--rename", "lonely=found");
        assertThat(consume("found")).isEqualTo("a\n");

        admin("prune-backups", "--from", directory.toString(), "--keep", "1", "--drop-last-copies");
        assertThat(backUp("--exclude", "scr*,lonely")).doesNotContain("\"last_point\":2");
    }

    private void send(String topic, String... values) {
        try (Producer producer = client.producer().build()) {
            Stream.of(values).forEach(value -> producer.sendAndWait(ProducerRecord.ofText(topic, value)));
        }
    }

    private String consume(String topic) {
        return output(
                new AdminTool(cluster).gq("consume", topic, "--from-beginning", "--exit-at-end", "--timeout", "60s"));
    }

    private String backUp(String... options) {
        return admin(Stream.concat(Stream.of("backup", "--to", directory.toString(), "-o", "json"), Stream.of(options))
                .toArray(String[]::new));
    }

    /** Every record becomes an object that is too large to be merged. */
    private void backUpInSmallPages() throws IOException {
        PointWriter writer = new PointWriter(store, new PointWriter.Settings(false, 1, 1, SMALL_PAGES));
        try (RestorePoint point = RestorePointTest.capture(client)) {
            var unused = writer.write(point, bytes -> {});
        }
    }

    private String restore(String... options) {
        return admin(Stream.concat(
                        Stream.of("restore", "--from", directory.toString(), "--timeout", "60s"), Stream.of(options))
                .toArray(String[]::new));
    }

    private String admin(String... arguments) {
        return output(new AdminTool(cluster).run(arguments));
    }

    private static String output(Tool.Run run) {
        assertThat(run.exit()).as(run.err()).isZero();
        return run.out();
    }

    private Manifest manifest(long point) throws IOException {
        String name = BackupLayout.manifest(point);
        return ManifestCodec.decode(name, store.get(name).orElseThrow());
    }

    private Manifest.Partition partition(long point, String topic) throws IOException {
        return manifest(point).topics().stream()
                .filter(each -> each.name().equals(topic))
                .findFirst()
                .orElseThrow()
                .partitions()
                .get(0);
    }

    private List<BackupExtent> data(long point, String topic) throws IOException {
        List<BackupExtent> data = new ArrayList<>();
        BackupExtentCursor cursor = new BackupExtentCursor(
                ObjectReader.of(store), partition(point, topic).records());
        for (BackupExtent extent = cursor.nextData(); extent != null; extent = cursor.nextData()) {
            data.add(extent);
        }
        return data;
    }

    private String firstObject(long point) throws IOException {
        return data(point, manifest(point).topics().get(0).name())
                .get(0)
                .object()
                .name();
    }
}
