package io.gq.controller.move;

import io.gq.controller.image.Assignment;
import io.gq.controller.image.Assignment.Step;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.PartitionImage;
import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.service.MoveService.State;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Chooses the steps that moves take next, and explains why a move is waiting. Changes nothing.
 *
 * @param alive whether a broker is running
 * @param leaders the current leader of a group
 */
public record MoveScheduler(
        Predicate<NodeId> alive, Predicate<NodeId> diskFull, Function<GroupId, Optional<NodeId>> leaders) {

    private static final int STEPS_PER_COMMAND_MAX = 1_000;

    public record Status(State state, String detail) {}

    /** The partitions that are moving, by topic and partition. */
    public static List<ClusterImage.GroupImage> moving(ClusterImage image) {
        return image.topics().stream()
                .flatMap(topic -> topic.partitions().stream()
                        .filter(PartitionImage::isMoving)
                        .map(partition -> new ClusterImage.GroupImage(topic, partition)))
                .toList();
    }

    /** Why a partition's move cannot continue even if the partition has a leader; empty if it can, or if there is no move. */
    public static Optional<String> blocked(ClusterImage image, Set<NodeId> full, PartitionImage partition) {
        if (!partition.isMoving()) {
            return Optional.empty();
        }
        Optional<NodeId> leader = Optional.of(partition.replicas().get(0));
        Status status = new MoveScheduler(image::isAlive, full::contains, group -> leader).status(partition);
        return status.state() == State.BLOCKED ? Optional.of(status.detail()) : Optional.empty();
    }

    /** @param concurrentMax the number of copies that a broker may take part in, and separately the number of removals */
    public Map<GroupId, Step> next(List<PartitionImage> moving, int concurrentMax) {
        Map<Step, Integer> busy = new HashMap<>();
        for (PartitionImage partition : moving) {
            // A blocked step uses no resources, and must not hold up the moves of other partitions.
            partition
                    .assignment()
                    .step()
                    .filter(step -> obstacle(partition, step).isEmpty())
                    .ifPresent(step -> slots(partition, step).forEach(slot -> busy.merge(slot, 1, Integer::sum)));
        }
        Map<GroupId, Step> next = new LinkedHashMap<>();
        for (PartitionImage partition : moving) {
            possible(partition).stream()
                    .filter(step -> next.size() < STEPS_PER_COMMAND_MAX
                            && obstacle(partition, step).isEmpty())
                    .filter(step -> slots(partition, step).stream()
                            .allMatch(slot -> busy.getOrDefault(slot, 0) < concurrentMax))
                    .findFirst()
                    .ifPresent(step -> {
                        next.put(partition.group(), step);
                        slots(partition, step).forEach(slot -> busy.merge(slot, 1, Integer::sum));
                    });
        }
        return next;
    }

    /** @param partition one that is moving */
    public Status status(PartitionImage partition) {
        Assignment assignment = partition.assignment();
        Step running = assignment.step().orElse(null);
        List<Step> steps = running == null ? possible(partition) : List.of(running);
        if (steps.isEmpty()) {
            List<NodeId> deleting = assignment.target().stream()
                    .filter(node -> assignment.retired().containsKey(node))
                    .toList();
            return new Status(
                    deleting.stream().allMatch(alive) ? State.QUEUED : State.BLOCKED,
                    "waiting for brokers " + deleting + " to delete their former replicas");
        }
        List<String> obstacles = steps.stream()
                .flatMap(step -> obstacle(partition, step).stream())
                .toList();
        if (obstacles.size() == steps.size()) {
            return new Status(State.BLOCKED, obstacles.get(0));
        }
        if (running == null) {
            return new Status(State.QUEUED, "waiting for its turn");
        }
        return running.adds()
                ? new Status(State.COPYING, "copying to broker " + running.node())
                : new Status(State.REMOVING, "removing the replica on broker " + running.node());
    }

    /** The best step first. Dead replicas leave before live ones, and the leader leaves last, so that leadership moves only once. */
    private List<Step> possible(PartitionImage partition) {
        NodeId leader = leaders.apply(partition.group()).orElse(null);
        Map<Boolean, List<NodeId>> living = partition.replicas().stream()
                .sorted(Comparator.comparing(node -> node.equals(leader)))
                .collect(Collectors.partitioningBy(alive));
        Stream<Step> removal = Stream.concat(living.get(false).stream(), living.get(true).stream())
                .filter(node -> !partition.target().contains(node))
                .limit(1)
                .map(node -> new Step(node, false));
        return Stream.concat(removal, partition.target().stream().map(node -> new Step(node, true)))
                .filter(step -> MoveControl.allows(partition.assignment(), step))
                .toList();
    }

    private Optional<String> obstacle(PartitionImage partition, Step step) {
        if (leaders.apply(partition.group()).isEmpty()) {
            return Optional.of("the partition has no leader");
        }
        if (step.adds()) {
            if (!alive.test(step.node())) {
                return Optional.of("broker " + step.node() + " is down");
            }
            return diskFull.test(step.node())
                    ? Optional.of("the disk of broker " + step.node() + " is full")
                    : Optional.empty();
        }
        List<NodeId> remaining = partition.replicas().stream()
                .filter(node -> !node.equals(step.node()))
                .toList();
        List<NodeId> down = remaining.stream().filter(alive.negate()).toList();
        return 2 * down.size() < remaining.size()
                ? Optional.empty()
                : Optional.of("removing broker " + step.node() + " would lose the quorum while brokers " + down
                        + " are down");
    }

    /** A step occupies its own broker and the leader. */
    private List<Step> slots(PartitionImage partition, Step step) {
        return Stream.concat(Stream.of(step.node()), leaders.apply(partition.group()).stream())
                .distinct()
                .map(node -> new Step(node, step.adds()))
                .toList();
    }
}
