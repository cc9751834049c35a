package io.gq.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.backup.CapturedPartition;
import io.gq.client.backup.RestorePoint;
import io.gq.client.producer.Producer;
import io.gq.client.producer.ProducerRecord;
import io.gq.client.producer.TransactionalProducer;
import io.gq.client.queue.NewQueue;
import io.gq.client.queue.QueueConsumer;
import io.gq.client.queue.QueueRecord;
import io.gq.core.TopicPartition;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatches;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.FixtureBroker;
import io.gq.it.cluster.RawClient;
import io.gq.it.cluster.SharedCluster;
import io.gq.it.cluster.Topics;
import io.gq.partition.state.queue.QueueTable;
import io.gq.partition.table.MemoryRows;
import io.gq.proto.v1.BackupSessionId;
import io.gq.proto.v1.BackupsGrpc;
import io.gq.proto.v1.BeginBackupRequest;
import io.gq.proto.v1.ReleaseBackupRequest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The consistency of restore points that are captured under load. */
@Tag("cluster")
@Timeout(180)
@SharedCluster
class RestorePointTest {

    private static final Duration LONG = Duration.ofSeconds(90);
    private static final int PARTITIONS = 6;
    private static final int POINTS = 15;

    private final AtomicBoolean running = new AtomicBoolean(true);
    private final ExecutorService load = Executors.newCachedThreadPool();
    private Topics topics;
    private GqClient client;

    @BeforeEach
    void connect(ClusterFixture cluster) {
        topics = new Topics(cluster);
        client = GqClient.connect(cluster.bootstrap());
    }

    @AfterEach
    void disconnect() {
        running.set(false);
        load.shutdownNow();
        client.close();
    }

    @Test
    void shouldHoldNeitherHalfATransactionNorAnAcknowledgementWithoutItsOutput() throws Exception {
        topics.create("ledger", PARTITIONS, 3);
        topics.create("input", PARTITIONS, 3);
        topics.create("output", 1, 3);
        client.queues().create(NewQueue.over("input", "work"));
        AtomicLong commits = new AtomicLong();
        AtomicLong acknowledgements = new AtomicLong();
        List<Future<?>> tasks =
                List.of(load.submit(() -> transact(commits)), load.submit(() -> work(acknowledgements)));

        for (int round = 0; round < POINTS; round++) {
            long committed = awaitMore(commits);
            long acknowledged = awaitMore(acknowledgements);
            try (RestorePoint point = capture(client)) {
                Map<String, Long> offsets = new HashMap<>();
                point.readOffsets(offset -> offsets.put(offset.group(), offset.offset()));
                long transactions = offsets.get("ledger-reader");
                assertThat(transactions).isGreaterThanOrEqualTo(committed);
                assertThat(partitions(point, "ledger"))
                        .extracting(RestorePointTest::records)
                        .containsOnly(transactions);

                long outputs = records(partitions(point, "output").get(0));
                assertThat(acknowledged(partitions(point, "input"))).isBetween(acknowledged, outputs);
                assertThat(offsets.get("output-writer")).isLessThanOrEqualTo(outputs);
            }
        }
        running.set(false);
        for (Future<?> task : tasks) {
            task.get();
        }
    }

    /** Each transaction writes one record to every partition, and commits its number as an offset. */
    private void transact(AtomicLong commits) {
        try (TransactionalProducer producer = client.producer().buildTransactional("ledger-writer")) {
            while (running.get()) {
                producer.begin();
                for (int partition = 0; partition < PARTITIONS; partition++) {
                    var unused = producer.send(
                            ProducerRecord.ofText("ledger", "entry").toPartition(partition));
                }
                producer.sendOffsets("ledger-reader", Map.of(new TopicPartition("ledger", 0), commits.get() + 1));
                producer.commit();
                commits.incrementAndGet();
            }
        }
    }

    /** Writes an output before each acknowledgement, and before each plain commit of their number. */
    private void work(AtomicLong acknowledgements) {
        try (Producer producer = client.producer().build();
                QueueConsumer worker = client.queueConsumer("work").build()) {
            for (int i = 0; running.get(); i++) {
                producer.sendAndWait(ProducerRecord.ofText("input", "task").toPartition(i % PARTITIONS));
                for (QueueRecord task : worker.poll(LONG, 1)) {
                    long offset = producer.sendAndWait(ProducerRecord.ofText("output", "result"))
                            .offset();
                    worker.acknowledge(task).join();
                    client.groups().setOffsets("output-writer", Map.of(new TopicPartition("output", 0), offset + 1));
                    acknowledgements.incrementAndGet();
                }
            }
        }
    }

