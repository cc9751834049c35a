package io.gq.cli.backup;

import static io.gq.cli.backup.BackupFixture.LONG;
import static io.gq.cli.backup.BackupFixture.SMALL_PAGES;
import static io.gq.cli.backup.BackupFixture.output;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.gq.cli.Tool;
import io.gq.cli.store.format.BackupExtent;
import io.gq.cli.store.format.BackupLayout;
import io.gq.client.GqClient;
import io.gq.client.backup.RestorePoint;
import io.gq.client.producer.ProducerRecord;
import io.gq.client.producer.TransactionalProducer;
import io.gq.client.queue.NewQueue;
import io.gq.client.queue.QueueConsumer;
import io.gq.core.TopicPartition;
import io.gq.core.objects.ObjectStore;
import io.gq.it.cluster.AdminTool;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.SharedCluster;
import io.gq.it.cluster.Topics;
import io.gq.objects.DirectoryStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What {@code gq-admin backup} writes, and how it continues after failures. */
@Tag("cluster")
@Timeout(180)
@SharedCluster
class BackupClusterTest {

    private ClusterFixture cluster;
    private Topics topics;
    private GqClient client;
    private Path directory;
    private ObjectStore store;
    private BackupFixture backups;

    @BeforeEach
    void connect(ClusterFixture shared, @TempDir Path backup) {
        cluster = shared;
        topics = new Topics(cluster);
        client = GqClient.connect(cluster.bootstrap());
        directory = backup;
        store = new DirectoryStore(backup);
        backups = new BackupFixture(cluster, client, directory, store);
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
        backups.send("orders", "a", "b");
        backups.send("idle", "x");
        TransactionalProducer producer = client.producer().buildTransactional("backup-open");
        producer.begin();
        var unused = producer.send(ProducerRecord.ofText("orders", "open"));
        producer.flush();
        backups.send("orders", "c");
        assertThat(backups.backUp("--verify")).contains("\"point\":1", "\"topics\":3", "\"verified\":true");

        producer.commit();
        try (QueueConsumer worker = client.queueConsumer("shipping").build()) {
            worker.acknowledge(worker.poll(LONG, 1).get(0)).join();
        }
        client.groups().setOffsets("billing", Map.of(new TopicPartition("orders", 0), 2L));
        backups.backUp();

        assertThat(backups.partition(2, "orders").records().get(0))
                .isEqualTo(backups.partition(1, "orders").records().get(0));
        assertThat(backups.partition(2, "idle").records())
                .isEqualTo(backups.partition(1, "idle").records());
        await().atMost(LONG)
                .until(() -> cluster.node(2).metric("gq_backup_age_seconds").isPresent());
        for (int point = 1; point <= 2; point++) {
            topics.delete("orders");
            backups.restore("--point", "" + point, "--topics", "orders");
            assertThat(backups.consume("orders")).isEqualTo(point == 1 ? "a\nb\nc\n" : "a\nb\nopen\nc\n");
            assertThat(client.queues().depth("shipping").acknowledged()).isEqualTo(point - 1);
        }
        assertThat(client.groups().describe("billing").offsets()).containsEntry(new TopicPartition("orders", 0), 2L);
    }

    @Test
    void shouldReplaceLostObjectsByItselfAndCorruptOnesWithFull() throws IOException {
        topics.create("orders", 1, 3);
        backups.send("orders", "a");
        backups.backUp();
        Files.delete(directory.resolve(backups.firstObject(1)));
        Tool.Run repaired = new AdminTool(cluster).run("backup", "--to", directory.toString(), "--verify");
        assertThat(output(repaired)).contains("verified");
        assertThat(repaired.err()).contains(backups.firstObject(1) + " is missing, archived or corrupt");

        Path object = directory.resolve(backups.firstObject(2));
        Files.write(object, new byte[(int) Files.size(object)]);
        Tool.Run corrupt = new AdminTool(cluster).run("backup", "--to", directory.toString(), "--verify");
        assertThat(corrupt.exit()).isEqualTo(1);
        assertThat(corrupt.err()).contains(backups.firstObject(2));

        assertThat(backups.backUp("--full", "--verify", "--keep", "1")).contains("\"pruned_points\":3");
        assertThat(object).doesNotExist();
    }

