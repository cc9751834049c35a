package io.gq.controller.balance;

import io.gq.controller.image.BrokerImage;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.PartitionImage;
import io.gq.controller.image.TopicImage;
import io.gq.controller.membership.Drains;
import io.gq.controller.membership.VoterSelection;
import io.gq.core.BrokerException;
import io.gq.core.CoordinatorTopic;
import io.gq.core.ErrorCode;
import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.TopicPartition;
import io.gq.core.service.ScalingService;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The moves that an image calls for: those of its drains and its rebalance, and those that restore missing replicas.
 *
 * @param moves each starts from its partition's current target, so moves in progress count as finished
 */
public record ClusterPlan(Map<GroupId, ScalingService.Move> moves, List<ScalingService.Share> shares) {

    /**
     * What the image does not show about brokers.
     *
     * @param lost down for so long that their replicas are rebuilt elsewhere
     * @param full out of disk space
     */
    public record Conditions(Set<NodeId> lost, Set<NodeId> full) {}

    /** @param bytes the size of each partition; a missing one counts as empty */
    public static ClusterPlan of(ClusterImage image, Conditions conditions, Map<GroupId, Long> bytes) {
        List<Planner.Partition> partitions = new ArrayList<>();
        for (TopicImage topic : image.topics()) {
            int replicasMin = replicasMin(image, topic);
            for (PartitionImage partition : topic.partitions()) {
                partitions.add(new Planner.Partition(
                        topic.name(),
                        partition.target(),
                        replicasMin,
                        bytes.getOrDefault(partition.group(), 0L),
                        Drains.hasQuorum(image, partition)));
            }
        }
        Iterator<List<NodeId>> planned = Planner.plan(
                        brokers(image, conditions),
                        partitions,
                        image.roster().rebalance().active())
                .iterator();
        Map<GroupId, ScalingService.Move> moves = new LinkedHashMap<>();
        Map<NodeId, ScalingService.Load> before = new HashMap<>();
        Map<NodeId, ScalingService.Load> after = new HashMap<>();
        for (TopicImage topic : image.topics()) {
            for (PartitionImage partition : topic.partitions()) {
                List<NodeId> from = partition.target();
                List<NodeId> to = planned.next();
                long size = bytes.getOrDefault(partition.group(), 0L);
                count(before, partition.replicas(), size);
                count(after, to, size);
                if (!from.equals(to)) {
                    long copies =
                            to.stream().filter(node -> !from.contains(node)).count();
                    moves.put(
                            partition.group(),
                            new ScalingService.Move(
                                    new TopicPartition(topic.name(), partition.partition()), from, to, copies * size));
                }
            }
        }
        ScalingService.Load none = new ScalingService.Load(0, 0, 0);
        return new ClusterPlan(
                Collections.unmodifiableMap(moves),
                image.brokers().stream()
                        .map(BrokerImage::node)
                        .map(node -> new ScalingService.Share(
                                node, before.getOrDefault(node, none), after.getOrDefault(node, none)))
                        .toList());
    }

    /** Rejects a lower replica count that the next plan would raise again, possibly after the replicas were deleted. */
    public static void checkReplicaCount(ClusterImage image, GroupId id, int count) {
        ClusterImage.GroupImage group = image.group(id).orElseThrow();
        int min = replicasMin(image, group.topic());
        if (count < min && count < group.partition().target().size()) {
            String reason = min == image.roster().rebalance().replicasMin()
                    ? "until the active rebalance ends or is cancelled"
                    : "while that many brokers are available";
            throw new BrokerException(
                    ErrorCode.INVALID_REPLICAS,
                    "Topic " + group.topic().name() + " needs at least " + min + " replicas " + reason + ".");
        }
    }

    static List<Planner.Broker> brokers(ClusterImage image, Conditions conditions) {
        return image.brokers().stream()
                .map(broker -> new Planner.Broker(broker.node(), broker.rack(), role(image, broker, conditions)))
                .toList();
    }

    static int replicasMin(ClusterImage image, TopicImage topic) {
        boolean raised = topic.name().equals(CoordinatorTopic.NAME)
                && image.availableNodes().size() >= VoterSelection.FAULT_TOLERANT;
        return Math.max(image.roster().rebalance().replicasMin(), raised ? VoterSelection.FAULT_TOLERANT : 0);
    }

    private static Planner.Role role(ClusterImage image, BrokerImage broker, Conditions conditions) {
        if (!image.isActive(broker.node()) || conditions.lost().contains(broker.node())) {
            return Planner.Role.LEAVING;
        }
        if (!broker.alive()) {
            return Planner.Role.DOWN;
        }
        return conditions.full().contains(broker.node()) ? Planner.Role.FULL : Planner.Role.AVAILABLE;
    }

    private static void count(Map<NodeId, ScalingService.Load> loads, List<NodeId> replicas, long bytes) {
        for (NodeId node : replicas) {
            loads.merge(
                    node,
                    new ScalingService.Load(1, node.equals(replicas.get(0)) ? 1 : 0, bytes),
                    (a, b) -> new ScalingService.Load(
                            a.replicas() + b.replicas(), a.leaders() + b.leaders(), a.bytes() + b.bytes()));
        }
    }
}
