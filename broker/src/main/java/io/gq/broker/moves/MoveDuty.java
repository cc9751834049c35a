package io.gq.broker.moves;

import io.gq.broker.host.HostedPartition;
import io.gq.broker.host.PartitionMembership;
import io.gq.broker.host.RetryingTask;
import io.gq.broker.metadata.LeaderTable;
import io.gq.broker.node.BrokerRuntime;
import io.gq.broker.node.NodeState;
import io.gq.controller.image.Assignment;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.PartitionImage;
import io.gq.controller.move.MoveCommands;
import io.gq.controller.move.MoveScheduler;
import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.time.Scheduler;
import io.gq.proto.v1.ControllerCommand;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drives replica moves. On the controller's leader it begins steps, and on a partition's leader it carries them out and reports them as
 * finished. It keeps no state that another broker would need in order to take over. Thread-safe.
 */
public final class MoveDuty {

    private static final Logger LOG = LoggerFactory.getLogger(MoveDuty.class);
    private static final Duration INTERVAL = Duration.ofMillis(100);
    private static final CompletableFuture<?> DONE = CompletableFuture.completedFuture(null);

    private final BrokerRuntime runtime;
    private final NodeState state;
    private final PartitionMembership membership;
    private final MoveScheduler order;
    private final Function<ControllerCommand, CompletableFuture<?>> propose;
    private final RetryingTask beginning;
    private final Map<GroupId, RetryingTask> steps = new ConcurrentHashMap<>();
    private volatile List<PartitionImage> moving = List.of();
    private Scheduler.@Nullable Cancellable ticking; // guarded by this
    private boolean stopped; // guarded by this

    /** @param propose completes once this broker's image shows the command */
    public MoveDuty(
            BrokerRuntime runtime,
            NodeState state,
            PartitionMembership membership,
            Function<ControllerCommand, CompletableFuture<?>> propose,
            Predicate<NodeId> alive,
            BooleanSupplier diskFull) {
        this.runtime = runtime;
        this.state = state;
        this.membership = membership;
        this.propose = propose;
        this.order = new MoveScheduler(
                alive,
                node -> node.equals(runtime.node())
                        ? diskFull.getAsBoolean()
                        : state.peers().diskFull(node),
                group -> state.leaders().leaderOf(group).map(LeaderTable.Leader::node));
        this.beginning =
                new RetryingTask("begin moves", this::begin, runtime.threads().calls(), runtime.scheduler());
    }

    public void start() {
        state.images().onImage(image -> {
            moving = moving(image);
            adjustTicking();
        });
    }

    /** An idle broker must not wake up for moves that do not exist. */
    private synchronized void adjustTicking() {
        boolean needed = !stopped && !(moving.isEmpty() && steps.isEmpty());
        if (needed && ticking == null) {
            ticking = runtime.scheduler().every(INTERVAL, this::tick);
        } else if (!needed && ticking != null) {
            ticking.cancel();
            ticking = null;
        }
    }

    public void stop() {
        synchronized (this) {
            stopped = true;
            adjustTicking();
        }
        beginning.stop();
        steps.values().forEach(RetryingTask::stop);
    }

    private void tick() {
        Set<GroupId> led = new HashSet<>();
        boolean waiting = false;
        for (PartitionImage partition : moving) {
            if (partition.assignment().step().isEmpty()) {
                waiting = true;
            } else if (led(partition.group()).isPresent()) {
                led.add(partition.group());
            }
        }
        steps.keySet().retainAll(led);
        led.forEach(group -> steps.computeIfAbsent(group, this::stepTask).ask());
        if (waiting && leadsController()) {
            beginning.ask();
        }
        adjustTicking();
    }

    private RetryingTask stepTask(GroupId group) {
        return new RetryingTask(
                "move of group " + group,
                () -> advance(group),
                runtime.threads().calls(),
                runtime.scheduler());
    }

    private CompletableFuture<?> begin() {
        ClusterImage image = state.images().image();
        Map<GroupId, Assignment.Step> next =
                order.next(moving(image), runtime.live().current().moves().concurrentMax());
        return next.isEmpty() || !leadsController() ? DONE : propose.apply(MoveCommands.begin(image, next));
    }

    private CompletableFuture<?> advance(GroupId group) {
        HostedPartition replica = led(group).orElse(null);
        Assignment assignment = state.images()
                .image()
                .group(group)
                .map(found -> found.partition().assignment())
                .orElse(null);
        if (replica == null || assignment == null || assignment.step().isEmpty()) {
            return DONE;
        }
        return membership
                .advance(replica.group(), assignment)
                .thenComposeAsync(
                        finished -> {
                            if (!finished) {
                                return CompletableFuture.<Void>completedFuture(null);
                            }
                            return propose.apply(MoveCommands.finish(group, assignment.epoch()))
                                    .thenRun(() -> LOG.info(
                                            "replicas changed partition={} replicas={} target={} epoch={}",
                                            replica.name(),
                                            assignment.afterStep(),
                                            assignment.target(),
                                            assignment.epoch()));
                        },
                        runtime.threads().calls());
    }

    private boolean leadsController() {
        return state.member()
                .controllerReplica()
                .filter(group -> group.leadership().ready())
                .isPresent();
    }

    private Optional<HostedPartition> led(GroupId group) {
        return state.hosted().find(group).filter(HostedPartition::leadsReady);
    }

    private static List<PartitionImage> moving(ClusterImage image) {
        return MoveScheduler.moving(image).stream()
                .map(ClusterImage.GroupImage::partition)
                .toList();
    }
}
