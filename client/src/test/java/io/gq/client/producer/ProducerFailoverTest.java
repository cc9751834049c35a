package io.gq.client.producer;

import static io.gq.client.producer.ProducerFixtures.TP;
import static io.gq.client.producer.ProducerFixtures.failure;
import static io.gq.client.producer.ProducerFixtures.log;
import static io.gq.client.producer.ProducerFixtures.patientClient;
import static io.gq.client.producer.ProducerFixtures.values;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.fake.FakeCluster;
import io.gq.client.fake.Trouble;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The producer while a partition changes its leader or has none. */
class ProducerFailoverTest {

    private final FakeCluster cluster = FakeCluster.start(3);
    private final GqClient client = GqClient.builder()
            .bootstrap(cluster.bootstrap())
            .requestTimeout(Duration.ofMillis(300))
            .build();

    @BeforeEach
    void createTopic() {
        cluster.createTopic("t", 1);
    }

    @AfterEach
    void close() {
        client.close();
        cluster.close();
    }

    @Test
    void shouldTurnToTheNewLeaderWithoutWaitingWhenTold() {
        try (GqClient patient = patientClient(cluster);
                Producer producer = patient.producer().build()) {
            producer.sendAndWait(ProducerRecord.ofText("t", "v0"));
            for (int i = 1; i <= 2; i++) {
                cluster.moveLeader(TP, 1 + i); // none leads again, which might have the last record still to handle
                producer.sendAndWait(ProducerRecord.ofText("t", "v" + i));
            }
        }
        assertThat(log(cluster)).isEqualTo(values(0, 3));
        assertThat(cluster.duplicates(TP)).isZero();
    }

    @Test
    void shouldTurnToTheNewLeaderWhenTheOldOneFallsSilent() {
        try (Producer producer = client.producer().build()) {
            producer.sendAndWait(ProducerRecord.ofText("t", "v0"));
            int silent = cluster.leader(TP);
            cluster.broker(silent).freeze();
            CompletableFuture<RecordMetadata> waiting = producer.send(ProducerRecord.ofText("t", "v1"));
            cluster.failOver(silent);

            assertThat(waiting.join().offset()).isEqualTo(1);
            cluster.broker(silent).unfreeze();
            producer.sendAndWait(ProducerRecord.ofText("t", "v2"));
        }
        assertThat(log(cluster)).isEqualTo(values(0, 3));
    }

    @Test
    void shouldNotResendWhileTheBrokerWorksThroughEarlierRequests() {
        int partitions = 35;
        cluster.createTopic("many", partitions);
        for (int p = 0; p < partitions; p++) {
            cluster.moveLeader(new TopicPartition("many", p), 1);
        }
        cluster.troubles((broker, tp) -> {
            LockSupport.parkNanos(Duration.ofMillis(100).toNanos()); // all together exceed the default timeout
            return Trouble.NONE;
        });
        try (GqClient usual = GqClient.connect(cluster.bootstrap());
                Producer producer = usual.producer().build()) {
            List<CompletableFuture<RecordMetadata>> futures = new ArrayList<>();
            for (int p = 0; p < partitions; p++) {
                futures.add(producer.send(ProducerRecord.ofText("many", "v").toPartition(p)));
            }
            futures.forEach(CompletableFuture::join);
        }
        assertThat(cluster.broker(1).produceRequests()).isEqualTo(partitions);
    }

    @Test
    void shouldResendAtOnceWhenAnotherLeadsAndTheOldOneStandsStill() {
        try (GqClient patient = patientClient(cluster);
                Producer producer = patient.producer().build()) {
            producer.sendAndWait(ProducerRecord.ofText("t", "v0"));
            int silent = cluster.leader(TP);
            cluster.broker(silent).freeze();
            List<CompletableFuture<RecordMetadata>> waiting = new ArrayList<>();
            for (int i = 1; i <= 5; i++) {
                waiting.add(producer.send(ProducerRecord.ofText("t", "v" + i)));
            }
            cluster.failOver(silent);

            waiting.forEach(future -> assertThat(future).succeedsWithin(Duration.ofSeconds(5)));
            cluster.broker(silent).unfreeze();
            producer.sendAndWait(ProducerRecord.ofText("t", "v6"));
        }
        assertThat(log(cluster)).isEqualTo(values(0, 7));
    }

