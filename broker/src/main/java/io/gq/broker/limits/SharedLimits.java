package io.gq.broker.limits;

import io.gq.broker.host.HostedPartition;
import io.gq.broker.metadata.ImageHolder;
import io.gq.broker.metadata.LeaderTable;
import io.gq.broker.peer.QueuePeerClient;
import io.gq.controller.image.ClusterImage.PlacedQueue;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.QueueLimits;
import io.gq.partition.leader.queue.QueueLeader;
import io.gq.proto.v1.AcquirePermitsRequest;
import io.gq.proto.v1.AcquirePermitsResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Connects a partition's leader to its queue's allocator, and runs the allocator in partition 0. Lives for one term. */
public final class SharedLimits {

    /** Longer than the allocator's long poll. */
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    /** @param reads may wait for a partition's tables */
    public record Environment(
            ImageHolder images, LeaderTable leaders, QueuePeerClient peers, LongSupplier nanoTime, Executor reads) {}

    private final Environment env;
    private final HostedPartition replica;
    private final long term;
    private final QueueLeader leader;
    private QueueLimits limits = QueueLimits.NONE;
    private @Nullable PermitAccount account;
    private volatile @Nullable PermitAllocator allocator;
    private volatile boolean closed;

    public SharedLimits(Environment env, HostedPartition replica, long term, QueueLeader leader) {
        this.env = env;
        this.replica = replica;
        this.term = term;
        this.leader = leader;
    }

    /** Applies the queue's current limits. A single partition enforces them by itself. Calls must not overlap. */
    public void configure(PlacedQueue placed) {
        QueueLimits current = placed.queue().policy().limits();
        int partitions = placed.topic().partitions().size();
        if ((current.running() > 0 || current.rate().limits())
                && partitions > 1
                && env.images().has(Feature.STORED_TABLES)) {
            share(placed, current, partitions);
        } else if (account != null) {
            account = null;
            leader.resetThrottle();
            allocator().ifPresent(PermitAllocator::close);
            allocator = null;
        }
        limits = current;
    }

    private void share(PlacedQueue placed, QueueLimits current, int partitions) {
        int partition = replica.name().partition();
        if (partition == 0) {
            PermitAllocator own =
                    allocator().orElseGet(() -> new PermitAllocator(term, env.nanoTime(), this::confirmLeadership));
            own.configure(current, partitions);
            allocator = own;
        }
        if (account == null) {
            account = new PermitAccount(
                    partition,
                    term,
                    new PermitAccount.Environment(
                            env.nanoTime(),
                            request -> send(placed, request),
                            this::confirmLeadership,
                            () -> env.reads().execute(leader::wake)));
            leader.throttle(account);
        } else if (!current.equals(limits)) {
            account.limitsChanged();
        }
    }

    /** Present in partition 0 of a queue whose limits are shared. */
    public Optional<PermitAllocator> allocator() {
        return Optional.ofNullable(allocator);
    }

    public void tick() {
        allocator().ifPresent(PermitAllocator::tick);
    }

    public void close() {
        closed = true;
        allocator().ifPresent(PermitAllocator::close);
    }

    private CompletableFuture<AcquirePermitsResponse> send(PlacedQueue placed, AcquirePermitsRequest request) {
        checkLeading();
        LeaderTable.Leader first = env.leaders()
                .leaderOf(placed.topic().partitions().get(0).group())
                .orElseThrow(() ->
                        new BrokerException(ErrorCode.LEADER_NOT_AVAILABLE, "Partition 0 of the queue has no leader."));
        return env.peers().acquirePermits(first.node(), placed.queue().id(), request, TIMEOUT);
    }

    private CompletableFuture<?> confirmLeadership() {
        return replica.group().readBarrier(TIMEOUT).thenRun(this::checkLeading);
    }

    private void checkLeading() {
        if (closed || replica.leaderTerm() != term) {
            throw new BrokerException(ErrorCode.NOT_LEADER, "This broker no longer leads the queue's partition.");
        }
    }
}
