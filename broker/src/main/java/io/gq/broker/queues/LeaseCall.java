package io.gq.broker.queues;

import io.gq.broker.wire.ErrorMapping;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.queue.LeaseRequest;
import io.gq.core.queue.Leased;
import io.gq.core.queue.Settlement;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatches;
import io.gq.core.service.QueueService.Lease;
import io.gq.core.time.Scheduler;
import io.gq.partition.leader.queue.Credit;
import io.gq.partition.leader.queue.QueueLeader;
import io.gq.partition.tier.RemoteReadException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A worker's long poll: tries the local partitions in turn, and again whenever one may have records. Thread-safe. */
final class LeaseCall {

    /** How long the call outlasts its wait for a lease that is being committed, which would otherwise have to be released again. */
    static final Duration GRACE = Duration.ofSeconds(1);

    private final LeaseRequest request;
    private final Supplier<List<Candidate>> partitions;
    private final int turn;
    private final QueueMetrics metrics;
    private final CompletableFuture<Lease> response = new CompletableFuture<>();

    /** Wake-ups since the call was last idle; positive while a round is running. */
    private final AtomicInteger wakeUps = new AtomicInteger();

    /** The partitions whose latest attempt failed at stored records, such as those of a missing object. */
    private final Map<QueueLeader, BrokerException> unreadable = Collections.synchronizedMap(new LinkedHashMap<>());

    private volatile boolean expired;
    private volatile @Nullable QueueLeader lastTried;

    /** A partition that serves the queue, and the duration of its leases. */
    record Candidate(QueueLeader leader, Duration lease) {}

    private record Ranked(Candidate partition, int priority) {}

    /** @param turn differs from call to call, so that partitions of equal priority take turns */
    LeaseCall(LeaseRequest request, Supplier<List<Candidate>> partitions, int turn, QueueMetrics metrics) {
        this.request = request;
        this.partitions = partitions;
        this.turn = turn;
        this.metrics = metrics;
    }

    CompletableFuture<Lease> start(Scheduler scheduler, Duration waitMax) {
        List<Runnable> subscriptions = partitions.get().stream()
                .map(partition -> partition.leader().onAvailable(this::wake, new IdleCredit(partition)))
                .toList();
        onDone(() -> {
            subscriptions.forEach(Runnable::run);
            if (wakeUps.get() > 0) { // pass on the wake-ups that this call did not use
                partitions.get().forEach(partition -> partition.leader().wake());
            }
        });
        wake();
        onDone(scheduler.after(waitMax, () -> expire(scheduler))::cancel);
        return response;
    }

    /** Returns the partition that granted the lease, once the response holds records. */
    QueueLeader grantor() {
        return Objects.requireNonNull(lastTried);
    }

    /** Ends the wait. */
    void expire(Scheduler scheduler) {
        expired = true;
        if (wakeUps.get() == 0) {
            endEmpty();
        } else {
            onDone(scheduler.after(GRACE, this::endInDoubt)::cancel);
        }
    }

    void onDone(Runnable action) {
        CompletableFuture<?> unused = response.whenComplete((lease, failure) -> action.run());
    }

    private void wake() {
        if (!response.isDone() && wakeUps.getAndIncrement() == 0) {
            round();
        }
    }

    private void round() {
        int seen = wakeUps.get();
        List<Candidate> all = partitions.get();
        if (all.isEmpty()) {
            response.completeExceptionally(noPartition());
            return;
        }
        tryNext(ranked(all, turn).iterator(), seen);
    }

    static BrokerException noPartition() {
        return new BrokerException(ErrorCode.LEADER_NOT_AVAILABLE, "This broker leads no partition of the queue.");
    }

    /** Returns the partitions that have records now, by priority and otherwise in turn. */
    static List<Candidate> ranked(List<Candidate> partitions, int turn) {
        List<Candidate> all = new ArrayList<>(partitions);
        Collections.rotate(all, turn);
        // Each priority is read once, because it may change during the sort.
        return all.stream()
                .filter(partition -> partition.leader().available())
                .map(partition ->
                        new Ranked(partition, Math.max(0, partition.leader().topPriority())))
                .sorted(Comparator.comparingInt(Ranked::priority).reversed())
                .map(Ranked::partition)
                .toList();
    }

