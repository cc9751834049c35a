package io.gq.cli.backup;

import static io.gq.cli.backup.BackupFixture.LONG;
import static io.gq.cli.backup.BackupFixture.SMALL_PAGES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.gq.cli.restore.BackupVerifier;
import io.gq.cli.store.format.BackupExtent;
import io.gq.cli.store.format.BackupLayout;
import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.backup.RestorePoint;
import io.gq.client.producer.Producer;
import io.gq.client.producer.ProducerRecord;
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
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backups while a broker is killed or down. */
@Tag("cluster")
@SharedCluster(Profile.PROCESSES)
class BackupFailoverTest {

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
        backups.backUp();

        new BackupVerifier(store).verify(backups.manifest(1), bytes -> {});
        assertThat(backups.firstObject(1)).isEqualTo(beforeKill.get(0));
        int stored = 0;
        for (BackupExtent object : backups.data(1, "bulk")) {
            for (RecordBatch batch : RecordBatches.in(
                    ByteBuffer.wrap(store.get(object.object().name()).orElseThrow()))) {
                stored += batch.recordsCount();
            }
        }
        assertThat(stored).isEqualTo(records);
    }

    @Test
    void shouldLeaveOutTopicsOnlyOnRequestAndKeepTheirLastCopies() throws IOException {
        topics.create("orders", 1, 3);
        topics.create("lonely", 1, 1);
        topics.create("scratch", 1, 3);
        backups.send("lonely", "a");
        assertThat(backups.backUp("--exclude", "scr*")).contains("\"age_reset\":false", "\"reason\":\"excluded\"");
        assertThat(backups.backUp("--exclude", "scr*", "--reset-age")).contains("\"age_reset\":true");

        topics.leader("lonely", 0).kill();
        await().atMost(LONG)
                .untilAsserted(() -> assertThatThrownBy(client.backups()::capture)
                        .hasMessageContaining("topic 'lonely' has no leader"));
        String lacks = "lonely (unavailable; last copied in point 2), scratch (excluded; no earlier copy)";

        assertThat(backups.backUp(
                        "--exclude", "scr*", "--reset-age", "--skip-unavailable", "--keep", "1", "--timeout", "20s"))
                .contains("\"age_reset\":false", "\"topics\":1", "\"pruned_points\":1");
        assertThat(backups.admin("list-backups", "--from", directory.toString()))
                .contains("lacks " + lacks);
        assertThat(backups.restore("--skip-existing", "--dry-run", "-o", "json"))
                .contains(lacks);
        assertThat(new AdminTool(cluster)
                        .run("restore", "--from", directory.toString(), "--topics", "lonely")
                        .err())
                .contains("last copied in point 2");
        backups.restore("--point", "2", "--topics", "lonely", "--rename", "lonely=found");
        assertThat(backups.consume("found")).isEqualTo("a\n");

        backups.admin("prune-backups", "--from", directory.toString(), "--keep", "1", "--drop-last-copies");
        assertThat(backups.backUp("--exclude", "scr*,lonely")).doesNotContain("\"last_point\":2");
    }
}
