package io.gq.gateway.queues;

import static java.util.Objects.requireNonNullElse;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.NodeId;
import io.gq.core.service.LargeCharge;
import io.gq.core.service.Principal;
import io.gq.core.service.QueueService;
import io.gq.core.service.TopicDescription;
import io.gq.gateway.cluster.Async;
import io.gq.gateway.cluster.Cluster;
import io.gq.gateway.cluster.Deadline;
import io.gq.gateway.cluster.Failures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * One worker's long poll over all leaders of a queue. It first asks them one by one, so that a backlog is not leased twice.
 * It then waits on all of them, takes the first grant and releases any other. Holds no thread while it waits.
 */
final class LeaseWait {

    /** How often new leaders are added, and failed ones polled again. */
    private static final Duration REVIEW = Duration.ofSeconds(1);

    private final Cluster cluster;
    private final Leases leases;
    private final Principal principal;
    private final QueueService.Queue queue;
    private final Leases.Poll wanted;
    private final Deadline deadline;
    private final LargeCharge charge;
    private final CompletableFuture<List<Leases.Item>> result = new CompletableFuture<>();
    private final Map<NodeId, Long> calls = new ConcurrentHashMap<>();
    private volatile boolean responded;
    private volatile @Nullable Throwable outage;

    /** By leader, the stored records that its latest poll could not read. An empty response would hide them. */
    private final Map<NodeId, Throwable> unreadable = new ConcurrentHashMap<>();

    private record Leader(NodeId node, List<Integer> partitions) {}

    LeaseWait(Cluster cluster, Leases leases, Principal principal, QueueService.Queue queue, Leases.Poll wanted) {
        this.cluster = cluster;
        this.leases = leases;
        this.principal = principal;
        this.queue = queue;
        this.wanted = wanted;
        this.charge = new LargeCharge(cluster.local().budgets().fetch());
        this.deadline = cluster.deadline(Duration.ofMillis(wanted.waitMs()));
    }

    CompletableFuture<List<Leases.Item>> start(CompletableFuture<Void> abandoned) {
        Async.onDone(abandoned, (none, failure) -> {
            charge.close();
            result.complete(List.of());
        });
        Async.onDone(
                result, (items, failure) -> calls.forEach((leader, call) -> leases.endPoll(leader, principal, call)));
        Iterator<Leader> leaders = leaders().iterator();
        guard(Async.repeat(() -> leaders.hasNext() && !result.isDone()
                        ? poll(leaders.next(), 0).thenApply(empty -> true)
                        : completedFuture(false))
                .thenCompose(none -> Async.repeat(() -> {
                    review();
                    long pauseMs = Math.min(REVIEW.toMillis(), deadline.remainingMs() + 1);
                    return result.isDone()
                            ? completedFuture(false)
                            : cluster.delay(deadline.passed() ? REVIEW : Duration.ofMillis(pauseMs))
                                    .thenApply(later -> true);
                })));
        return result;
    }

    /** Starts at a random partition, so that each leader is asked first in proportion to its share. */
    private List<Leader> leaders() {
        List<TopicDescription.Partition> partitions =
                new ArrayList<>(cluster.topic(principal, queue.topic()).partitions());
        Collections.rotate(partitions, cluster.backend().random().nextInt(partitions.size()));
        partitions.stream()
                .map(TopicDescription.Partition::error)
                .filter(Objects::nonNull)
                .findFirst()
                .ifPresent(error -> outage = error);
        Map<NodeId, Leader> leaders = new LinkedHashMap<>();
        for (TopicDescription.Partition partition : partitions) {
            if (partition.leader() != null) {
                leaders.computeIfAbsent(partition.leader(), node -> new Leader(node, new ArrayList<>()))
                        .partitions()
                        .add(partition.partition());
            }
        }
        return List.copyOf(leaders.values());
    }

    private void review() {
        if (result.isDone()) {
            return;
        }
        if (!deadline.passed()) {
            for (Leader leader : leaders()) {
                guard(poll(leader, deadline.remainingMs()).thenAccept(empty -> {
                    if (empty) {
                        review();
                    }
                }));
            }
        } else if (calls.isEmpty() && responded) {
            unreadable.values().forEach(result::completeExceptionally);
            result.complete(List.of());
        } else if (calls.isEmpty()) {
            result.completeExceptionally(requireNonNullElse(outage, Cluster.noLeader(queue.topic(), 0)));
        }
    }

    /** Polls a leader unless it is being polled already. Returns whether it responded without items. */
    private CompletableFuture<Boolean> poll(Leader leader, long waitMs) {
        long call = cluster.backend().random().nextLong(1, Long.MAX_VALUE);
        if (result.isDone() || calls.putIfAbsent(leader.node(), call) != null) {
            return completedFuture(false);
        }
        return leases.poll(
                        leader.node(),
                        principal,
                        new Leases.Poll(
                                queue.name(),
                                call,
                                wanted.worker(),
                                wanted.max(),
                                waitMs,
                                wanted.tags(),
                                wanted.types()))
                .handle((items, failure) -> {
                    calls.remove(leader.node());
                    unreadable.remove(leader.node());
                    if (failure != null) {
                        if (Failures.cause(failure).code() == ErrorCode.STORAGE_ERROR) {
                            unreadable.put(leader.node(), failure);
                        }
                        // A leader that has not been upgraded must not block the others.
                        if (!Failures.isOutage(failure)) {
                            Failures.tolerate(failure, ErrorCode.UNSUPPORTED_VERSION);
                        }
                        if (Failures.cause(failure).code() == ErrorCode.OUTCOME_UNKNOWN) {
                            leases.disclaim(principal, queue, leader.partitions(), call);
                            responded = true; // for the worker, the outcome is known: it holds no lease
                        }
                        outage = failure;
                        return false;
                    }
                    responded = true;
                    if (!items.isEmpty() && !deliver(leader.node(), items)) {
                        leases.release(principal, queue, items);
                    }
                    return items.isEmpty();
                });
    }

    /** Returns whether the worker will receive the items. Another leader has admitted them to its own budget, not to this broker's. */
    private boolean deliver(NodeId leader, List<Leases.Item> items) {
        long bytes = items.stream()
                .mapToLong(item -> item.record().length())
                .filter(LargeCharge::isLarge)
                .sum();
        try {
            if (leader.equals(cluster.self())) {
                charge.add(bytes);
            } else {
                charge.admit(bytes);
            }
        } catch (BrokerException e) {
            result.completeExceptionally(e);
        }
        return result.complete(items);
    }

    private void guard(CompletableFuture<?> task) {
        Async.onDone(task, (done, failure) -> {
            if (failure != null) {
                result.completeExceptionally(failure);
            }
        });
    }
}