    private void tryNext(Iterator<Candidate> remaining, int seen) {
        if (response.isDone()) {
            return;
        }
        if (!remaining.hasNext()) {
            boolean idle = wakeUps.compareAndSet(seen, 0);
            if (expired) {
                endEmpty();
            } else if (!idle) {
                round();
            }
            return;
        }
        Candidate partition = remaining.next();
        lastTried = partition.leader();
        CompletableFuture<?> unused = partition.leader().lease(request).whenComplete((leased, failure) -> {
            BrokerException cause = failure == null ? null : ErrorMapping.toBrokerException(failure);
            if (cause != null && cause.code() == ErrorCode.STORAGE_ERROR) {
                unreadable.put(partition.leader(), cause);
            } else if (cause instanceof RemoteReadException) {
                // Callers take NOT_READY for a failover, which ends by itself. A lost store does not.
                unreadable.put(
                        partition.leader(),
                        new BrokerException(ErrorCode.STORAGE_ERROR, String.valueOf(cause.getMessage()), cause));
            } else {
                unreadable.remove(partition.leader());
            }
            if (cause != null && cause.code() == ErrorCode.OUTCOME_UNKNOWN) {
                endInDoubt();
            } else if (leased == null || leased.isEmpty()) { // another worker was faster, or the leader changed
                tryNext(remaining, seen);
            } else {
                respond(partition, leased);
            }
        });
    }

    /** An empty response would look like an empty queue. */
    private void endEmpty() {
        forEachUnreadable((partition, cause) -> response.completeExceptionally(cause));
        response.complete(Lease.EMPTY);
    }

    void forEachUnreadable(BiConsumer<QueueLeader, BrokerException> action) {
        Map<QueueLeader, BrokerException> copy = new LinkedHashMap<>();
        unreadable.forEach(copy::put);
        copy.forEach(action);
    }

    /** A lease may yet commit, even under the next leader. A caller that has numbered its request can have it released there. */
    private void endInDoubt() {
        if (request.call() == 0) {
            response.complete(Lease.EMPTY);
        } else {
            response.completeExceptionally(new BrokerException(
                    ErrorCode.OUTCOME_UNKNOWN, "A lease may or may not have been committed; send a new request."));
        }
    }

    private void respond(Candidate partition, List<Leased> leased) {
        if (response.complete(new Lease(leased, partition.lease()))) {
            count(leased, metrics);
        } else {
            release(partition.leader(), leased);
        }
    }

    /** Lets a partition lease records as it appends them while no round is running. The reservation counts as a round. */
    private final class IdleCredit implements Credit {
        private final Candidate partition;
        private volatile boolean drafted;

        IdleCredit(Candidate partition) {
            this.partition = partition;
        }

        @Override
        public @Nullable LeaseRequest reserve() {
            if (expired || response.isDone() || !wakeUps.compareAndSet(0, 1)) {
                return null;
            }
            lastTried = partition.leader();
            return request;
        }

        @Override
        public void drafted(long records) {
            drafted = records > 0;
        }

        @Override
        public void completed(List<Leased> leased, @Nullable Throwable failure) {
            if (failure != null && drafted) {
                endInDoubt();
            } else if (leased.isEmpty()) {
                tryNext(Collections.emptyIterator(), 1);
            } else {
                respond(new Candidate(partition.leader(), partition.leader().leaseDuration()), leased);
            }
        }
    }

    static void count(List<Leased> delivered, QueueMetrics metrics) {
        for (Leased leased : delivered) {
            long records = leased.to() - leased.from();
            metrics.delivered(records, leased.attempts() == 0 ? 0 : records, bytes(leased));
        }
    }

    /** Several workers can receive the same batch, each for some of its records. */
    private static long bytes(Leased leased) {
        long bytes = 0;
        for (RecordBatch batch : RecordBatches.in(leased.batches())) {
            long records = Math.min(leased.to(), batch.nextOffset()) - Math.max(leased.from(), batch.baseOffset());
            bytes += batch.sizeInBytes() * Math.max(0, records) / (batch.lastOffsetDelta() + 1L);
        }
        return bytes;
    }

    /** If the release fails, the records are redelivered when their lease expires. */
    static void release(QueueLeader leader, List<Leased> leased) {
        CompletableFuture<?> unused = leader.settle(leased.stream()
                .map(one -> new Settlement(
                        Settlement.Kind.RELEASE, one.partition(), one.from(), one.to(), one.token(), Duration.ZERO, ""))
                .toList());
    }
}
