package io.gq.it;

import static io.gq.it.QueuesTest.first;
import static io.gq.it.QueuesTest.header;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gq.client.GqClient;
import io.gq.client.consumer.ConsumedRecord;
import io.gq.client.producer.Producer;
import io.gq.client.producer.ProducerRecord;
import io.gq.client.queue.NewQueue;
import io.gq.client.queue.QueueConsumer;
import io.gq.client.queue.QueueDepth;
import io.gq.client.queue.QueueRecord;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.FixtureBroker;
import io.gq.it.cluster.Profile;
import io.gq.it.cluster.SharedCluster;
import io.gq.it.cluster.Topics;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Workers that share the records of a topic while a leader is killed. */
@Tag("cluster")
@SharedCluster(Profile.PROCESSES)
class QueueFailoverTest {

    private static final Duration LONG = Duration.ofSeconds(60);
    private static final int RECORDS = 2_000;

    @Test
    @Tag("smoke")
    void shouldHandleEachRecordThoughHandlersFailAndALeaderDies(ClusterFixture cluster) throws Exception {
        Topics topics = new Topics(cluster);
        topics.create("tasks", 4, 3);
        Map<String, AtomicInteger> handled = new ConcurrentHashMap<>();
        try (GqClient client = GqClient.connect(cluster.bootstrap());
                Producer producer = client.producer().build()) {
            client.queues()
                    .create(new NewQueue(
                            "tasks",
                            "tasks",
                            false,
                            Duration.ofSeconds(10),
                            4,
                            Duration.ofMillis(50),
                            Duration.ofMillis(200),
                            ""));
            List<QueueConsumer> workers = new ArrayList<>();
            List<Thread> threads = new ArrayList<>();
            for (int i = 0; i < 3; i++) {
                QueueConsumer worker =
                        client.queueConsumer("tasks").worker("worker-" + i).build();
                Thread thread = new Thread(() -> worker.run(record -> handle(record, handled)), "worker");
                thread.start();
                workers.add(worker);
                threads.add(thread);
            }
            for (int i = 0; i < RECORDS; i++) {
                var unused = producer.send(ProducerRecord.ofText("tasks", "task-" + i));
                if (i == RECORDS / 2) {
                    FixtureBroker leader = topics.leader("tasks", 0);
                    leader.kill();
                    leader.start();
                }
            }
            producer.flush();

            await().atMost(LONG).until(() -> {
                QueueDepth depth = client.queues().depth("tasks");
                return depth.acknowledged() + depth.buried() == RECORDS;
            });
            for (QueueConsumer worker : workers) {
                assertThat(worker.drain(LONG)).isTrue();
            }
            for (Thread thread : threads) {
                thread.join();
            }
            workers.forEach(QueueConsumer::close);
            QueueDepth depth = client.queues().depth("tasks");
            assertThat(depth.buried()).isOne();
            assertThat(depth.ready() + depth.leased() + depth.waiting() + depth.dead())
                    .isZero();
            assertThat(handled).hasSize(RECORDS);
            assertThat(handled.get("task-13"))
                    .as("attempts of the one that always fails")
                    .hasValue(4);
            assertThat(handled.get("task-7"))
                    .as("attempts of one that fails once")
                    .hasValueGreaterThanOrEqualTo(2);

            ConsumedRecord dead = first(client, "tasks-dead");
            assertThat(dead.valueText()).isEqualTo("task-13");
            assertThat(header(dead, "gq-dead-cause")).contains("no such customer");
            assertThat(header(dead, "gq-dead-history").lines()).hasSize(4).allMatch(line -> line.contains("worker-"));
        }
    }

    private static void handle(QueueRecord record, Map<String, AtomicInteger> handled) throws IOException {
        int times = handled.computeIfAbsent(String.valueOf(record.valueText()), value -> new AtomicInteger())
                .incrementAndGet();
        if ("task-13".equals(record.valueText())) {
            throw new IOException("no such customer");
        }
        if ("task-7".equals(record.valueText()) && times == 1) {
            throw new IOException("not today");
        }
    }
}
