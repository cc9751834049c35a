package io.gq.controller.image;

import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.PeerId;
import java.util.List;

/**
 * A partition and its Raft group.
 *
 * @param group generated when the partition was created, and never reused
 * @param founders node and storage incarnation of each original replica: only these may create the group. Empty once a step of a move
 *     has finished, so that a founder that is moved away and back cannot create the group a second time
 */
public record PartitionImage(int partition, GroupId group, List<PeerId> founders, Assignment assignment) {

    public PartitionImage {
        if (partition < 0) {
            throw new IllegalArgumentException("partition: " + partition + " (expected: >= 0)");
        }
        founders = List.copyOf(founders);
    }

    /** A new partition, whose preferred leader is the first founder. */
    public PartitionImage(int partition, GroupId group, List<PeerId> founders) {
        this(
                partition,
                group,
                founders,
                Assignment.initial(founders.stream().map(PeerId::node).toList()));
    }

    /** The brokers with a complete replica, the preferred leader first. Excludes a replica that is still being added. */
    public List<NodeId> replicas() {
        return assignment.replicas();
    }

    /** The replicas once the move, if any, has finished. */
    public List<NodeId> target() {
        return assignment.target();
    }

    public boolean isMoving() {
        return assignment.move() != null;
    }

    /** Includes a replica that is being added or removed. */
    public boolean hasReplicaOn(NodeId node) {
        return assignment.hosts().contains(node);
    }

    public NodeId preferredLeader() {
        return replicas().get(0);
    }

    public PartitionImage withAssignment(Assignment changed) {
        return new PartitionImage(partition, group, founders, changed);
    }
}
