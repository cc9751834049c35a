package io.gq.it;

import static io.gq.it.TransactionalClientsTest.coordinator;
import static io.gq.it.TransactionalClientsTest.read;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.gq.client.GqClient;
import io.gq.client.consumer.Consumer;
import io.gq.client.producer.Producer;
import io.gq.client.producer.ProducerRecord;
import io.gq.client.producer.TransactionalProducer;
import io.gq.client.transaction.TransactionalProcessor;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.Profile;
import io.gq.it.cluster.SharedCluster;
import io.gq.it.cluster.Topics;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A consume-transform-produce loop whose coordinator is killed. */
@Tag("cluster")
@SharedCluster(Profile.PROCESSES)
class TransactionFailoverTest {

    private static final Duration LONG = Duration.ofSeconds(90);
    private static final String TOPIC = "originals";
    private static final String ID = "processors";

    private ClusterFixture cluster;
    private GqClient client;

    @BeforeEach
    void connect(ClusterFixture shared) {
        cluster = shared;
        client = cluster.connect();
    }

    @AfterEach
    void disconnect() {
        client.close();
    }

    @Test
    void shouldProcessEveryRecordOnceDespiteAFailureARebalanceAndAKilledCoordinator() {
        Topics topics = new Topics(cluster);
        topics.create(TOPIC, 2, 3);
        topics.create("copies", 2, 3);
        List<String> values = IntStream.range(0, 200).mapToObj(i -> "v" + i).toList();
        try (Producer producer = client.producer().build()) {
            for (int i = 0; i < values.size(); i++) {
                var unused = producer.send(
                        ProducerRecord.ofText(TOPIC, values.get(i)).toPartition(i % 2));
            }
        }
        AtomicBoolean failing = new AtomicBoolean(true);
        TransactionalProcessor first = processor(ID, failing);
        await().pollInSameThread()
                .atMost(LONG)
                .untilAsserted(() -> assertThatThrownBy(() -> first.process(Duration.ofSeconds(1)))
                        .hasMessage("cannot transform"));
        failing.set(false);
        AtomicInteger processed = new AtomicInteger();
        processUntil(30, processed, first);
        TransactionalProcessor second = processor(ID + "-second", failing);
        processUntil(90, processed, first, second);
        coordinator(cluster, ID).kill();
        processUntil(values.size(), processed, first, second);

        assertThat(read(cluster, "copies")).containsExactlyInAnyOrderElementsOf(values);
        assertThat(client.groups().describe(ID).offsets().values()).containsExactly(100L, 100L);
    }

    private TransactionalProcessor processor(String transactionalId, AtomicBoolean failing) {
        TransactionalProducer producer = client.producer().buildTransactional(transactionalId);
        Consumer consumer = client.consumer()
                .commitInterval(Duration.ZERO)
                .pollRecordsMax(10)
                .build();
        consumer.subscribe(ID, List.of(TOPIC));
        return new TransactionalProcessor(consumer, producer, record -> {
            if (failing.get()) {
                throw new IllegalStateException("cannot transform");
            }
            return List.of(ProducerRecord.ofText("copies", record.valueText(), record.valueText()));
        });
    }

    private static void processUntil(int goal, AtomicInteger processed, TransactionalProcessor... processors) {
        await().pollInSameThread()
                .pollInterval(Duration.ofMillis(1))
                .atMost(LONG)
                .until(() -> {
                    Stream.of(processors).forEach(each -> processed.addAndGet(each.process(Duration.ofMillis(20))));
                    return processed.get() >= goal;
                });
    }
}
