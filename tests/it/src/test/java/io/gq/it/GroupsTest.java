package io.gq.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.consumer.CommittedOffset;
import io.gq.client.consumer.ConsumedRecord;
import io.gq.client.consumer.Consumer;
import io.gq.client.consumer.HandlerOrder;
import io.gq.client.consumer.OffsetReset;
import io.gq.client.consumer.RebalanceListener;
import io.gq.client.producer.Producer;
import io.gq.client.producer.ProducerRecord;
import io.gq.client.producer.RecordMetadata;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.SharedCluster;
import io.gq.it.cluster.Topics;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Consumers that share topics. */
@Tag("cluster")
@SharedCluster
class GroupsTest {

    private static final Duration LONG = Duration.ofSeconds(60);

    /** They run side by side, those of a key in their order. */
    @Test
    @Tag("smoke")
    void shouldNeverAdvanceTheCommittedOffsetForAHandlerThatFails(ClusterFixture cluster) throws Exception {
        new Topics(cluster).create("handled", 2, 1);
        Map<String, List<Integer>> handled = new ConcurrentHashMap<>();
        AtomicInteger failures = new AtomicInteger();
        try (GqClient client = GqClient.connect(cluster.bootstrap());
                Producer producer = client.producer().build();
                Consumer consumer =
                        client.consumer().concurrency(4).order(HandlerOrder.KEY).build()) {
            for (int i = 0; i < 400; i++) {
                var unused = producer.send(ProducerRecord.ofText("handled", "key-" + i % 10, Integer.toString(i)));
            }
            producer.flush();
            consumer.subscribe("handlers", List.of("handled"));
            Thread running = new Thread(
                    () -> consumer.run(record -> {
                        int number = Integer.parseInt(record.valueText());
                        if (number < 0 || (number == 123 && failures.incrementAndGet() == 1)) {
                            throw new IOException("the application's disk is full");
                        }
                        handled.computeIfAbsent(record.keyText(), key -> new CopyOnWriteArrayList<>())
                                .add(number);
                    }),
                    "handlers");
            running.start();
            await().atMost(LONG)
                    .until(() -> handled.values().stream().mapToInt(List::size).sum() == 400);
            assertThat(failures).hasValue(2);
            assertThat(handled.values())
                    .allSatisfy(numbers -> assertThat(numbers).isSorted().doesNotHaveDuplicates());

            RecordMetadata bad = producer.send(ProducerRecord.ofText("handled", "key-0", "-1"))
                    .join();
            producer.send(ProducerRecord.ofText("handled", "key-0", "400")).join();
            assertThat(consumer.drain(LONG)).isTrue();
            running.join();
            assertThat(client.groups().describe("handlers").offsets())
                    .containsEntry(bad.topicPartition(), bad.offset());
            assertThat(handled.get("key-0")).doesNotContain(400);
        }
    }

    /** Batches of one, two and three records, and a member that begins with each of these. */
    @Test
    void shouldGiveGroupsTheFirstRecordAndTheNextOneWhereverABatchEnds(ClusterFixture cluster) {
        Topics topics = new Topics(cluster);
        topics.create("edges", 1, 3);
        topics.produce("edges", 0, Topics.batch(Topics.bytes("0")));
        topics.produce("edges", 0, Topics.batch(Topics.bytes("1"), Topics.bytes("2")));
        topics.produce("edges", 0, Topics.batch(Topics.bytes("3"), Topics.bytes("4"), Topics.bytes("5")));
        List<String> values = List.of("0", "1", "2", "3", "4", "5");
        try (GqClient client = GqClient.connect(cluster.bootstrap())) {
            for (int next = 0; next < values.size(); next++) {
                List<String> left = values.subList(next, values.size());
                List<String> read = new ArrayList<>();
                try (Consumer member = client.consumer().build()) {
                    member.subscribe("edges", List.of("edges"));
                    await().atMost(LONG).until(() -> {
                        member.poll(Duration.ofMillis(100)).forEach(record -> read.add(record.valueText()));
                        return read.size() >= left.size();
                    });
                }
                assertThat(read).isEqualTo(left);
                client.groups().setOffsets("edges", Map.of(new TopicPartition("edges", 0), next + 1L));
            }
        }
    }

