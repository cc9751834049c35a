package io.gq.broker.host;

import io.gq.broker.metadata.ImageHolder;
import io.gq.controller.ControllerStateMachine;
import io.gq.controller.image.ClusterImage;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.time.Scheduler;
import io.gq.raft.GroupReplica;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Confirms this broker's metadata with the controller's leader, for decisions that cannot be undone.
 *
 * <p>A version that was seen before such a confirmation and is higher than its result was lost in a recovery. The broker then returns to the
 * recovered metadata and has the controller skip the lost versions, because partitions, groups and clients that remember one of them ignore
 * everything below it. Thread-safe.
 */
public final class LatestMetadata {

    private static final Logger LOG = LoggerFactory.getLogger(LatestMetadata.class);
    private static final long NOTHING_LOST = -1;

    private final ImageHolder images;
    private final Supplier<Optional<GroupReplica>> replica;
    private final LongFunction<CompletableFuture<?>> skipVersions;
    private final Duration timeout;
    private final Executor executor;
    private final RetryingTask check;
    private final AtomicLong lostVersion = new AtomicLong(NOTHING_LOST);

    /**
     * @param replica of the controller group
     * @param skipVersions raises the metadata version past the given one, and completes when this broker has applied that
     */
    public LatestMetadata(
            ImageHolder images,
            Supplier<Optional<GroupReplica>> replica,
            LongFunction<CompletableFuture<?>> skipVersions,
            Duration timeout,
            Executor executor,
            Scheduler scheduler) {
        this.images = images;
        this.replica = replica;
        this.skipVersions = skipVersions;
        this.timeout = timeout;
        this.executor = executor;
        this.check = new RetryingTask("metadata check", () -> confirm(0), executor, scheduler);
    }

    /**
     * Completes with an image that contains every change acknowledged before the call, or fails with a retriable code.
     *
     * @param seenVersion the highest metadata version that the caller has found in stored state
     */
    public CompletableFuture<ClusterImage> confirm(long seenVersion) {
        ClusterImage held = images.image();
        GroupReplica group = replica.get().orElse(null);
        if (group == null) {
            return CompletableFuture.failedFuture(
                    new BrokerException(ErrorCode.NOT_READY, "This broker's replica of the controller is not open."));
        }
        return group.readBarrier(timeout)
                .thenRunAsync(() -> compare(machine(group), held, Math.max(held.version(), seenVersion)), executor)
                .thenCompose(compared -> skipLostVersions())
                .thenApply(skipped -> images.image());
    }

    /** An operator has recovered this broker's replica. Other brokers and clients may know versions that it has lost. */
    public void recovered() {
        lostVersion.accumulateAndGet(0, Math::max);
    }

    /** A replica that opens behind the broker's image is either replaying or has lost changes; only the leader can tell which. */
    public void opened(GroupReplica group) {
        if (lostVersion.get() != NOTHING_LOST
                || machine(group).image().version() < images.image().version()) {
            check.ask();
        }
    }

    public void stop() {
        check.stop();
    }

    private void compare(ControllerStateMachine machine, ClusterImage held, long seenVersion) {
        long version = machine.image().version();
        if (version < seenVersion && lostVersion.getAndAccumulate(seenVersion, Math::max) < seenVersion) {
            LOG.warn("the controller has lost metadata changes version={} seenVersion={}", version, seenVersion);
        }
        if (version < held.version()) {
            images.rewind(held, machine::image);
        }
    }

    private CompletableFuture<?> skipLostVersions() {
        long lost = lostVersion.get();
        return lost == NOTHING_LOST || !images.has(Feature.METADATA_VERSIONS)
                ? CompletableFuture.completedFuture(null)
                : skipVersions.apply(lost).thenRun(() -> lostVersion.compareAndSet(lost, NOTHING_LOST));
    }

    private static ControllerStateMachine machine(GroupReplica group) {
        return (ControllerStateMachine) group.machine();
    }
}