    @Test
    void shouldSayWhichReplicasAreMissingWhenThereIsNoQuorum() {
        try (Producer producer =
                client.producer().deliveryTimeout(Duration.ofSeconds(2)).build()) {
            producer.sendAndWait(ProducerRecord.ofText("t", "v0"));
            cluster.loseQuorum(TP, "t-0: 1 of 3 replicas alive, missing nodes [2, 3]");
            cluster.broker(cluster.leader(TP)).kill();
            failure(producer.send(ProducerRecord.ofText("t", "perhaps on its way when the broker died")));

            GqException refused = failure(producer.send(ProducerRecord.ofText("t", "v1")));

            assertThat(refused.code()).as(refused.toString()).isEqualTo(ErrorCode.NO_QUORUM);
            assertThat(refused)
                    .hasMessageContaining("missing nodes [2, 3]")
                    .hasMessageContaining("the record was not appended");
        }
    }

    @Test
    void shouldNotAskTheClusterAgainAndAgainWhileThereIsNoLeader() {
        cluster.createTopic("many", 30);
        for (int p = 0; p < 30; p++) {
            cluster.moveLeader(new TopicPartition("many", p), 0);
        }
        long before = metadataCalls();
        try (Producer producer =
                client.producer().deliveryTimeout(Duration.ofSeconds(1)).build()) {
            List<CompletableFuture<RecordMetadata>> futures = new ArrayList<>();
            for (int p = 0; p < 30; p++) {
                futures.add(producer.send(ProducerRecord.ofText("many", "v").toPartition(p)));
            }
            assertThat(futures)
                    .allSatisfy(f -> assertThat(failure(f).code()).isEqualTo(ErrorCode.LEADER_NOT_AVAILABLE));
        }
        assertThat(metadataCalls() - before).isBetween(3L, 40L);
    }

    @Test
    void shouldAppendOnceThoughAnotherLedMeanwhileWhenNotIdempotent() {
        try (GqClient patient = patientClient(cluster);
                Producer producer = patient.producer().idempotent(false).build();
                Producer another = patient.producer().build()) {
            producer.sendAndWait(ProducerRecord.ofText("t", "v0"));
            int first = cluster.leader(TP);
            int before = cluster.broker(first).produceRequests();
            cluster.broker(first).freeze();
            CompletableFuture<RecordMetadata> held = producer.send(ProducerRecord.ofText("t", "v2"));
            await().until(() -> cluster.broker(first).produceRequests() > before);
            cluster.moveLeader(TP, 1 + first % 3);
            another.sendAndWait(ProducerRecord.ofText("t", "v1"));
            cluster.moveLeader(TP, first);
            cluster.broker(first).unfreeze();

            assertThat(held.join().offset()).isEqualTo(2);
        }
        assertThat(log(cluster)).isEqualTo(values(0, 3));
    }

    @Test
    @Timeout(15) // well below the delivery timeout
    void shouldFailAtTheRequestTimeoutWhenTheFormerLeaderNeverRespondsAndNotIdempotent() {
        try (GqClient patient = GqClient.connect(cluster.bootstrap());
                Producer producer = patient.producer()
                        .idempotent(false)
                        .deliveryTimeout(Duration.ofSeconds(30))
                        .build()) {
            cluster.moveLeader(TP, 3);
            producer.sendAndWait(ProducerRecord.ofText("t", "v0"));
            cluster.troubles((broker, tp) -> broker.node() == 3 ? Trouble.LOSE_ANSWER : Trouble.NONE);
            CompletableFuture<RecordMetadata> held = producer.send(ProducerRecord.ofText("t", "v1"));
            await().until(() -> cluster.endOffset(TP) == 2);
            cluster.moveLeader(TP, 2);

            GqException failure = failure(held);

            assertThat(failure.outcomeUnknown()).isTrue();
            assertThat(failure.getMessage()).containsIgnoringCase("broker 3");
            producer.sendAndWait(ProducerRecord.ofText("t", "v2"));
        }
        assertThat(log(cluster)).isEqualTo(values(0, 3));
    }

    private long metadataCalls() {
        return cluster.brokers().stream()
                .flatMap(broker -> broker.calls().stream())
                .filter("Metadata"::equals)
                .count();
    }
}
