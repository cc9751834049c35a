package io.gq.broker.amqp;

import io.gq.broker.metadata.ImageHolder;
import io.gq.broker.metadata.LeaderTable;
import io.gq.broker.queues.UncheckedQueues;
import io.gq.controller.image.AmqpImage;
import io.gq.controller.image.ClusterImage.PlacedQueue;
import io.gq.core.NodeId;
import io.gq.core.service.Principal;
import io.gq.core.service.ProduceService;
import io.gq.core.service.ProducerIdService;
import io.gq.core.service.TopicService;
import io.gq.core.time.Scheduler;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * What this package needs from its broker. Its services check no permissions.
 *
 * @param heardLately whether another broker seems to be running
 * @param rounds runs short steps on the calling event loop's thread
 * @param workers runs what may take longer
 */
record AmqpContext(
        NodeId self,
        ImageHolder images,
        LeaderTable leaders,
        Predicate<NodeId> heardLately,
        BooleanSupplier stopping,
        UncheckedQueues queues,
        TopicService topics,
        ProduceService produce,
        ProducerIdService producerIds,
        Scheduler scheduler,
        Executor rounds,
        Executor workers,
        InstantSource clock,
        LongSupplier nanoTime,
        RandomGenerator random,
        int batchBytesMax) {

    /** As whom the broker calls its own services. */
    static final Principal BROKER = new Principal(Principal.BROKER, "amqp");

    long nowNs() {
        return nanoTime.getAsLong();
    }

    /** Returns a positive number that nobody can guess. */
    long newId() {
        return random.nextLong(1, Long.MAX_VALUE);
    }

    AmqpImage topology() {
        return images.image().amqp();
    }

    /** Finds a queue by its name in gq. */
    Optional<QueueRef> queue(String name) {
        PlacedQueue placed = queues.byName().get(name);
        return placed != null
                ? Optional.of(new QueueRef.Replicated(placed))
                : topology().queue(name).map(QueueRef.InMemory::new);
    }

    boolean exists(QueueRef queue) {
        return queue instanceof QueueRef.Replies replies
                ? images.image().isAlive(replies.node())
                : queue(queue.name()).filter(found -> found.id() == queue.id()).isPresent();
    }

    /** Returns the broker that has the queue's messages, unless it has no leader. */
    Optional<NodeId> hostOf(QueueRef queue) {
        if (queue instanceof QueueRef.Replicated replicated) {
            return leaders.leaderOf(
                            replicated.placed().topic().partitions().get(0).group())
                    .map(LeaderTable.Leader::node);
        }
        return Optional.of(
                queue instanceof QueueRef.InMemory memory
                        ? new NodeId(memory.stored().getNodeId())
                        : ((QueueRef.Replies) queue).node());
    }
}
