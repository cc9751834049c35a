package io.gq.controller.move;

import io.gq.controller.image.Assignment;
import io.gq.controller.image.Assignment.Move;
import io.gq.controller.image.Assignment.Step;
import io.gq.controller.image.AssignmentCodec;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.ClusterImage.GroupImage;
import io.gq.controller.image.Decision;
import io.gq.controller.image.PartitionImage;
import io.gq.controller.image.Wire;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.proto.v1.BeginMoveSteps;
import io.gq.proto.v1.ConfirmReplicaDeletion;
import io.gq.proto.v1.FinishMoveStep;
import io.gq.proto.v1.SetReplicaTargets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Decides the commands of replica moves.
 *
 * <pre>
 *   settled --set target--> waiting --begin--> adding or removing one replica --finish--> waiting, or settled at the target
 * </pre>
 *
 * <p>A step is never dropped, because the partition's leader may already have carried it out. If a new target contradicts it, the
 * opposite step replaces it under a new epoch.
 */
public final class MoveControl {

    private MoveControl() {}

    public static Decision setTargets(ClusterImage image, SetReplicaTargets command, long timestampMs) {
        return decide(
                image,
                timestampMs,
                () -> command.getTargetsList().stream()
                        .map(target -> retarget(image, target, Math.max(timestampMs, image.lastTimestampMs())))
                        .toList());
    }

    public static Decision begin(ClusterImage image, BeginMoveSteps command, long timestampMs) {
        return decide(
                image,
                timestampMs,
                () -> command.getStepsList().stream()
                        .flatMap(step ->
                                find(image, step.getGroupId()).map(group -> begun(group.partition(), step)).stream())
                        .toList());
    }

    public static Decision finish(ClusterImage image, FinishMoveStep command, long timestampMs) {
        return decide(
                image, timestampMs, () -> List.of(finished(existing(image, command.getGroupId()), command.getEpoch())));
    }

    public static Decision confirmDeletion(ClusterImage image, ConfirmReplicaDeletion command, long timestampMs) {
        return decide(image, timestampMs, () -> {
            NodeId node = new NodeId(command.getNodeId());
            return find(image, command.getGroupId()).stream()
                    .map(GroupImage::partition)
                    .filter(partition ->
                            Objects.equals(partition.assignment().retired().get(node), command.getEpoch()))
                    .map(partition ->
                            partition.withAssignment(partition.assignment().withoutRetired(node)))
                    .toList();
        });
    }

    /** Whether a broker may be given a replica that it does not have. */
    public static boolean acceptsReplicas(ClusterImage image, NodeId node) {
        return image.isActive(node);
    }

    private static PartitionImage retarget(ClusterImage image, SetReplicaTargets.Target command, long nowMs) {
        GroupImage group = existing(image, command.getGroupId());
        Assignment current = group.partition().assignment();
        Move move = current.move();
        List<NodeId> origin = move == null ? current.replicas() : move.origin();
        List<NodeId> target =
                command.getReplicasCount() == 0 ? origin : AssignmentCodec.nodes(command.getReplicasList());
        if (target.equals(current.target())) {
            return group.partition();
        }
        if (command.getExpectedCount() > 0
                && !command.getExpectedList().equals(AssignmentCodec.ids(current.target()))) {
            throw new BrokerException(
                    ErrorCode.INVALID_REQUEST, "Partition " + name(group) + " was reassigned concurrently; try again.");
        }
        for (NodeId node : target) {
            if (!current.replicas().contains(node)
                    && !current.target().contains(node)
                    && !acceptsReplicas(image, node)) {
                boolean known = image.broker(node).isPresent();
                throw new BrokerException(
                        known ? ErrorCode.INVALID_REPLICAS : ErrorCode.UNKNOWN_BROKER,
                        "Partition " + name(group) + " cannot move to broker " + node + ", which is "
                                + (known ? "draining." : "not in the cluster."));
            }
        }
        long epoch = current.epoch();
        Step step = current.step().orElse(null);
        if (step != null && step.adds() != target.contains(step.node())) {
            step = new Step(step.node(), !step.adds());
            epoch++;
        }
        Move next = new Move(origin, target, move == null ? nowMs : move.startedMs(), step);
        return group.partition().withAssignment(settle(current.replicas(), epoch, next, current.retired()));
    }

