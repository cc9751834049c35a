package io.gq.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gq.cli.Tool;
import io.gq.client.GqClient;
import io.gq.client.producer.Producer;
import io.gq.client.producer.ProducerRecord;
import io.gq.client.producer.TransactionalProducer;
import io.gq.client.queue.NewQueue;
import io.gq.it.cluster.AdminTool;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.DataFiles;
import io.gq.it.cluster.FixtureBroker;
import io.gq.it.cluster.Profile;
import io.gq.it.cluster.RawClient;
import io.gq.it.cluster.Topics;
import io.gq.proto.v1.LeaseRequest;
import io.gq.proto.v1.QueuesGrpc;
import io.gq.proto.v1.SettleRequest;
import io.gq.proto.v1.SettlementKind;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A broker returns to a copy of its data directory and then does the same work with other values, so that its counters, terms, indexes
 * and offsets repeat. The clients and the backup of the discarded history live on.
 */
@Tag("node")
@Timeout(120)
class CopiedDisksTest {

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir
    static Path folder;

    private static ClusterFixture cluster;
    private static History discarded;
    private static History current;

    private record History(GqClient client, Producer producer, long leaseToken) {}

    @BeforeAll
    static void returnToACopy() {
        cluster = ClusterFixture.named("copied-disks")
                .profile(Profile.PROCESSES)
                .nodes(1)
                .start();
        Topics topics = new Topics(cluster);
        List.of("events", "plain", "transactional", "tasks").forEach(topic -> topics.create(topic, 1, 1));
        topics.create("compacted", 1, 1, Map.of("cleanup_policy", "compact", "max_compaction_lag_ms", "1"));
        try (GqClient client = GqClient.connect(cluster.bootstrap())) {
            client.queues().create(NewQueue.over("tasks", "work"));
        }
        backUp();

        FixtureBroker broker = cluster.node(1);
        Path copy = folder.resolve("copy");
        broker.terminate();
        DataFiles.copyTree(broker.dataDir(), copy);
        discarded = run("discarded");
        backUp();

        broker.terminate();
        broker.wipe();
        DataFiles.copyTree(copy, broker.dataDir());
        current = run("current");
        current.producer().sendAndWait(ProducerRecord.ofText("compacted", "current", "latest"));
        await().atMost(PATIENCE).until(() -> consume("compacted").equals(List.of("latest")));
        backUp();
    }

    private static History run(String value) {
        cluster.startAll();
        GqClient client = GqClient.connect(cluster.bootstrap());
        Producer producer = client.producer().build();
        for (String topic : List.of("events", "plain", "tasks", "compacted")) {
            producer.sendAndWait(ProducerRecord.ofText(topic, value, value));
        }
        try (TransactionalProducer writer = client.producer().buildTransactional("writer")) {
            writer.begin();
            var unused = writer.send(ProducerRecord.ofText("transactional", value));
            writer.commit();
        }
        try (RawClient raw = new RawClient(cluster.bootstrap())) {
            LeaseRequest request = LeaseRequest.newBuilder()
                    .setQueue("work")
                    .setWorker("worker")
                    .setRecordsMax(1)
                    .setBytesMax(1 << 20)
                    .setWaitMs((int) PATIENCE.toMillis())
                    .build();
            long token = QueuesGrpc.newBlockingStub(raw.channel())
                    .lease(request)
                    .getRecords(0)
                    .getToken();
            return new History(client, producer, token);
        }
    }

    @AfterAll
    static void stop() {
        try {
            discarded.client().close();
            current.client().close();
        } finally {
            cluster.close();
        }
    }

    @Test
    void shouldStoreWhatItAcknowledgesToAProducerOfTheDiscardedHistory() {
        current.producer().sendAndWait(ProducerRecord.ofText("events", "second"));
        discarded.producer().sendAndWait(ProducerRecord.ofText("events", "survivor"));
        current.producer().sendAndWait(ProducerRecord.ofText("events", "third"));

        assertThat(consume("events")).containsExactly("current", "second", "survivor", "third");
    }

    @Test
    void shouldNotLetALeaseOfTheDiscardedHistoryAcknowledgeAnotherRecord() {
        SettleRequest.Builder request = SettleRequest.newBuilder().setQueue("work");
        request.addSettlementsBuilder()
                .setKind(SettlementKind.SETTLEMENT_KIND_ACKNOWLEDGE)
                .setToOffset(1)
                .setToken(discarded.leaseToken());

        try (RawClient raw = new RawClient(cluster.bootstrap())) {
            assertThat(QueuesGrpc.newBlockingStub(raw.channel())
                            .settle(request.build())
                            .getErrors(0)
                            .getName())
                    .isEqualTo("LEASE_LOST");
        }
        assertThat(current.client().queues().depth("work").acknowledged()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"plain, current", "transactional, current", "compacted, latest"})
    void shouldBackUpOnlyTheCurrentHistory(String topic, String value) {
        admin("restore", "--from", backup(), "--topics", topic, "--rename", topic + "=restored-" + topic);

        assertThat(consume("restored-" + topic)).containsExactly(value);
    }

    private static void backUp() {
        admin("backup", "--to", backup());
    }

    private static String backup() {
        return folder.resolve("backup").toString();
    }

    private static void admin(String... arguments) {
        Tool.Run run = new AdminTool(cluster).run(arguments);
        assertThat(run.exit()).as(run.err()).isZero();
    }

    private static List<String> consume(String topic) {
        Tool.Run run = new AdminTool(cluster).gq("consume", topic, "--from-beginning", "--exit-at-end");
        assertThat(run.exit()).as(run.err()).isZero();
        return run.out().lines().toList();
    }
}
