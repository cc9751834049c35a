package io.gq.broker.service;

import io.gq.broker.metadata.ImageHolder;
import io.gq.broker.metadata.LeaderTable;
import io.gq.broker.peer.ControllerClient;
import io.gq.broker.wire.ErrorMapping;
import io.gq.controller.Proposal;
import io.gq.controller.image.ClusterImage;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.GroupId;
import io.gq.core.service.DryRun;
import io.gq.core.time.Scheduler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Proposes changes of the cluster's metadata to the controller's leader, and waits until this node's image shows them. Safe for use by many
 * threads.
 */
public final class MetadataChanges {
    private static final Duration LOOK_INTERVAL = Duration.ofMillis(50);

    private interface Proposer {
        CompletableFuture<ClusterImage> propose(Proposal proposal, Duration waitMax);
    }

    private final Proposer controller;
    private final ImageHolder images;
    private final Supplier<CompletableFuture<ClusterImage>> latest;
    private final LeaderTable leaders;
    private final Scheduler scheduler;
    private final Duration timeout;

    /** @param timeout for a change to be recorded */
    public MetadataChanges(
            ControllerClient controller,
            ImageHolder images,
            Supplier<CompletableFuture<ClusterImage>> latest,
            LeaderTable leaders,
            Scheduler scheduler,
            Duration timeout) {
        this(
                (proposal, waitMax) -> controller
                        .propose(proposal.command(), waitMax)
                        .thenCompose(reply -> images.await(reply.getImageVersion())),
                images,
                latest,
                leaders,
                scheduler,
                timeout);
    }

    private MetadataChanges(
            Proposer controller,
            ImageHolder images,
            Supplier<CompletableFuture<ClusterImage>> latest,
            LeaderTable leaders,
            Scheduler scheduler,
            Duration timeout) {
        this.controller = controller;
        this.images = images;
        this.latest = latest;
        this.leaders = leaders;
        this.scheduler = scheduler;
        this.timeout = timeout;
    }

    /** Returns an instance that has no way to propose. It fails with DRY_RUN_PASSED if the controller has a quorum. */
    public MetadataChanges dryRun() {
        Proposer none = (proposal, waitMax) ->
                latest.get().thenCompose(image -> CompletableFuture.failedFuture(DryRun.passed()));
        return new MetadataChanges(none, images, latest, leaders, scheduler, timeout);
    }

    /** Completes with an image that holds every change made so far, through any broker. It logs nothing. */
    public CompletableFuture<ClusterImage> latest() {
        return latest.get();
    }

    /** Completes with an image that holds the change. */
    public CompletableFuture<ClusterImage> propose(Proposal proposal) {
        return propose(proposal, timeout);
    }

    public CompletableFuture<ClusterImage> propose(Proposal proposal, Duration waitMax) {
        return controller.propose(proposal, waitMax);
    }

    /**
     * The answer to a proposal may be lost, and the proposal then be refused when it is repeated because it had worked before. So if this very
     * refusal comes, the controller's latest image decides, because this broker's may lag for any time.
     *
     * @param repeated how a proposal is refused that had worked before
     */
    public CompletableFuture<ClusterImage> propose(
            Proposal proposal, ErrorCode repeated, Predicate<ClusterImage> wanted) {
        return propose(proposal).exceptionallyCompose(refusal -> {
            BrokerException failure = ErrorMapping.toBrokerException(refusal);
            if (failure.code() != repeated
                    && !(failure.getCause() instanceof BrokerException last && last.code() == repeated)) {
                return CompletableFuture.failedFuture(refusal);
            }
            return latest.get().handle((image, unconfirmed) -> {
                if (unconfirmed != null && failure.code() == repeated) {
                    throw ErrorMapping.toBrokerException(unconfirmed);
                }
                if (unconfirmed != null || !wanted.test(image)) {
                    throw failure;
                }
                return image;
            });
        });
    }

    /** Completes with true once this node's image is as wanted, with false when the time has passed. */
    CompletableFuture<Boolean> shows(Predicate<ClusterImage> wanted, Duration waitMax) {
        return holds(() -> wanted.test(images.image()), waitMax, listener -> {}, listener -> {});
    }

    /** Completes with true once a leader of the group is known, with false when the time has passed. */
    public CompletableFuture<Boolean> led(GroupId group, Duration waitMax) {
        return leadersShow(() -> leaders.leaderOf(group).isPresent(), waitMax);
    }

    /** As {@link #shows}, for a condition on who leads. */
    CompletableFuture<Boolean> leadersShow(BooleanSupplier wanted, Duration waitMax) {
        return holds(wanted, waitMax, leaders::onChange, leaders::removeListener);
    }

    private CompletableFuture<Boolean> holds(
            BooleanSupplier wanted, Duration waitMax, Consumer<Runnable> listen, Consumer<Runnable> unlisten) {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        Runnable look = () -> {
            if (wanted.getAsBoolean()) {
                done.complete(true);
            }
        };
        listen.accept(look);
        Scheduler.Cancellable again = scheduler.every(LOOK_INTERVAL, look);
        Scheduler.Cancellable end = scheduler.after(waitMax, () -> done.complete(false));
        look.run();
        CompletableFuture<?> unused = done.whenComplete((r, e) -> {
            unlisten.accept(look);
            again.cancel();
            end.cancel();
        });
        return done;
    }
}