    @Test
    void shouldBeginAnewWhenATopicIsMadeAgain(ClusterFixture cluster) throws Exception {
        Topics topics = new Topics(cluster);
        topics.create("again", 1, 3);
        List<ConsumedRecord> read = new CopyOnWriteArrayList<>();
        TopicPartition partition = new TopicPartition("again", 0);
        try (GqClient client = GqClient.connect(cluster.bootstrap())) {
            try (GroupMember member = new GroupMember(cluster, "patient", "again", read)) {
                topics.append("again", 0, Topics.bytes("old 1"));
                topics.append("again", 0, Topics.bytes("old 2"));
                await().atMost(LONG)
                        .ignoreExceptions() // the group is not there at once
                        .until(() ->
                                client.groups().describe("patient").offsets().equals(Map.of(partition, 2L)));
                topics.delete("again");
                topics.create("again", 1, 3);
                for (String value : List.of("new 1", "new 2", "new 3")) {
                    topics.append("again", 0, Topics.bytes(value));
                }
                await().atMost(LONG).until(() -> read.size() >= 5);
                assertThat(member.news).contains("revoked 1");
            }
            assertThat(read)
                    .extracting(ConsumedRecord::valueText)
                    .containsExactly("old 1", "old 2", "new 1", "new 2", "new 3");
            assertThat(client.groups().describe("patient").offsets()).containsExactly(Map.entry(partition, 3L));
        }
    }

    @Test
    void shouldReadATopicCreatedAfterTheSubscriptionFromItsFirstRecord(ClusterFixture cluster) {
        Topics topics = new Topics(cluster);
        topics.create("matched-old", 1, 3);
        topics.append("matched-old", 0, Topics.bytes("skipped"));
        List<ConsumedRecord> read = new ArrayList<>();
        try (GqClient client = GqClient.connect(cluster.bootstrap());
                Consumer consumer = client.consumer().start(OffsetReset.LATEST).build()) {
            consumer.subscribeToPattern("matching", "matched-.*", new RebalanceListener() {});
            await().atMost(LONG).pollInSameThread().until(() -> {
                read.addAll(consumer.poll(Duration.ofMillis(100)));
                return !consumer.assignment().isEmpty();
            });

            topics.create("matched-new", 1, 3);
            topics.append("matched-new", 0, Topics.bytes("first"));

            await().atMost(LONG).pollInSameThread().until(() -> read.addAll(consumer.poll(Duration.ofMillis(100))));
        }
        assertThat(read).extracting(ConsumedRecord::valueText).containsExactly("first");
    }

    @Test
    void shouldSayWhatIsWrongWhenAGroupIsUsedWrongly(ClusterFixture cluster) throws Exception {
        new Topics(cluster).create("wrongly", 1, 1);
        try (GqClient client = GqClient.connect(cluster.bootstrap());
                GroupMember member = new GroupMember(cluster, "used", "wrongly", new CopyOnWriteArrayList<>())) {
            await().atMost(LONG).until(() -> member.reading.size() == 1);
            TopicPartition partition = new TopicPartition("wrongly", 0);

            assertCode(ErrorCode.UNKNOWN_GROUP, () -> client.groups().describe("nobody"));
            assertCode(ErrorCode.UNKNOWN_GROUP, () -> client.groups().delete("nobody"));
            assertCode(ErrorCode.GROUP_NOT_EMPTY, () -> client.groups().delete("used"));
            assertCode(ErrorCode.GROUP_NOT_EMPTY, () -> client.groups().setOffsets("used", Map.of(partition, 0L)));
            try (Consumer consumer = client.consumer().build()) {
                consumer.subscribeToPattern("used", "(", new RebalanceListener() {});
                await().atMost(LONG)
                        .untilAsserted(() ->
                                assertCode(ErrorCode.INVALID_REQUEST, () -> consumer.poll(Duration.ofMillis(100))));
            }
            assertThat(client.groups().list()).anyMatch(group -> group.group().equals("used") && group.members() == 1);
        }
    }

