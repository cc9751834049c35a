package io.gq.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import io.gq.cli.Tool;
import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.producer.ProducerRecord;
import io.gq.client.producer.TransactionalProducer;
import io.gq.client.transaction.TransactionDescription;
import io.gq.core.CoordinatorTopic;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.it.cluster.AdminTool;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.FixtureBroker;
import io.gq.it.cluster.SharedCluster;
import io.gq.it.cluster.Topics;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Transactions through the SDK and the command line. */
@Tag("cluster")
@Timeout(180)
@SharedCluster
class TransactionalClientsTest {

    private static final Duration LONG = Duration.ofSeconds(90);
    private static final String TOPIC = "ledger";
    private static final AtomicInteger IDS = new AtomicInteger();

    private final String id = "ledger-" + IDS.incrementAndGet();
    private ClusterFixture cluster;
    private GqClient client;

    @BeforeEach
    void connect(ClusterFixture shared) {
        cluster = shared;
        new Topics(cluster).create(TOPIC, 2, 3);
        client = GqClient.connect(cluster.bootstrap());
        // An earlier test's transaction would count in the metrics until it times out, and by then this test's has too.
        client.transactions().list().stream()
                .filter(left -> left.state() == TransactionDescription.State.OPEN)
                .forEach(left -> client.transactions().abort(left.transactionalId()));
    }

    @AfterEach
    void disconnect() {
        client.close();
    }

    @Test
    @Tag("smoke")
    void shouldShowOnlyCommittedTransactionsAndAbortFailedOnes() {
        TransactionalProducer producer = client.producer().buildTransactional(id);
        assertThatThrownBy(() -> producer.send(record(0, "early"))).hasMessageContaining("call begin()");
        write(producer, "aborted");
        producer.abort();

        write(producer, "incomplete");
        var unused = producer.send(record(0, "delayed").deliverAfter(Duration.ofSeconds(1)));
        GqException failure = catchThrowableOfType(GqException.class, producer::commit);
        assertThat(failure.code()).isEqualTo(ErrorCode.TRANSACTION_ABORTED);
        assertThat(failure.getCause()).hasFieldOrPropertyWithValue("code", ErrorCode.UNSUPPORTED_IN_TRANSACTION);

        producer.begin();
        producer.commit();
        write(producer, "committed");
        producer.sendOffsets(id, Map.of(new TopicPartition(TOPIC, 0), 1L));
        producer.commit();
        assertThat(client.groups().describe(id).offsets()).containsEntry(new TopicPartition(TOPIC, 0), 1L);
        write(producer, "open");

        assertThat(read(cluster, TOPIC)).containsExactly("committed", "committed");
        assertThat(read(cluster, TOPIC, "--partition", "1", "--isolation", "read_uncommitted"))
                .containsExactly("aborted", "incomplete", "committed", "open");
        producer.close();
        assertThat(client.transactions().list(new TopicPartition(TOPIC, 0))).isEmpty();
    }

    @Test
    void shouldFenceAnEarlierProducerButNotOneWhoseTransactionTimedOut() {
        TransactionalProducer zombie = client.producer().buildTransactional(id);
        write(zombie, "zombie");
        TransactionalProducer successor = client.producer().buildTransactional(id);
        var unused = zombie.send(record(0, "late"));
        assertThat(codeOf(zombie::commit)).isEqualTo(ErrorCode.PRODUCER_FENCED);
        assertThat(codeOf(zombie::begin)).isEqualTo(ErrorCode.PRODUCER_FENCED);
        write(successor, "successor");
        successor.commit();

        TransactionalProducer slow =
                client.producer().transactionTimeout(Duration.ofMillis(100)).buildTransactional(id);
        for (int round = 0; round < 2; round++) {
            write(slow, "slow");
            await().atMost(LONG).until(() -> client.transactions().list().isEmpty());
            if (round == 1) {
                unused = slow.send(record(0, "after the timeout"));
            }
            assertThat(codeOf(slow::commit)).isEqualTo(ErrorCode.TRANSACTION_ABORTED);
        }
        assertThat(read(cluster, TOPIC)).containsExactly("successor", "successor");
    }

    @Test
    void shouldLetAnOperatorFindAndAbortATransaction() {
        TransactionalProducer producer = client.producer().buildTransactional(id);
        write(producer, "first");
        assertThat(admin("list-transactions")).containsPattern(id + " +open +\\d+s +\\S+ +ledger-\\d, ledger-\\d");
        await().atMost(LONG).untilAsserted(this::assertOneTransactionIsOpen);
        assertThat(admin("abort-transaction", id, "-o", "json")).contains("\"aborted\":true");
        assertThat(admin("abort-transaction", id, "-o", "json")).contains("\"aborted\":false");
        await().atMost(LONG)
                .untilAsserted(() -> assertThat(admin("list-transactions")).doesNotContain(id));
        assertThat(admin("list-transactions", "--all")).containsPattern(id + " +aborted");
        assertThat(codeOf(producer::commit)).isEqualTo(ErrorCode.TRANSACTION_ABORTED);

        write(producer, "second");
        String[] row = admin("list-transactions", "--topic", TOPIC, "--partition", "1")
                .lines()
                .toList()
                .get(1)
                .split(" +", -1);
        assertThat(row[0]).isEqualTo(id);
        admin("abort-transaction", "--topic", TOPIC, "--partition", "1", "--producer-id", row[1]);
        assertThat(codeOf(producer::commit)).isEqualTo(ErrorCode.TRANSACTION_ABORTED);

        write(producer, "third");
        producer.commit();
        assertThat(read(cluster, TOPIC)).containsExactly("third", "third");
        assertThat(new AdminTool(cluster).run("abort-transaction", "nobody").err())
                .contains("nobody");
    }

    private void assertOneTransactionIsOpen() {
        assertThat(coordinator(cluster, id).metric("gq_transactions_open")).hasValue(1.0);
    }

    static FixtureBroker coordinator(ClusterFixture cluster, String id) {
        Topics topics = new Topics(cluster);
        int shards = topics.info(CoordinatorTopic.NAME).getPartitionsCount();
        return topics.leader(CoordinatorTopic.NAME, CoordinatorTopic.shardOf(id, shards));
    }

    private static void write(TransactionalProducer producer, String value) {
        producer.begin();
        for (int partition = 0; partition < 2; partition++) {
            var unused = producer.send(record(partition, value));
        }
        producer.flush();
    }

    private static ProducerRecord record(int partition, String value) {
        return ProducerRecord.ofText(TOPIC, value).toPartition(partition);
    }

    private static ErrorCode codeOf(Runnable call) {
        return catchThrowableOfType(GqException.class, call::run).code();
    }

    static List<String> read(ClusterFixture cluster, String topic, String... options) {
        String[] arguments = Stream.concat(
                        Stream.of("consume", topic, "--from-beginning", "--exit-at-end", "--timeout", "60s"),
                        Stream.of(options))
                .toArray(String[]::new);
        return output(new AdminTool(cluster).gq(arguments)).lines().toList();
    }

    private String admin(String... arguments) {
        return output(new AdminTool(cluster).run(arguments));
    }

    private static String output(Tool.Run run) {
        assertThat(run.exit()).as(run.toString()).isZero();
        return run.out();
    }
}
