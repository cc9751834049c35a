package io.gq.broker.queues;

import io.gq.broker.metadata.LeaderTable;
import io.gq.broker.peer.QueuePeerClient;
import io.gq.controller.image.BrokerImage;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.ClusterImage.PlacedQueue;
import io.gq.controller.image.PartitionImage;
import io.gq.core.NodeId;
import io.gq.core.time.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Waits until the brokers act on a committed change to a queue. Thread-safe. */
final class QueueSync {

    /** How long one broker may take, after which it is asked again if it still matters. */
    static final Duration CALL_TIMEOUT = Duration.ofSeconds(2);

    private static final Duration POLL = Duration.ofMillis(20);

    private final Scheduler scheduler;
    private final QueuePeerClient peers;
    private final LeaderTable leaders;
    private final Predicate<NodeId> alive;
    private final Duration timeout;

    QueueSync(
            Scheduler scheduler,
            QueuePeerClient peers,
            LeaderTable leaders,
            Predicate<NodeId> alive,
            Duration timeout) {
        this.scheduler = scheduler;
        this.peers = peers;
        this.leaders = leaders;
        this.alive = alive;
        this.timeout = timeout;
    }

    /** The brokers that have applied the image, and the partitions that have opened the queue. */
    private record Progress(Set<NodeId> brokers, Set<Integer> partitions) {}

    /** Completes with true once every partition has opened the queue, or with false after the timeout. */
    CompletableFuture<Boolean> opened(ClusterImage image, PlacedQueue placed) {
        return until(
                image, placed, (progress, partition) -> progress.partitions().contains(partition.partition()));
    }

    /** Completes with true once every reachable leader has applied the image, or with false after the timeout. */
    CompletableFuture<Boolean> applied(ClusterImage image, PlacedQueue placed) {
        return until(
                image,
                placed,
                (progress, partition) -> leaders.leaderOf(partition.group())
                        .map(LeaderTable.Leader::node)
                        .filter(alive)
                        .map(progress.brokers()::contains)
                        .orElse(true));
    }

    private CompletableFuture<Boolean> until(
            ClusterImage image, PlacedQueue placed, BiPredicate<Progress, PartitionImage> ready) {
        Progress progress = new Progress(ConcurrentHashMap.newKeySet(), ConcurrentHashMap.newKeySet());
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        Scheduler.Cancellable timer = scheduler.after(timeout, () -> result.complete(false));
        poll(
                () -> askAll(image, placed.queue().name(), progress),
                () -> placed.topic().partitions().stream().allMatch(partition -> ready.test(progress, partition)),
                result);
        return result.whenComplete((done, failure) -> timer.cancel());
    }

    private void poll(
            Supplier<CompletableFuture<Void>> round, BooleanSupplier ready, CompletableFuture<Boolean> result) {
        CompletableFuture<?> unused = round.get().whenComplete((done, failure) -> {
            if (ready.getAsBoolean()) {
                result.complete(true);
            } else if (!result.isDone()) {
                scheduler.after(POLL, () -> poll(round, ready, result));
            }
        });
    }

    /** Includes brokers that lead nothing, because they may be elected, or receive the client's next request. */
    private CompletableFuture<Void> askAll(ClusterImage image, String queue, Progress progress) {
        List<CompletableFuture<Void>> calls = new ArrayList<>();
        for (BrokerImage broker : image.brokers()) {
            if (alive.test(broker.node())) {
                calls.add(peers.syncQueue(broker.node(), queue, image.version(), CALL_TIMEOUT)
                        .thenAccept(opened -> {
                            progress.brokers().add(broker.node());
                            progress.partitions().addAll(opened);
                        }));
            }
        }
        return CompletableFuture.allOf(calls.toArray(CompletableFuture[]::new));
    }
}
