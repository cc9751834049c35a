package io.gq.it.tiering;

import static io.gq.it.tiering.TieredCluster.EAGER;
import static io.gq.it.tiering.TieredCluster.FIRST_TIME_MS;
import static io.gq.it.tiering.TieredCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.gq.cli.Tool;
import io.gq.client.GqException;
import io.gq.client.queue.DeadLetterFilter;
import io.gq.client.queue.NewQueue;
import io.gq.client.queue.QueueChanges;
import io.gq.client.queue.QueueConsumer;
import io.gq.client.queue.QueueRecord;
import io.gq.client.queue.Queues;
import io.gq.core.QueueRange;
import io.gq.it.cluster.ClusterFixture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backfill queues on one broker. */
@Tag("cluster")
class BackfillTest {

    private static final int RECORDS = 1_500;

    @TempDir
    static Path folder;

    private static TieredCluster cluster;
    private static Queues queues;

    @BeforeAll
    static void evictAHistory() throws IOException {
        cluster = new TieredCluster(ClusterFixture.named("backfill").nodes(1), folder.resolve("store"));
        queues = cluster.client.queues();
        cluster.topics.create("history", 2, 1, EAGER);
        cluster.produce("history", 0, RECORDS);
        cluster.awaitEvicted("history");
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    private static Instant timeOf(long offset) {
        return Instant.ofEpochMilli(FIRST_TIME_MS + 1_000 * offset);
    }

    private static void workUntilFinished(String queue, BiConsumer<QueueConsumer, QueueRecord> handler) {
        try (QueueConsumer worker = cluster.client.queueConsumer(queue).build()) {
            await().pollInSameThread()
                    .pollInterval(Duration.ofMillis(1))
                    .atMost(PATIENCE)
                    .until(() -> {
                        List<QueueRecord> records = worker.poll(Duration.ofMillis(100), 50);
                        records.forEach(record -> handler.accept(worker, record));
                        return records.isEmpty() && queues.depth(queue).finished();
                    });
        }
    }

    private static List<Long> acknowledgeAll(String queue) {
        List<Long> offsets = new ArrayList<>();
        workUntilFinished(queue, (worker, record) -> {
            offsets.add(record.record().offset());
            worker.acknowledge(record).join();
        });
        return offsets;
    }

    @Test
    void shouldReplayAnEvictedRangeWithRetriesKeyOrderAndARateLimit() {
        cluster.run(
                "create-queue",
                "replay",
                "--topic",
                "history",
                "--from-time",
                timeOf(200).toString(),
                "--to-time",
                timeOf(500).toString(),
                "--order",
                "key",
                "--rate",
                "1/h",
                "--retry",
                "10ms");
        assertThat(cluster.run("describe-queue", "replay"))
                .contains("from " + timeOf(200) + " to " + timeOf(500), "backfill at 0 %", "300 records left");
        try (QueueConsumer worker = cluster.client.queueConsumer("replay").build()) {
            List<QueueRecord> first = worker.poll(PATIENCE, 50);
            assertThat(first).as("one of seven keys, at one record an hour").hasSize(1);
            assertThat(worker.poll(Duration.ofMillis(300), 50)).isEmpty();
            worker.release(first.get(0), Duration.ZERO).join();
        }
        cluster.run("alter-queue", "replay", "--rate", "1000/s");

        List<Long> done = new ArrayList<>();
        List<Long> retried = new ArrayList<>();
        workUntilFinished("replay", (worker, record) -> {
            long offset = record.record().offset();
            assertThat(record.valueText()).isEqualTo(TieredCluster.value(offset));
            if (offset % 50 == 0 && record.attempts() == 0) {
                retried.add(offset);
                worker.retry(record, "busy").join();
            } else {
                done.add(offset);
                worker.acknowledge(record).join();
            }
        });

        assertThat(retried).containsExactlyInAnyOrder(200L, 250L, 300L, 350L, 400L, 450L);
        assertThat(done.stream().collect(Collectors.groupingBy(offset -> offset % 7)))
                .isEqualTo(LongStream.range(200, 500).boxed().collect(Collectors.groupingBy(offset -> offset % 7)));
        assertThat(cluster.run("describe-queue", "replay"))
                .contains("backfill finished: 300 records done, 0 dead letters");
    }

    @Test
    void shouldDeliverARedriveButNoLaterRecordOrPartitionOfAnOrdinaryTopic() {
        cluster.topics.create("plain", 1, 1, Map.of());
        cluster.produce("plain", 0, 10);
        queues.create(NewQueue.builder("early")
                .topic("plain")
                .range(QueueRange.before(timeOf(3)))
                .build());
        workUntilFinished(
                "early", (worker, record) -> worker.reject(record, "broken").join());
        cluster.produce("plain", 0, 5);
        cluster.run("add-partitions", "plain", "--partitions", "2");
        await().atMost(PATIENCE).until(() -> queues.partitionDepths("early").size() == 2);
        assertThat(queues.depth("early").finished()).isTrue();

        assertThat(queues.deadLetters("early").redrive(DeadLetterFilter.ALL)).isEqualTo(3);

        assertThat(acknowledgeAll("early")).containsExactlyInAnyOrder(15L, 16L, 17L);
    }

    @Test
    void shouldKeepTheRangeThroughAnExportAndABackup() throws IOException {
        QueueRange range = QueueRange.between(timeOf(2), timeOf(5));
        cluster.topics.create("kept", 1, 1, Map.of());
        cluster.produce("kept", 0, 10);
        queues.create(NewQueue.builder("kept").range(range).build());
        String exported = cluster.run("export");
        Path file = Files.writeString(folder.resolve("definitions.yaml"), exported);
        Path changed = Files.writeString(
                folder.resolve("changed.yaml"),
                exported.replace(timeOf(5).toString(), timeOf(6).toString()));

        Tool.Run rejected = cluster.admin.run("apply", "-f", changed.toString());
        assertThat(rejected.exit()).isNotZero();
        assertThat(rejected.out() + rejected.err()).contains("to_time");
        queues.delete("kept");
        cluster.run("apply", "-f", file.toString());
        assertThat(queues.describe("kept").range()).isEqualTo(range);

        String backup = folder.resolve("backup").toString();
        cluster.run("backup", "--to", backup);
        cluster.run("delete-topic", "kept", "--yes");
        cluster.run("restore", "--from", backup, "--topics", "kept");
        assertThat(queues.describe("kept").range()).isEqualTo(range);
        assertThat(acknowledgeAll("kept")).containsExactly(2L, 3L, 4L);
    }

    @Test
    void shouldRejectARangeThatCannotBeServed() {
        NewQueue future = NewQueue.builder("never")
                .topic("history")
                .range(QueueRange.before(Instant.parse("2999-01-01T00:00:00Z")))
                .build();
        assertThatThrownBy(() -> queues.create(future))
                .isInstanceOf(GqException.class)
                .hasMessageContaining("not in the future");
        assertThat(cluster.admin
                        .run("create-queue", "never", "--from-time", "-1h", "--to-time", "-2h")
                        .err())
                .contains("expected: a time after");
        assertThat(cluster.admin
                        .run("create-queue", "never", "--from-time", "-1h")
                        .err())
                .contains("never", "does not exist");

        cluster.run("create-queue", "history", "--to-time", timeOf(1).toString());
        assertThatThrownBy(() -> queues.alter("history", new QueueChanges().jobs()))
                .hasMessageContaining("cannot have a time range");
    }
}
