package io.gq.broker.queues;

import io.gq.broker.host.HostedPartition;
import io.gq.broker.host.LeaderDuty;
import io.gq.broker.letters.DeadLetters;
import io.gq.broker.letters.LetterSource;
import io.gq.broker.limits.SharedLimits;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.ClusterImage.PlacedQueue;
import io.gq.controller.image.QueueImage;
import io.gq.controller.image.TopicImage;
import io.gq.core.QueueId;
import io.gq.core.queue.QueuePolicy;
import io.gq.partition.leader.queue.QueueLeader;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Keeps a {@link LedQueue} for each queue of a partition, and removes the partition's state of deleted queues. */
final class QueueDuty implements LeaderDuty {

    private static final long TICK_MS = 100;

    /** Ended jobs and dead letters also expire in a queue without work. */
    private static final long IDLE_TICK_MS = 1_000;

    private static final long DROP_PAUSE_MS = 5_000;

    private final LedQueues index;
    private final LedQueues.Environment env;
    private final HostedPartition replica;
    private final long term;
    private final Map<QueueId, LedQueue> queues = new HashMap<>();
    private ClusterImage image = ClusterImage.EMPTY;
    private @Nullable TopicImage topic;
    private long dropDueMs;
    private volatile boolean awaitsCommit;
    private volatile boolean hasQueues;

    QueueDuty(LedQueues index, LedQueues.Environment env, HostedPartition replica, long term) {
        this.index = index;
        this.env = env;
        this.replica = replica;
        this.term = term;
    }

    @Override
    public void onImage(ClusterImage changed) {
        image = changed;
        topic = image.group(replica.id()).map(ClusterImage.GroupImage::topic).orElse(null);
        Set<QueueId> deleted = new HashSet<>(queues.keySet());
        for (QueueImage queue : topic == null ? List.<QueueImage>of() : topic.queues()) {
            PlacedQueue placed = new PlacedQueue(topic, queue);
            deleted.remove(queue.id());
            queues.computeIfAbsent(queue.id(), id -> lead(placed)).configure(placed, image);
        }
        for (QueueId id : deleted) {
            close(queues.remove(id));
            dropDueMs = 0; // the partition holds back retention until the drop
        }
        hasQueues = !queues.isEmpty();
    }

    @Override
    public long run(long nowMs) {
        if (topic != null && !topic.loading() && nowMs >= dropDueMs) {
            dropDueMs = nowMs + DROP_PAUSE_MS;
            dropDeleted(topic);
        }
        boolean quiet = !queues.isEmpty() && queues.values().stream().allMatch(LedQueue::quiet);
        awaitsCommit = quiet;
        // Checked again, so that an entry is either seen here or followed by another run.
        boolean idle = quiet && queues.values().stream().allMatch(LedQueue::idle);
        for (LedQueue led : queues.values()) {
            if (led.open(image)) {
                index.opened(led);
            }
            led.tick(idle);
        }
        return queues.isEmpty() ? NEVER : LeaderDuty.nextTick(nowMs, idle ? IDLE_TICK_MS : TICK_MS);
    }

    /** A queue writes its dead letters to another topic. */
    @Override
    public boolean followsOtherTopics() {
        return hasQueues;
    }

    @Override
    public boolean wakesOnCommit() {
        return awaitsCommit;
    }

    @Override
    public void close() {
        queues.values().forEach(this::close);
    }

    private void close(LedQueue led) {
        index.remove(led);
        led.close();
    }

    private LedQueue lead(PlacedQueue placed) {
        QueueImage queue = placed.queue();
        int partition = replica.name().partition();
        QueueLeader leader =
                replica.queue(queue.id(), placed.topic().partitions().size(), queue.policy(), env.outside());
        leader.events(env.metrics().led(queue.name(), partition, index.standstillNs(replica.id())));
        LetterSource source =
                new LetterSource(queue.id(), queue.name(), placed.topic().name(), partition, queue.formerNames());
        DeadLetters letters = new DeadLetters(
                env.letters(),
                source,
                replica.view(),
                leader,
                env.letterTopics().apply(queue),
                env.discarded());
        LedQueue led = new LedQueue(
                placed, replica, term, leader, letters, new SharedLimits(env.limits(), replica, term, leader));
        led.configure(placed, image); // before a worker can find it
        index.add(led);
        return led;
    }

    /** A later run repeats a drop that fails. */
    private void dropDeleted(TopicImage current) {
        Set<QueueId> deleted = new HashSet<>(replica.queues());
        current.queues().forEach(queue -> deleted.remove(queue.id()));
        for (QueueId id : deleted) {
            QueueLeader leader = replica.queue(id, current.partitions().size(), QueuePolicy.DEFAULT, env.outside());
            var unused = leader.drop(image.version()).whenComplete((done, failure) -> leader.close());
        }
    }
}
