package io.gq.controller.move;

import io.gq.controller.image.BrokerImage;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.PartitionImage;
import io.gq.controller.image.TopicImage;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.GroupId;
import io.gq.core.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Chooses the brokers that gain or lose replicas when a topic's replica count changes. Existing replicas never move. */
public final class ReplicaCountPlan {

    private final ClusterImage image;
    private final Map<NodeId, Integer> load = new HashMap<>();

    private ReplicaCountPlan(ClusterImage image) {
        this.image = image;
        image.topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .flatMap(partition -> partition.target().stream())
                .forEach(node -> load.merge(node, 1, Integer::sum));
    }

    /**
     * Returns the target of every partition.
     *
     * @throws BrokerException INVALID_REPLICAS if too few brokers are available
     */
    public static Map<GroupId, List<NodeId>> of(ClusterImage image, TopicImage topic, int replicas) {
        if (replicas < 1) {
            throw new BrokerException(ErrorCode.INVALID_REPLICAS, "replicas: " + replicas + " (expected: >= 1)");
        }
        ReplicaCountPlan plan = new ReplicaCountPlan(image);
        Map<GroupId, List<NodeId>> targets = new LinkedHashMap<>();
        for (PartitionImage partition : topic.partitions()) {
            List<NodeId> target = new ArrayList<>(partition.target());
            while (target.size() < replicas) {
                plan.grow(partition, target, replicas);
            }
            while (target.size() > replicas) {
                plan.shrink(partition, target);
            }
            targets.put(partition.group(), target);
        }
        return targets;
    }

    private void grow(PartitionImage partition, List<NodeId> target, int replicas) {
        NodeId chosen = image.brokers().stream()
                .map(BrokerImage::node)
                .filter(node -> isAvailable(node) && !target.contains(node))
                .min(Comparator.<NodeId>comparingLong(node -> inSameRack(node, target))
                        .thenComparing(node -> !partition.hasReplicaOn(node))
                        .thenComparing(node -> load.getOrDefault(node, 0)))
                .orElseThrow(() -> new BrokerException(
                        ErrorCode.INVALID_REPLICAS,
                        "replicas: " + replicas + " (expected: 1 to " + target.size()
                                + ", the number of available brokers)"));
        target.add(chosen);
        load.merge(chosen, 1, Integer::sum);
    }

    private void shrink(PartitionImage partition, List<NodeId> target) {
        NodeId chosen = Collections.max(
                target,
                Comparator.<NodeId, Boolean>comparing(node -> !isAvailable(node))
                        .thenComparing(node -> !partition.replicas().contains(node))
                        .thenComparingLong(node -> inSameRack(node, target))
                        .thenComparing(node -> !node.equals(target.get(0)))
                        .thenComparing(node -> load.getOrDefault(node, 0)));
        target.remove(chosen);
        load.merge(chosen, -1, Integer::sum);
    }

    private boolean isAvailable(NodeId node) {
        return image.broker(node).filter(BrokerImage::alive).isPresent() && MoveControl.acceptsReplicas(image, node);
    }

    private long inSameRack(NodeId node, List<NodeId> target) {
        String rack = rack(node);
        return target.stream()
                .filter(other -> !other.equals(node) && !rack.isEmpty() && rack.equals(rack(other)))
                .count();
    }

    private String rack(NodeId node) {
        return image.broker(node).map(BrokerImage::rack).orElse("");
    }
}
