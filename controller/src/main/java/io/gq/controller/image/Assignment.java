package io.gq.controller.image;

import io.gq.core.NodeId;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The brokers of a partition, and its move if one is in progress. A move is a sequence of steps, each of which adds or removes one
 * replica.
 *
 * @param replicas as of the last finished step, the preferred leader first
 * @param epoch increases when a step begins; 0 if none ever has
 * @param retired former replicas whose brokers have not yet confirmed the deletion of their files, with the epoch that removed them
 */
public record Assignment(
        List<NodeId> replicas, long epoch, @Nullable Move move, SortedMap<NodeId, Long> retired) {

    public Assignment {
        replicas = checkReplicas(replicas);
        if (epoch < 0) {
            throw new IllegalArgumentException("assignment epoch: " + epoch + " (expected: >= 0)");
        }
        retired = retired.isEmpty()
                ? Collections.emptySortedMap()
                : Collections.unmodifiableSortedMap(new TreeMap<>(retired));
    }

    /**
     * @param origin the replicas before the move, which cancelling restores
     * @param target the preferred leader first
     * @param step null while the move waits for its next step
     */
    public record Move(
            List<NodeId> origin,
            List<NodeId> target,
            long startedMs,
            @Nullable Step step) {
        public Move {
            origin = checkReplicas(origin);
            target = checkReplicas(target);
        }

        public Move withStep(@Nullable Step next) {
            return new Move(origin, target, startedMs, next);
        }
    }

    /** Adds or removes the replica on one broker. Until the step finishes, that replica may or may not be a voter. */
    public record Step(NodeId node, boolean adds) {}

    /** The assignment of a new partition. */
    public static Assignment initial(List<NodeId> replicas) {
        return new Assignment(replicas, 0, null, Collections.emptySortedMap());
    }

    public Optional<Step> step() {
        return Optional.ofNullable(move).map(Move::step);
    }

    public boolean isAdding(NodeId node) {
        return move != null && new Step(node, true).equals(move.step());
    }

    public boolean isRemoving(NodeId node) {
        return move != null && new Step(node, false).equals(move.step());
    }

    /** The replicas once the move, if any, has finished. */
    public List<NodeId> target() {
        return move == null ? replicas : move.target();
    }

    /** Every broker that may be a voter: the replicas and the broker of the current step. */
    public List<NodeId> hosts() {
        Step step = move == null ? null : move.step();
        return step == null || replicas.contains(step.node())
                ? replicas
                : Stream.concat(replicas.stream(), Stream.of(step.node())).toList();
    }

    /** The voters once the current step, if any, has finished. */
    public List<NodeId> afterStep() {
        return hosts().stream().filter(node -> !isRemoving(node)).toList();
    }

    public Assignment withoutRetired(NodeId node) {
        SortedMap<NodeId, Long> rest = new TreeMap<>(retired);
        rest.remove(node);
        return new Assignment(replicas, epoch, move, rest);
    }

    private static List<NodeId> checkReplicas(List<NodeId> nodes) {
        if (nodes.isEmpty()) {
            throw new IllegalArgumentException("no replicas (expected: >= 1)");
        }
        Set<NodeId> seen = new HashSet<>();
        for (NodeId node : nodes) {
            if (!seen.add(node)) {
                throw new IllegalArgumentException("node " + node + " twice (expected: distinct replicas)");
            }
        }
        return List.copyOf(nodes);
    }
}
