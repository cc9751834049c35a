package io.gq.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.consumer.ConsumedRecord;
import io.gq.client.consumer.Consumer;
import io.gq.client.internal.Errors;
import io.gq.client.producer.Producer;
import io.gq.client.producer.ProducerRecord;
import io.gq.client.queue.NewQueue;
import io.gq.client.queue.QueueConsumer;
import io.gq.client.queue.QueueRecord;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.it.cluster.AdminTool;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.SharedCluster;
import io.gq.it.cluster.Topics;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Workers that share the records of topics. */
@Tag("cluster")
@SharedCluster
class QueuesTest {

    private static final Duration LONG = Duration.ofSeconds(60);

    /** The lease outlasts the test, so a record that was leased but never received would be missed. */
    @Test
    void shouldDeliverEachRecordOnceWhileLeadershipMoves(ClusterFixture cluster) throws Exception {
        Topics topics = new Topics(cluster);
        topics.create("moving", 2, 3);
        List<String> handled = new CopyOnWriteArrayList<>();
        try (GqClient client = GqClient.connect(cluster.bootstrap());
                Producer producer = client.producer().linger(Duration.ZERO).build()) {
            client.queues()
                    .create(NewQueue.builder("moving")
                            .lease(Duration.ofHours(1))
                            .build());
            try (QueueConsumer worker =
                    client.queueConsumer("moving").concurrency(2).build()) {
                Thread thread = new Thread(() -> worker.run(record -> handled.add(record.valueText())), "worker");
                thread.start();
                List<String> sent = new ArrayList<>();
                for (int round = 0; round < 4; round++) {
                    int partition = round % 2;
                    int next = topics.leader("moving", partition).node() % 3 + 1;
                    CompletableFuture<?> moved = CompletableFuture.runAsync(
                            () -> client.admin().transferLeader(new TopicPartition("moving", partition), next));
                    for (int i = 0; i < 30 || !moved.isDone(); i++) {
                        sent.add(round + "-" + i);
                        producer.send(ProducerRecord.ofText("moving", round + "-" + i))
                                .join();
                    }
                    moved.join();
                }

                await().atMost(LONG).until(() -> client.queues().depth("moving").acknowledged() == sent.size());
                assertThat(handled).containsExactlyInAnyOrderElementsOf(sent);
                assertThat(worker.drain(LONG)).isTrue();
                thread.join();
            }
        }
    }

    static ConsumedRecord first(GqClient client, String topic) {
        try (Consumer consumer = client.consumer().build()) {
            consumer.assignTopics(List.of(topic));
            return consumer.poll(LONG).get(0);
        }
    }

    static String header(ConsumedRecord record, String key) {
        return record.header(key).orElseThrow();
    }

    @Test
    void shouldCountALostAttemptOnceAndRefuseItsLateAcknowledgement(ClusterFixture cluster) throws Exception {
        Topics topics = new Topics(cluster);
        topics.create("slow", 1, 3);
        topics.append("slow", 0, Topics.bytes("before"));
        try (GqClient client = GqClient.connect(cluster.bootstrap())) {
            client.queues()
                    .create(new NewQueue(
                            "slow",
                            "slow",
                            true,
                            Duration.ofMinutes(1),
                            5,
                            Duration.ofMillis(1),
                            Duration.ofMillis(1),
                            ""));
            try (QueueConsumer slow = client.queueConsumer("slow").build();
                    QueueConsumer other = client.queueConsumer("slow").build()) {
                QueueRecord first = slow.poll(LONG, 1).get(0);
                slow.extend(first, Duration.ofMillis(1)).join();
                QueueRecord again = other.poll(LONG, 1).get(0);

                assertThat(again.valueText()).isEqualTo("before");
                assertThat(again.attempts()).isOne();
                assertCode(ErrorCode.LEASE_LOST, slow.acknowledge(first));
                other.acknowledge(again).join();
                assertThat(client.queues().depth("slow").acknowledged()).isOne();
            }
        }
    }

    /** More workers than partitions, handlers that fail, and no record before those of its key that came first. */
    @Test
    void shouldKeepTheOrderOfKeysWithManyWorkers(ClusterFixture cluster) throws Exception {
        AdminTool tool = new AdminTool(cluster);
        new Topics(cluster).create("accounts", 2, 3);
        assertThat(tool.run(
                                "create-queue",
                                "accounts",
                                "--topic",
                                "accounts",
                                "--order",
                                "key",
                                "--retry",
                                "10ms,20ms",
                                "--hold",
                                "7d")
                        .out())
                .contains("ordered by key", "backoff 10ms, 20ms", "holds records for 7d");
        assertThat(tool.run("add-partitions", "accounts", "--partitions", "3").err())
                .contains("queue 'accounts' keeps the order of keys");
        Map<String, List<Integer>> handled = new ConcurrentHashMap<>();
        AtomicInteger failed = new AtomicInteger();
        try (GqClient client = GqClient.connect(cluster.bootstrap());
                Producer producer = client.producer().build();
                QueueConsumer worker =
                        client.queueConsumer("accounts").concurrency(8).build()) {
            for (int i = 0; i < 400; i++) {
                var unused = producer.send(ProducerRecord.ofText("accounts", "account-" + i % 20, Integer.toString(i)));
            }
            producer.flush();
            Thread thread = new Thread(
                    () -> worker.run(record -> {
                        int number = Integer.parseInt(String.valueOf(record.valueText()));
                        if (number % 50 == 7 && record.attempts() == 0) {
                            failed.incrementAndGet();
                            throw new IOException("not today");
                        }
                        handled.computeIfAbsent(String.valueOf(record.keyText()), key -> new ArrayList<>())
                                .add(number);
                    }),
                    "worker");
            thread.start();
            await().atMost(LONG).until(() -> client.queues().depth("accounts").acknowledged() == 400);
            assertThat(worker.drain(LONG)).isTrue();
            thread.join();
        }
        assertThat(failed).hasValue(8);
        assertThat(handled)
                .hasSize(20)
                .allSatisfy((key, numbers) -> assertThat(numbers).hasSize(20).isSorted());
    }

