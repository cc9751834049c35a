package io.gq.it.access;

import static io.gq.it.access.Vault.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gq.client.GqClient;
import io.gq.client.admin.NewTopic;
import io.gq.client.consumer.Consumer;
import io.gq.client.consumer.OffsetReset;
import io.gq.client.consumer.RebalanceListener;
import io.gq.client.producer.Producer;
import io.gq.client.producer.ProducerRecord;
import io.gq.client.producer.RecordMetadata;
import io.gq.client.queue.NewQueue;
import io.gq.client.queue.QueueConsumer;
import io.gq.core.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/** A producer, a group member and a queue's worker on one client, and what they have seen. */
final class ExpiryWorkload implements AutoCloseable {

    private final String topic;
    private final Producer producer;
    private final Consumer member;
    private final QueueConsumer worker;
    private final List<CompletableFuture<RecordMetadata>> sent = new ArrayList<>();
    private final List<String> consumed = new CopyOnWriteArrayList<>();
    private final List<String> worked = new CopyOnWriteArrayList<>();
    private final AtomicInteger assignments = new AtomicInteger();
    private final List<CompletableFuture<Void>> runs;

    ExpiryWorkload(GqClient client, String topic) {
        this.topic = topic;
        client.admin().within(PATIENCE).createTopic(NewTopic.of(topic, 4, 1));
        client.queues()
                .within(PATIENCE)
                .create(NewQueue.builder(topic + "-work")
                        .topic(topic)
                        .lease(Duration.ofMinutes(2))
                        .build());
        producer = client.producer().deliveryTimeout(Duration.ofMinutes(2)).build();
        member = client.consumer()
                .start(OffsetReset.EARLIEST)
                .session(Duration.ofMinutes(2))
                .build();
        worker = client.queueConsumer(topic + "-work").build();
        member.subscribe(topic, List.of(topic), new RebalanceListener() {
            @Override
            public void assigned(Set<TopicPartition> partitions) {
                assignments.incrementAndGet();
            }
        });
        runs = List.of(
                inThread(() -> member.run(record -> consumed.add(record.valueText()))),
                inThread(() -> worker.run(
                        record -> worked.add(record.valueText() + " after " + record.attempts() + " attempts"))));
        await().atMost(PATIENCE).until(() -> assignments.get() > 0);
    }

    void produceUntil(BooleanSupplier done) {
        await().atMost(PATIENCE.multipliedBy(2))
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(10))
                .until(() -> {
                    sent.add(producer.send(ProducerRecord.ofText(topic, Integer.toString(sent.size()))));
                    return done.getAsBoolean();
                });
    }

    /** Waits until the group and the queue have received everything, and checks that they did so once. */
    void assertEachRecordOnce() {
        sent.forEach(CompletableFuture::join);
        await().atMost(PATIENCE)
                .until(() -> runs.stream().anyMatch(CompletableFuture::isDone)
                        || Math.min(consumed.size(), worked.size()) >= sent.size());
        assertThat(runs).noneMatch(CompletableFuture::isDone);
        List<String> values =
                IntStream.range(0, sent.size()).mapToObj(Integer::toString).toList();
        assertThat(consumed).containsExactlyInAnyOrderElementsOf(values);
        assertThat(worked)
                .containsExactlyInAnyOrderElementsOf(values.stream()
                        .map(value -> value + " after 0 attempts")
                        .toList());
    }

    int assignments() {
        return assignments.get();
    }

    private static CompletableFuture<Void> inThread(Runnable task) {
        return CompletableFuture.runAsync(task, run -> new Thread(run).start());
    }

    @Override
    public void close() {
        producer.close();
        member.close();
        worker.close();
    }
}
