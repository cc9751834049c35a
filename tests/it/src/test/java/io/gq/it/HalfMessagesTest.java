package io.gq.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.gq.cli.Tool;
import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.consumer.Consumer;
import io.gq.client.consumer.OffsetReset;
import io.gq.client.half.Decision;
import io.gq.client.half.HalfMessage;
import io.gq.client.half.HalfMessageProducer;
import io.gq.client.half.TransactionChecker;
import io.gq.client.producer.ProducerRecord;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.Compression;
import io.gq.core.service.ReadLevel;
import io.gq.it.cluster.AdminTool;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.FixtureBroker;
import io.gq.it.cluster.Profile;
import io.gq.it.cluster.SharedCluster;
import io.gq.it.cluster.Topics;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("cluster")
@SharedCluster(Profile.PROCESSES)
class HalfMessagesTest {

    private static final Duration LONG = Duration.ofSeconds(60);
    private static final Duration SHORT = Duration.ofMillis(100);
    private static final String GROUP = "shop";

    private ClusterFixture cluster;
    private GqClient client;

    @BeforeEach
    void connect(ClusterFixture shared) {
        cluster = shared;
        client = GqClient.connect(cluster.bootstrap());
    }

    @AfterEach
    void disconnect() {
        client.close();
    }

    @Test
    void shouldAskAnotherProducerOfTheGroupAfterALeaderDied() throws Exception {
        String topic = "half-failover";
        Topics topics = new Topics(cluster);
        topics.create(topic, 3, 3);
        try (HalfMessageProducer gone = producer(topic, any -> Decision.UNKNOWN)
                .checksMax(10_000)
                .checkInterval(Duration.ofSeconds(1))
                .build()) {
            IntStream.range(0, 60).forEach(i -> gone.prepare(ProducerRecord.ofText(topic, "k" + i, "" + i)));
        }
        client.halfMessages().producer(topic, "other", any -> Decision.COMMIT).build();
        assertThat(read(topic)).isEmpty();
        FixtureBroker leader = topics.leader(topic, 0);
        leader.kill();

        producer(topic, message -> Integer.parseInt(value(message)) % 2 == 0 ? Decision.COMMIT : Decision.ROLLBACK)
                .build();
        leader.start();

        await().atMost(LONG).until(() -> undecided(topic).isEmpty());
        assertThat(read(topic))
                .containsExactlyInAnyOrderElementsOf(
                        IntStream.range(0, 30).mapToObj(i -> "" + 2 * i).toList());
        cluster.awaitReady();
    }

    @Test
    void shouldKeepTheFirstDecisionAndFeedQueuesOnlyCommittedRecords() {
        String topic = "half-decided";
        admin("create-queue " + topic + " --partitions 1");
        HalfMessageProducer producer = client.halfMessages()
                .producer(topic, GROUP, any -> Decision.UNKNOWN)
                .compression(Compression.ZSTD)
                .build();
        HalfMessage open = producer.prepare(ProducerRecord.ofText(topic, "open"));
        HalfMessage dropped = producer.prepare(ProducerRecord.ofText(topic, "dropped"));
        producer.rollback(dropped);
        producer.send(
                List.of(ProducerRecord.ofText(topic, "k", "one"), ProducerRecord.ofText(topic, "two")),
                message -> Decision.COMMIT);
        assertThatThrownBy(() -> producer.send(ProducerRecord.ofText(topic, "failed"), message -> {
                    throw new IOException("connection lost");
                }))
                .isInstanceOf(IOException.class);

        assertThat(read(topic)).containsExactly("one", "two");
        assertThat(client.queues().depth(topic).ready()).isEqualTo(2);
        assertThat(undecided(topic)).extracting(HalfMessagesTest::value).containsExactly("open", "failed");
        assertThat(producer.commit(open)).isEqualTo(producer.commit(open));
        assertFails(() -> producer.rollback(open), ErrorCode.HALF_MESSAGE_DECIDED);
        assertFails(() -> producer.commit(dropped), ErrorCode.HALF_MESSAGE_DECIDED);
        assertFails(
                () -> producer.commit(new HalfMessage(
                        open.topicPartition(), GROUP, "none", List.of(), Instant.EPOCH, 0, Optional.empty())),
                ErrorCode.UNKNOWN_HALF_MESSAGE);
        assertThat(new AdminTool(cluster)
                        .gq("consume", "--queue", topic, "--max", "3")
                        .out()
                        .lines())
                .containsExactly("one", "two", "open");
    }

