package io.gq.controller;

import io.gq.controller.image.BrokerImage;
import io.gq.controller.image.ClusterImage;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.NodeId;
import java.util.List;
import java.util.Set;

/** Replaces the replicas that the placer chose for new partitions with the ones that the caller named. */
public final class ManualPlacement {
    private ManualPlacement() {}

    /**
     * @param proposal creates a topic or adds partitions
     * @param placement the replicas of each new partition, the preferred leader first; empty keeps the proposal
     * @throws BrokerException INVALID_REPLICAS
     */
    public static Proposal apply(ClusterImage image, Proposal proposal, List<List<NodeId>> placement) {
        if (placement.isEmpty()) {
            return proposal;
        }
        var command = proposal.command().toBuilder();
        var partitions = command.hasCreateTopic()
                ? command.getCreateTopicBuilder().getPartitionsBuilderList()
                : command.getAddPartitionsBuilder().getPartitionsBuilderList();
        if (placement.size() != partitions.size()) {
            throw invalid("replica lists: " + placement.size() + " (expected: " + partitions.size()
                    + ", one per new partition)");
        }
        for (int i = 0; i < placement.size(); i++) {
            var partition = partitions.get(i);
            List<NodeId> nodes = placement.get(i);
            if (nodes.size() != partition.getReplicasCount()
                    || Set.copyOf(nodes).size() != nodes.size()) {
                throw invalid("replicas: " + nodes + " (expected: " + partition.getReplicasCount()
                        + " distinct brokers, like the other partitions)");
            }
            partition.clearReplicas().clearIncarnations();
            for (NodeId node : nodes) {
                BrokerImage broker = image.broker(node)
                        .filter(BrokerImage::alive)
                        .orElseThrow(() -> invalid("replica: " + node + " (expected: a live broker)"));
                partition.addReplicas(node.value()).addIncarnations(broker.incarnation());
            }
        }
        return ControllerProposals.propose(image, command);
    }

    private static BrokerException invalid(String message) {
        return new BrokerException(ErrorCode.INVALID_REPLICAS, message);
    }
}