    @Test
    void shouldBeginWhereTheGroupOrElseTheConsumerSays(ClusterFixture cluster) throws Exception {
        Topics topics = new Topics(cluster);
        topics.create("places", 1, 3);
        topics.append("places", 0, Topics.bytes("old"));
        TopicPartition partition = new TopicPartition("places", 0);
        try (GqClient client = GqClient.connect(cluster.bootstrap())) {
            try (Consumer none = client.consumer().start(OffsetReset.FAIL).build()) {
                none.subscribe("places", List.of("places"));
                await().atMost(LONG)
                        .untilAsserted(() ->
                                assertCode(ErrorCode.OFFSET_OUT_OF_RANGE, () -> none.poll(Duration.ofMillis(100))));
            }
            try (Consumer brief = client.consumer().start(OffsetReset.LATEST).build()) {
                brief.subscribe("places", List.of("places"));
                await().atMost(LONG).until(() -> {
                    assertThat(brief.poll(Duration.ofMillis(100))).isEmpty();
                    return brief.assignment().contains(partition);
                });
            }
            topics.append("places", 0, Topics.bytes("written while nobody read"));

            try (Consumer next = client.consumer().start(OffsetReset.LATEST).build()) {
                next.subscribe("places", List.of("places"));
                List<ConsumedRecord> read = new ArrayList<>();
                await().atMost(LONG).until(() -> {
                    read.addAll(next.poll(Duration.ofMillis(100)));
                    return !read.isEmpty();
                });
                assertThat(read).extracting(ConsumedRecord::valueText).containsExactly("written while nobody read");

                next.commitAsync(Map.of(partition, new CommittedOffset(2, "of bill 7")))
                        .join();
                assertThat(next.committed()).containsExactly(Map.entry(partition, new CommittedOffset(2, "of bill 7")));
                assertCode(ErrorCode.OFFSET_OUT_OF_RANGE, () -> next.commit(Map.of(partition, 3L)));
            }
            assertCode(
                    ErrorCode.OFFSET_OUT_OF_RANGE, () -> client.groups().setOffsets("places", Map.of(partition, 9L)));
            assertThat(cluster.brokers())
                    .extracting(broker -> broker.metrics())
                    .anySatisfy(page -> assertThat(page)
                            .containsPattern("gq_group_lag_records\\{.*group=\"places\".* 0\\.0")
                            .contains("gq_group_rebalances_total"));
        }
    }

    @Test
    void shouldGiveUpPartitionsOfAnApplicationThatStandsStillOnlyIfItSaysSo(ClusterFixture cluster) throws Exception {
        Topics topics = new Topics(cluster);
        topics.create("still", 1, 3);
        topics.append("still", 0, Topics.bytes("one"));
        try (GqClient client = GqClient.connect(cluster.bootstrap());
                Consumer stuck =
                        client.consumer().progressLimit(Duration.ofSeconds(1)).build()) {
            stuck.subscribe("still", List.of("still"));
            await().atMost(LONG).until(() -> !stuck.poll(Duration.ofMillis(100)).isEmpty());

            List<ConsumedRecord> read = Collections.synchronizedList(new ArrayList<>());
            GroupMember other = new GroupMember(cluster, "still", "still", read);
            await().atMost(LONG).until(() -> !read.isEmpty());
            other.close();

            await().atMost(LONG).until(() -> {
                stuck.poll(Duration.ofMillis(100));
                return stuck.assignment().size() == 1;
            });
            assertThat(read).extracting(ConsumedRecord::valueText).containsExactly("one");
        }
    }

    private static void assertCode(ErrorCode code, Runnable call) {
        assertThatThrownBy(call::run)
                .isInstanceOfSatisfying(
                        GqException.class, e -> assertThat(e.code()).isEqualTo(code));
    }
}