    private static PartitionImage begun(PartitionImage partition, BeginMoveSteps.Step command) {
        Assignment current = partition.assignment();
        Move move = current.move();
        Step step = new Step(new NodeId(command.getNodeId()), command.getAdds());
        if (move == null || command.getEpoch() != current.epoch() + 1 || !allows(current, step)) {
            return partition;
        }
        return partition.withAssignment(
                new Assignment(current.replicas(), command.getEpoch(), move.withStep(step), current.retired()));
    }

    /** A step must lead towards the target, and must not take the partition below the target's replica count. */
    static boolean allows(Assignment current, Step step) {
        boolean present = current.replicas().contains(step.node());
        boolean wanted = current.target().contains(step.node());
        if (current.step().isPresent() || present == wanted || wanted != step.adds()) {
            return false;
        }
        return step.adds()
                ? !current.retired().containsKey(step.node())
                : current.replicas().size() > current.target().size();
    }

    private static PartitionImage finished(GroupImage group, long epoch) {
        PartitionImage partition = group.partition();
        Assignment current = partition.assignment();
        if (epoch != current.epoch()) {
            throw new BrokerException(
                    ErrorCode.INVALID_REQUEST,
                    "assignment epoch of " + name(group) + ": " + epoch + " (expected: " + current.epoch() + ")");
        }
        Move move = current.move();
        Step step = current.step().orElse(null);
        if (move == null || step == null) {
            return partition;
        }
        SortedMap<NodeId, Long> retired = new TreeMap<>(current.retired());
        if (!step.adds()) {
            retired.put(step.node(), epoch);
        }
        return new PartitionImage(
                partition.partition(),
                partition.group(),
                List.of(),
                settle(current.afterStep(), epoch, move.withStep(null), retired));
    }

    /** Ends the move if at most the order of the replicas remains to be changed. */
    private static Assignment settle(List<NodeId> replicas, long epoch, Move move, SortedMap<NodeId, Long> retired) {
        return move.step() == null && Set.copyOf(replicas).equals(Set.copyOf(move.target()))
                ? new Assignment(move.target(), epoch, null, retired)
                : new Assignment(replicas, epoch, move, retired);
    }

    private static Decision decide(ClusterImage image, long timestampMs, Supplier<List<PartitionImage>> outcome) {
        if (image.featureLevel() < Feature.REPLICA_MOVES.level()) {
            return Decision.refused(
                    image,
                    ErrorCode.UNSUPPORTED_VERSION,
                    "Moving replicas needs feature level " + Feature.REPLICA_MOVES.level()
                            + ", but the cluster is at level " + image.featureLevel()
                            + ". Upgrade all brokers, then run gq-admin finalize-upgrade.");
        }
        try {
            Set<GroupId> seen = new HashSet<>();
            List<PartitionImage> changed = new ArrayList<>();
            for (PartitionImage partition : outcome.get()) {
                GroupImage before = image.group(partition.group()).orElseThrow();
                if (!seen.add(partition.group())) {
                    throw new IllegalArgumentException("Partition " + name(before) + " is listed twice.");
                }
                if (!before.partition().equals(partition)) {
                    changed.add(partition);
                }
            }
            return Decision.accepted(
                    changed.isEmpty()
                            ? image
                            : image.change(timestampMs).partitions(changed).build());
        } catch (BrokerException e) {
            return Decision.refused(image, e.code(), e.getMessage());
        } catch (IllegalArgumentException e) {
            return Decision.refused(image, ErrorCode.INVALID_REQUEST, e.getMessage());
        }
    }

    private static Optional<GroupImage> find(ClusterImage image, String group) {
        return image.group(new GroupId(Wire.uuid("group id", group)));
    }

    private static GroupImage existing(ClusterImage image, String group) {
        return find(image, group)
                .orElseThrow(() -> new BrokerException(
                        ErrorCode.UNKNOWN_TOPIC, "The topic of group " + group + " does not exist."));
    }

    private static String name(GroupImage group) {
        return group.topic().name() + "-" + group.partition().partition();
    }
}