    @Test
    void shouldGiveNobodyARecordWhoseTimeIsOver(ClusterFixture cluster) throws Exception {
        new Topics(cluster).create("offers", 1, 3);
        try (GqClient client = GqClient.connect(cluster.bootstrap());
                Producer producer = client.producer().build()) {
            client.queues().create(NewQueue.over("offers", "offers"));
            producer.send(ProducerRecord.ofText("offers", "yesterday's").timeToLive(Duration.ofMillis(1)))
                    .join();
            producer.send(ProducerRecord.ofText("offers", "today's").timeToLive(Duration.ofDays(1)))
                    .join();
            await().atMost(LONG).until(() -> client.queues().depth("offers").buried() == 1);
            try (QueueConsumer worker = client.queueConsumer("offers").build()) {
                QueueRecord record = worker.poll(LONG, 1).get(0);
                assertThat(record.valueText()).isEqualTo("today's");
                worker.acknowledge(record).join();
            }
            ConsumedRecord dead = first(client, "offers-dead");
            assertThat(dead.valueText()).isEqualTo("yesterday's");
            assertThat(header(dead, "gq-dead-cause")).contains("time to live");
            assertThat(header(dead, "gq-dead-attempts")).isEqualTo("0");
        }
    }

    @Test
    void shouldShowDeadLettersAndSendThemBack(ClusterFixture cluster) {
        AdminTool tool = new AdminTool(cluster);
        assertThat(tool.run("create-queue", "bills", "--max-attempts", "1").out())
                .contains("queue bills over topic bills", "dead letters in bills-dead");
        try (GqClient client = GqClient.connect(cluster.bootstrap());
                Producer producer = client.producer().build();
                QueueConsumer worker = client.queueConsumer("bills").build()) {
            for (int i = 1; i <= 4; i++) {
                producer.send(ProducerRecord.ofText("bills", i == 3 ? "other" : "key", "bill " + i))
                        .join();
                worker.retry(worker.poll(LONG, 1).get(0), i == 2 ? "Timeout of the bank" : "no such customer")
                        .join();
                int letters = i; // those that go together may change places
                await().atMost(LONG).until(() -> client.queues().depth("bills").buried() == letters);
            }
        }
        assertThat(tool.gq("dead", "list", "bills").out()).containsPattern("0-0 .* 1 +no such customer");
        assertThat(tool.gq("dead", "show", "bills", "0-0").out()).contains("key: key\nbill 1");
        assertThat(tool.gq("dead", "list", "bills", "--cause", "timeout").out())
                .contains("0-1")
                .doesNotContain("0-0", "0-2", "0-3");
        assertThat(tool.gq("dead", "redrive", "bills", "--cause", "timeout").err())
                .contains("redriven: 1");
        assertThat(tool.gq("dead", "redrive", "bills", "0-3").err()).contains("redriven: 1");
        assertThat(tool.gq("dead", "redrive", "bills", "--key", "other", "--dry-run")
                        .err())
                .contains("would be redriven: 1");
        assertThat(tool.gq("dead", "list", "bills").out())
                .contains("0-0", "0-2")
                .doesNotContain("0-1", "0-3");
        assertThat(tool.gq("consume", "--queue", "bills", "--max", "2").out()).isEqualTo("bill 2\nbill 4\n");
        assertThat(tool.gq("dead", "redrive", "bills").err()).contains("redriven: 2");
        assertThat(tool.gq("dead", "list", "bills").out()).doesNotContain("0-");
        assertThat(tool.gq("consume", "--queue", "bills", "--max", "2").out()).isEqualTo("bill 1\nbill 3\n");
        assertThat(tool.run("describe-queue", "bills").out()).containsPattern("0 +0 +0 +0 +0 +4 +0 s");
    }

    @Test
    void shouldSayWhatIsWrongWithAQueue(ClusterFixture cluster) throws Exception {
        new Topics(cluster).create("known", 1, 3);
        try (GqClient client = GqClient.connect(cluster.bootstrap())) {
            client.queues().create(NewQueue.over("known", "q"));

            assertCode(ErrorCode.QUEUE_EXISTS, () -> client.queues().create(NewQueue.over("known", "q")));
            assertCode(ErrorCode.UNKNOWN_TOPIC, () -> client.queues().create(NewQueue.over("unknown", "q2")));
            assertCode(ErrorCode.INVALID_REQUEST, () -> client.queues().create(NewQueue.over("known", "q/2")));
            assertCode(ErrorCode.UNKNOWN_QUEUE, () -> client.queues().depth("nobody"));
            assertCode(
                    ErrorCode.UNKNOWN_QUEUE,
                    () -> client.queueConsumer("nobody").build());
            client.queues().delete("q");
            assertCode(ErrorCode.UNKNOWN_QUEUE, () -> client.queues().delete("q"));
        }
    }

    private static void assertCode(ErrorCode code, CompletableFuture<Void> settled) {
        assertThatThrownBy(settled::join)
                .satisfies(e -> assertThat(Errors.fromCall("settle", e).code()).isEqualTo(code));
    }

    private static void assertCode(ErrorCode code, Runnable call) {
        assertThatThrownBy(call::run)
                .isInstanceOfSatisfying(
                        GqException.class, e -> assertThat(e.code()).isEqualTo(code));
    }
}
