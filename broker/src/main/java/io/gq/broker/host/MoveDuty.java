package io.gq.broker.host;

import io.gq.broker.metadata.LeaderTable;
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
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drives replica moves. On the controller's leader it begins steps, and on a partition's leader it carries them out and reports them as
 * finished. It keeps no state that another broker would need in order to take over. Thread-safe.
 */
final class MoveDuty {

    private static final Logger LOG = LoggerFactory.getLogger(MoveDuty.class);
    private static final Duration INTERVAL = Duration.ofMillis(100);
    private static final CompletableFuture<?> DONE = CompletableFuture.completedFuture(null);

    private final ClusterMember.Environment env;
    private final PartitionMembership membership;
    private final MoveScheduler order;
    private final BooleanSupplier leadsController;
    private final RetryingTask beginning;
    private final Map<GroupId, RetryingTask> steps = new ConcurrentHashMap<>();
    private volatile List<PartitionImage> moving = List.of();
    private Scheduler.Cancellable ticking = () -> {};

    MoveDuty(
            ClusterMember.Environment env,
            PartitionMembership membership,
            Predicate<NodeId> alive,
            BooleanSupplier leadsController) {
        this.env = env;
        this.membership = membership;
        this.leadsController = leadsController;
        this.order = new MoveScheduler(
                alive,
                node -> node.equals(env.self().node())
                        ? env.load().get().getDiskFull()
                        : env.peers().diskFull(node),
                group -> env.leaders().leaderOf(group).map(LeaderTable.Leader::node));
        this.beginning = new RetryingTask("begin moves", this::begin, env.background(), env.scheduler());
    }

    void start() {
        env.images().onImage(image -> moving = moving(image));
        ticking = env.scheduler().every(INTERVAL, this::tick);
    }

    void stop() {
        ticking.cancel();
        beginning.stop();
        steps.values().forEach(RetryingTask::stop);
    }

    /** Completes once this broker's image shows the command. */
    CompletableFuture<?> propose(ControllerCommand command) {
        return env.controller()
                .propose(
                        env.proposals().move(env.images().image(), command).command(),
                        env.config().cluster().requestTimeout())
                .thenCompose(reply -> env.images().await(reply.getImageVersion()));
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
        if (waiting && leadsController.getAsBoolean()) {
            beginning.ask();
        }
    }

    private RetryingTask stepTask(GroupId group) {
        return new RetryingTask("move of group " + group, () -> advance(group), env.background(), env.scheduler());
    }

    private CompletableFuture<?> begin() {
        ClusterImage image = env.images().image();
        Map<GroupId, Assignment.Step> next =
                order.next(moving(image), env.live().current().moves().concurrentMax());
        return next.isEmpty() || !leadsController.getAsBoolean() ? DONE : propose(MoveCommands.begin(image, next));
    }

    private CompletableFuture<?> advance(GroupId group) {
        HostedPartition replica = led(group).orElse(null);
        Assignment assignment = env.images()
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
                            return propose(MoveCommands.finish(group, assignment.epoch()))
                                    .thenRun(() -> LOG.info(
                                            "replicas changed partition={} replicas={} target={} epoch={}",
                                            replica.name(),
                                            assignment.afterStep(),
                                            assignment.target(),
                                            assignment.epoch()));
                        },
                        env.background());
    }

    private Optional<HostedPartition> led(GroupId group) {
        return env.hosted().find(group).filter(HostedPartition::leadsReady);
    }

    private static List<PartitionImage> moving(ClusterImage image) {
        return MoveScheduler.moving(image).stream()
                .map(ClusterImage.GroupImage::partition)
                .toList();
    }
}
