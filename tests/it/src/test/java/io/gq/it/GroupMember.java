package io.gq.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.client.GqClient;
import io.gq.client.consumer.ConsumedRecord;
import io.gq.client.consumer.Consumer;
import io.gq.client.consumer.RebalanceListener;
import io.gq.core.TopicPartition;
import io.gq.it.cluster.ClusterFixture;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/** A consumer with a thread of its own, which finishes each record at once. */
final class GroupMember implements AutoCloseable, RebalanceListener {

    private static final long COMMIT_INTERVAL_NS = Duration.ofMillis(100).toNanos();

    /** @param lateMs after it was written */
    record Arrival(TopicPartition partition, long atMs, long lateMs) {}

    final Set<TopicPartition> reading = ConcurrentHashMap.newKeySet();
    final List<String> news = new CopyOnWriteArrayList<>();
    final AtomicLong slowestCommitNs = new AtomicLong();
    final Queue<CompletableFuture<?>> commits = new ConcurrentLinkedQueue<>();
    final Queue<Arrival> arrivals = new ConcurrentLinkedQueue<>();
    final Map<TopicPartition, List<Long>> moves = new ConcurrentHashMap<>();
    private final List<ConsumedRecord> read;
    private final GqClient client;
    private final Thread thread;
    private final AtomicBoolean stop = new AtomicBoolean();
    private volatile Throwable failure;

    GroupMember(ClusterFixture cluster, String group, String topic, List<ConsumedRecord> read) {
        this.read = read;
        this.client = GqClient.connect(cluster.bootstrap());
        this.thread = new Thread(() -> run(group, topic), "member");
        thread.start();
    }

    private void run(String group, String topic) {
        try (Consumer consumer = client.consumer().build()) {
            consumer.subscribe(group, List.of(topic), this);
            long committed = System.nanoTime();
            while (!stop.get()) {
                List<ConsumedRecord> records = consumer.poll(Duration.ofMillis(100));
                read.addAll(records);
                long now = System.currentTimeMillis();
                long begun = System.nanoTime();
                if (begun - committed > COMMIT_INTERVAL_NS) {
                    committed = begun;
                    commits.add(consumer.commitAsync()
                            .thenRun(() -> slowestCommitNs.accumulateAndGet(System.nanoTime() - begun, Math::max)));
                }
                records.forEach(
                        record -> arrivals.add(new Arrival(record.topicPartition(), now, now - record.timestampMs())));
            }
            consumer.commit();
        } catch (RuntimeException e) {
            failure = e;
        }
    }

    @Override
    public void assigned(Set<TopicPartition> partitions) {
        reading.addAll(partitions);
        moved(partitions);
        news.add("assigned " + partitions.size());
    }

    @Override
    public void revoked(Set<TopicPartition> partitions) {
        reading.removeAll(partitions);
        moved(partitions);
        news.add("revoked " + partitions.size());
    }

    @Override
    public void lost(Set<TopicPartition> partitions) {
        reading.removeAll(partitions);
        news.add("lost " + partitions.size());
    }

    private void moved(Set<TopicPartition> partitions) {
        partitions.forEach(tp ->
                moves.computeIfAbsent(tp, t -> new CopyOnWriteArrayList<>()).add(System.currentTimeMillis()));
    }

    @Override
    public void close() throws InterruptedException {
        stop.set(true);
        thread.join();
        client.close();
        assertThat(failure).isNull();
    }
}