    @Test
    void shouldDiscardACaptureAfterALeaderChange() {
        topics.create("input", 1, 3);
        FixtureBroker former = topics.leader("input", 0);
        FixtureBroker successor = topics.followers("input", 0).get(0);
        try (RawClient raw = new RawClient(former.address())) {
            BackupsGrpc.BackupsBlockingStub backups = BackupsGrpc.newBlockingStub(raw.channel());
            BackupSessionId session = begin(backups);
            client.admin().transferLeader(new TopicPartition("input", 0), successor.node());

            assertThatThrownBy(() -> {
                        var unused = backups.pause(session);
                        unused = backups.captureOffsets(session);
                        unused = backups.capturePartitions(session);
                        backups.resume(session);
                    })
                    .hasMessageContaining("The leader of input");
            release(backups, session);
        }
    }

    @Test
    void shouldResumeQueuesAfterAnAbandonedPause() {
        topics.create("input", 1, 3);
        client.queues().create(NewQueue.over("input", "work"));
        try (RawClient raw = topics.leader("input", 0).connect();
                QueueConsumer worker = client.queueConsumer("work").build()) {
            BackupsGrpc.BackupsBlockingStub backups = BackupsGrpc.newBlockingStub(raw.channel());
            BackupSessionId abandoned = begin(backups);
            var unused = backups.pause(abandoned);
            topics.append("input", 0, Topics.bytes("task"));

            assertThat(worker.poll(LONG, 1)).hasSize(1);
            assertThatThrownBy(() -> backups.captureOffsets(abandoned)).hasMessageContaining("within the pause");
            release(backups, abandoned);
        }
    }

    private static void release(BackupsGrpc.BackupsBlockingStub backups, BackupSessionId session) {
        var unused = backups.release(ReleaseBackupRequest.newBuilder()
                .setSession(session.getSession())
                .setAll(true)
                .build());
    }

    private static BackupSessionId begin(BackupsGrpc.BackupsBlockingStub backups) {
        return BackupSessionId.newBuilder()
                .setSession(
                        backups.begin(BeginBackupRequest.getDefaultInstance()).getSession())
                .build();
    }

    static RestorePoint capture(GqClient client) {
        return await().pollInSameThread()
                .pollDelay(Duration.ZERO)
                .atMost(LONG)
                .ignoreExceptionsMatching(failure -> failure instanceof GqException known && known.retriable())
                .until(() -> client.backups().capture(), Objects::nonNull);
    }

    private static long awaitMore(AtomicLong count) {
        long before = count.get();
        return await().pollInterval(Duration.ofMillis(5)).atMost(LONG).until(count::get, now -> now > before);
    }

    private static List<CapturedPartition> partitions(RestorePoint point, String topic) {
        return point.topics().stream()
                .filter(each -> each.name().equals(topic))
                .findFirst()
                .orElseThrow()
                .partitions();
    }

    private static long records(CapturedPartition partition) {
        long records = 0;
        long end = partition.state().endOffset();
        for (long next = 0; next < end; ) {
            for (RecordBatch batch : RecordBatches.in(partition.readRecords(next, end))) {
                records += batch.recordsCount();
                next = batch.nextOffset();
            }
        }
        return records;
    }

    private static long acknowledged(List<CapturedPartition> partitions) throws IOException {
        AtomicLong acknowledged = new AtomicLong();
        for (CapturedPartition partition : partitions) {
            MemoryRows rows = new MemoryRows(new Object());
            partition.readRows(page -> {
                while (page.hasRemaining()) {
                    rows.put(field(page), field(page));
                }
            });
            QueueTable queues = new QueueTable(rows);
            queues.reload(rows);
            queues.forEach((id, queue) -> acknowledged.addAndGet(queue.head().acknowledged()));
        }
        return acknowledged.get();
    }

    private static byte[] field(ByteBuffer page) {
        byte[] field = new byte[page.getInt()];
        page.get(field);
        return field;
    }
}
