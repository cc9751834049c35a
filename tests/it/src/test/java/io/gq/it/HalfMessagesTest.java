package io.gq.it;

import static io.gq.it.HalfMessageClient.GROUP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.gq.cli.Tool;
import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.half.Decision;
import io.gq.client.half.HalfMessage;
import io.gq.client.half.HalfMessageProducer;
import io.gq.client.producer.ProducerRecord;
import io.gq.core.ErrorCode;
import io.gq.core.record.Compression;
import io.gq.it.cluster.AdminTool;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.SharedCluster;
import io.gq.it.cluster.Topics;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("cluster")
@SharedCluster
class HalfMessagesTest {

    private static final Duration LONG = Duration.ofSeconds(60);

    private ClusterFixture cluster;
    private GqClient client;
    private HalfMessageClient halves;

    @BeforeEach
    void connect(ClusterFixture shared) {
        cluster = shared;
        client = GqClient.connect(cluster.bootstrap());
        halves = new HalfMessageClient(client);
    }

    @AfterEach
    void disconnect() {
        client.close();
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

        assertThat(halves.read(topic)).containsExactly("one", "two");
        assertThat(client.queues().depth(topic).ready()).isEqualTo(2);
        assertThat(halves.undecided(topic)).extracting(HalfMessageClient::value).containsExactly("open", "failed");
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
        try (HalfMessageProducer producer = halves.producer(topic, any -> {
                    throw new IOException("the database is down");
                })
                .checksMax(2)
                .build()) {
            wanted = producer.prepare(ProducerRecord.ofText(topic, "by hand")).id();
            producer.prepare(ProducerRecord.ofText(topic, "by check"));
            await().atMost(LONG).until(() -> halves.undecided(topic).stream().allMatch(HalfMessage::dead));
        }
        assertThat(admin("list-half-messages " + topic + " --dead")).contains(wanted, "dead", "by hand", "by check");
        assertThat(admin("list-half-messages " + topic + " --group other -o json"))
                .isEqualTo("[]\n");
        await().atMost(LONG)
                .untilAsserted(() -> assertThat(topics.leader(topic, 0).metrics())
                        .containsPattern("gq_half_messages_dead\\{.*topic=\"half-dead\".*} 2")
                        .contains("gq_half_messages_oldest_age_seconds{", "event=\"dead_lettered\""));
        String resolve = "resolve-half-messages " + topic + " --group " + GROUP;

        Tool.Run mistyped = new AdminTool(cluster).run((resolve + " " + wanted + " typo --rollback").split(" "));
        assertThat(mistyped.err()).contains("'typo'", "nothing was changed");
        assertThat(admin(resolve + " " + wanted + " --commit -o json")).contains("\"committed\":1");
        assertThat(admin(resolve + " --dead --recheck -o json")).contains("\"rechecked\":1");
        halves.producer(topic, any -> Decision.COMMIT).build();

        await().atMost(LONG).until(() -> halves.undecided(topic).isEmpty());
        assertThat(halves.read(topic)).containsExactly("by hand", "by check");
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
                () -> halves.producer("half-plain", any -> Decision.UNKNOWN)
                        .checksMax(0)
                        .build(),
                ErrorCode.INVALID_REQUEST);
        assertThat(halves.undecided("half-plain")).isEmpty();
    }

    private void assertRejected(String reason, ProducerRecord... records) {
        try (HalfMessageProducer producer =
                halves.producer(records[0].topic(), any -> Decision.UNKNOWN).build()) {
            assertThatThrownBy(() -> producer.send(List.of(records), message -> {
                        throw new AssertionError("the transaction ran");
                    }))
                    .isInstanceOf(GqException.class)
                    .hasMessageContaining(reason);
        }
    }

    private String admin(String command) {
        Tool.Run run = new AdminTool(cluster).run(command.split(" "));
        assertThat(run.exit()).as(run.err()).isZero();
        return run.out();
    }

    private static void assertFails(ThrowingCallable call, ErrorCode code) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        GqException.class, e -> assertThat(e.code()).isEqualTo(code));
    }
}