    @Test
    void shouldKeepPagedListsCorrectThroughRetentionTransactionsAndALostPage() throws IOException {
        topics.create("orders", 1, 3, Map.of("segment_bytes", "1048576"));
        for (int i = 0; i < 12; i++) {
            backups.send("orders", i < 3 ? "x".repeat(900_000) : "r" + i);
            backUpInSmallPages();
        }
        assertThat(backups.partition(12, "orders").records()).hasSizeLessThan(3).anyMatch(extent -> extent.level() > 2);
        List<BackupExtent> objects = backups.data(12, "orders");

        backups.admin("alter-topic", "orders", "--config", "retention_bytes=1MB");
        await().atMost(LONG).until(() -> backups.consume("orders").length() < 3 * 900_000);
        backups.admin("alter-topic", "orders", "--config", "retention_bytes=-1");
        TransactionalProducer producer = client.producer().buildTransactional("backup-paged");
        producer.begin();
        var unused = producer.send(ProducerRecord.ofText("orders", "open"));
        producer.flush();
        backUpInSmallPages();
        producer.commit();
        backups.send("orders", "last");
        backUpInSmallPages();
        int start = (int) backups.partition(14, "orders").startOffset();
        assertThat(start).isBetween(1, 3);
        assertThat(backups.data(14, "orders"))
                .startsWith(objects.subList(start, 12).toArray(BackupExtent[]::new));

        BackupExtent lost = backups.partition(14, "orders").records().get(1);
        assertThat(lost.holdsPage()).isTrue();
        Files.delete(directory.resolve(lost.object().name()));
        assertThat(backups.backUp("--verify", "--keep", "1")).contains("\"pruned_points\":14");
        assertThat(backups.data(15, "orders")).startsWith(objects.get(start));

        String expected = backups.consume("orders");
        assertThat(expected).endsWith("r11\nopen\nlast\n");
        topics.delete("orders");
        backups.restore("--topics", "orders");
        assertThat(backups.consume("orders")).isEqualTo(expected);
        topics.delete("orders");
        assertThat(backups.restore("--topics", "orders", "--end-offset", "0=5", "-o", "json"))
                .contains("\"bytes\":" + BackupExtent.dataBytes(objects.subList(start, 5)) + ",");
        assertThat(backups.consume("orders")).isEqualTo(expected.substring(0, expected.indexOf("r5")));
    }

    @Test
    void shouldMoveTheLongListOfAnUnchangedPartitionIntoPages() throws IOException {
        topics.create("idle", 1, 3);
        for (int i = 0; i < 3; i++) {
            backups.send("idle", "r" + i);
            backups.backUp();
        }
        assertThat(backups.partition(3, "idle").records()).hasSize(3);

        backUpInSmallPages();

        assertThat(backups.partition(4, "idle").records()).hasSize(2);
        assertThat(backups.data(4, "idle")).isEqualTo(backups.data(3, "idle"));
    }

    @Test
    void shouldLetOnlyOneOfTwoWritersStoreARestorePoint() throws IOException {
        PointWriter slow = new PointWriter(store, new PointWriter.Settings(false, 1, 1000, SMALL_PAGES));
        backups.backUp();
        backups.backUp("--keep", "1");

        try (RestorePoint point = RestorePointTest.capture(client)) {
            assertThatThrownBy(() -> slow.write(point, bytes -> {})).hasMessageContaining("Another process");
        }
        assertThat(store.get(BackupLayout.manifest(1))).isEmpty();
    }

    /** Every record becomes an object that is too large to be merged. */
    private void backUpInSmallPages() throws IOException {
        PointWriter writer = new PointWriter(store, new PointWriter.Settings(false, 1, 1, SMALL_PAGES));
        try (RestorePoint point = RestorePointTest.capture(client)) {
            var unused = writer.write(point, bytes -> {});
        }
    }
}