    @Test
    void shouldLetAnOperatorListAndResolveDeadLetters() {
        String topic = "half-dead";
        Topics topics = new Topics(cluster);
        topics.create(topic, 1, 3);
        String wanted;
        try (HalfMessageProducer producer = producer(topic, any -> {
                    throw new IOException("the database is down");
                })
                .checksMax(2)
                .build()) {
            wanted = producer.prepare(ProducerRecord.ofText(topic, "by hand")).id();
            producer.prepare(ProducerRecord.ofText(topic, "by check"));
            await().atMost(LONG).until(() -> undecided(topic).stream().allMatch(HalfMessage::dead));
        }
        assertThat(admin("list-half-messages " + topic + " --dead")).contains(wanted, "dead", "by hand", "by check");
        assertThat(admin("list-half-messages " + topic + " --group other -o json"))
                .isEqualTo("[]\n");
        await().atMost(LONG)
                .untilAsserted(() -> assertThat(topics.leader(topic, 0)
                                .get("/metrics")
                                .orElseThrow()
                                .body())
                        .containsPattern("gq_half_messages_dead\\{.*topic=\"half-dead\".*} 2")
                        .contains("gq_half_messages_oldest_age_seconds{", "event=\"dead_lettered\""));
        String resolve = "resolve-half-messages " + topic + " --group " + GROUP;

        Tool.Run mistyped = new AdminTool(cluster).run((resolve + " " + wanted + " typo --rollback").split(" "));
        assertThat(mistyped.err()).contains("'typo'", "nothing was changed");
        assertThat(admin(resolve + " " + wanted + " --commit -o json")).contains("\"committed\":1");
        assertThat(admin(resolve + " --dead --recheck -o json")).contains("\"rechecked\":1");
        producer(topic, any -> Decision.COMMIT).build();

        await().atMost(LONG).until(() -> undecided(topic).isEmpty());
        assertThat(read(topic)).containsExactly("by hand", "by check");
    }

    @Test
    void shouldRejectUnsupportedCombinationsBeforeTheTransactionRuns() {
        admin("create-topic half-plain --partitions 2");
        admin("create-topic half-dedup --partitions 1 --config deduplication_enabled=true");
        admin("create-topic half-unsynced --partitions 1 --config durability=replicated");
        admin("create-topic half-compacted --partitions 1 --config cleanup_policy=compact");
        ProducerRecord plain = ProducerRecord.ofText("half-plain", "v");

        assertRejected("deduplication", ProducerRecord.ofText("half-dedup", "v"));
        assertRejected("durability=replicated", ProducerRecord.ofText("half-unsynced", "v"));
        assertRejected("has no key", ProducerRecord.ofText("half-compacted", "v"));
        assertRejected("cannot be delayed", plain.deliverAfter(LONG));
        assertRejected("partitions [0, 1]", plain.toPartition(0), plain.toPartition(1));
        assertRejected("the producer's topic", plain, ProducerRecord.ofText("half-dedup", "v"));
        assertRejected("bytes (expected: <= ", ProducerRecord.of("half-plain", new byte[10 << 20]));
        assertRejected("does not exist", ProducerRecord.ofText("half-missing", "v"));
        assertFails(
                () -> producer("half-plain", any -> Decision.UNKNOWN)
                        .checksMax(0)
                        .build(),
                ErrorCode.INVALID_REQUEST);
        assertThat(undecided("half-plain")).isEmpty();
    }

    private void assertRejected(String reason, ProducerRecord... records) {
        try (HalfMessageProducer producer =
                producer(records[0].topic(), any -> Decision.UNKNOWN).build()) {
            assertThatThrownBy(() -> producer.send(List.of(records), message -> {
                        throw new AssertionError("the transaction ran");
                    }))
                    .isInstanceOf(GqException.class)
                    .hasMessageContaining(reason);
        }
    }

    private HalfMessageProducer.Builder producer(String topic, TransactionChecker checker) {
        return client.halfMessages()
                .producer(topic, GROUP, checker)
                .checkAfter(SHORT)
                .checkInterval(SHORT);
    }

    private List<HalfMessage> undecided(String topic) {
        List<HalfMessage> messages = new ArrayList<>();
        client.halfMessages().forEach(topic, "", false, messages::add);
        return messages;
    }

    private List<String> read(String topic) {
        List<String> values = new ArrayList<>();
        try (Consumer consumer = client.consumer().start(OffsetReset.EARLIEST).build()) {
            consumer.assignTopics(List.of(topic));
            Map<TopicPartition, Long> ends = consumer.endOffsets(consumer.assignment(), ReadLevel.LINEARIZABLE);
            await().pollInSameThread().atMost(LONG).until(() -> {
                consumer.poll(SHORT).forEach(record -> values.add(record.valueText()));
                return ends.entrySet().stream().allMatch(end -> consumer.position(end.getKey()) >= end.getValue());
            });
        }
        return values;
    }

    private String admin(String command) {
        Tool.Run run = new AdminTool(cluster).run(command.split(" "));
        assertThat(run.exit()).as(run.err()).isZero();
        return run.out();
    }

    private static String value(HalfMessage message) {
        return BrokerHeaders.text(message.records().get(0).value());
    }

    private static void assertFails(ThrowingCallable call, ErrorCode code) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        GqException.class, e -> assertThat(e.code()).isEqualTo(code));
    }
}
