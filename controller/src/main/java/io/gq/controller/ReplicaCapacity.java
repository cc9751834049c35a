package io.gq.controller;

import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.Decision;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.NodeId;
import io.gq.proto.v1.ControllerCommand;
import java.util.Map;
import java.util.TreeMap;

/**
 * Rejects new partitions that would give a broker more replicas than it can hold. The limits travel in the command and are checked when it
 * is applied, so concurrent requests cannot exceed them together.
 */
public final class ReplicaCapacity {
    private ReplicaCapacity() {}

    /**
     * @param proposal creates a topic or adds partitions
     * @param replicasMax by broker; one that is missing has no limit
     * @throws io.gq.core.BrokerException INVALID_PARTITIONS
     */
    public static Proposal limit(ClusterImage image, Proposal proposal, Map<NodeId, Integer> replicasMax) {
        ControllerCommand.Builder command = proposal.command().toBuilder();
        replicasMax.forEach((node, max) -> command.putReplicasMax(node.value(), max));
        if (image.featureLevel() < Feature.REPLICA_CAPACITY.level()) {
            // Older controllers would ignore the limits and decide differently, so only this image is checked.
            Proposal unused = ControllerProposals.propose(image, command);
            return proposal;
        }
        return ControllerProposals.propose(image, command.setNeedsFeatureLevel(Feature.REPLICA_CAPACITY.level()));
    }

    static Decision check(ClusterImage before, ControllerCommand command, Decision decision) {
        if (!decision.isAccepted() || command.getReplicasMaxCount() == 0) {
            return decision;
        }
        PlacementCounts held = PlacementCounts.of(before);
        PlacementCounts wanted = PlacementCounts.of(decision.image());
        Map<Integer, Integer> limits = new TreeMap<>(command.getReplicasMaxMap());
        for (Map.Entry<Integer, Integer> limit : limits.entrySet()) {
            if (limit.getKey() < 1) {
                continue;
            }
            NodeId node = new NodeId(limit.getKey());
            if (wanted.replicas(node) > Math.max(limit.getValue(), held.replicas(node))) {
                return Decision.refused(
                        before,
                        ErrorCode.INVALID_PARTITIONS,
                        "broker " + node + " would hold " + wanted.replicas(node)
                                + " replicas, but it has capacity for "
                                + limit.getValue() + " and already holds " + held.replicas(node)
                                + ". Use fewer partitions, add brokers, or give the broker more heap and open files"
                                + " (see storage.replicas_max).");
            }
        }
        return decision;
    }
}
