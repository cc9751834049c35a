package io.gq.broker.scaling;

import io.gq.controller.image.BrokerImage;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.PartitionImage;
import io.gq.controller.image.TopicImage;
import io.gq.controller.membership.Drains;
import io.gq.controller.move.MoveScheduler;
import io.gq.core.NodeId;
import io.gq.core.service.ScalingService.Member;
import io.gq.core.service.ScalingService.State;
import io.gq.core.service.ScalingService.Status;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Derives the status of drains and rebalancing from an image. */
final class DrainProgress {

    private DrainProgress() {}

    public static Status of(ClusterImage image, List<NodeId> voters, BrokerReports reports) {
        Map<NodeId, Integer> replicas = new HashMap<>();
        int moves = 0;
        for (TopicImage topic : image.topics()) {
            for (PartitionImage partition : topic.partitions()) {
                partition.assignment().hosts().forEach(node -> replicas.merge(node, 1, Integer::sum));
                moves += partition.isMoving() ? 1 : 0;
            }
        }
        Set<NodeId> reachable = reports.reachable(image);
        List<Member> members = new ArrayList<>();
        for (BrokerImage broker : image.brokers()) {
            NodeId node = broker.node();
            State state = state(image, node);
            String blocked = state == State.DRAINING || state == State.REMOVING
                    ? Drains.obstacle(image, node).orElseGet(() -> delay(image, node, reports.full(image)))
                    : "";
            members.add(new Member(
                    node,
                    state,
                    broker.alive() && reachable.contains(node),
                    voters.contains(node),
                    replicas.getOrDefault(node, 0),
                    blocked));
        }
        return new Status(image.version(), members, image.roster().rebalance().active(), moves, image.removedNodes());
    }

    private static State state(ClusterImage image, NodeId node) {
        if (image.isActive(node)) {
            return State.ACTIVE;
        }
        if (image.roster().removing().contains(node)) {
            return State.REMOVING;
        }
        return Drains.isDrained(image, node) ? State.DRAINED : State.DRAINING;
    }

    private static String delay(ClusterImage image, NodeId node, Set<NodeId> full) {
        List<NodeId> withSpace = image.availableNodes().stream()
                .filter(other -> !full.contains(other))
                .toList();
        for (TopicImage topic : image.topics()) {
            for (PartitionImage partition : topic.partitions()) {
                if (!partition.hasReplicaOn(node)) {
                    continue;
                }
                String name = "Partition " + topic.name() + "-" + partition.partition();
                Optional<NodeId> awaited = Drains.awaited(image, partition);
                if (awaited.isPresent()) {
                    return name + " is moving to broker " + awaited.get()
                            + ", which is down. Start or remove that broker.";
                }
                Optional<String> blocked = MoveScheduler.blocked(image, full, partition);
                if (blocked.isPresent()) {
                    return name + " cannot move: " + blocked.get() + ".";
                }
                if (partition.target().contains(node) && partition.target().containsAll(withSpace)) {
                    return name + " cannot move, because the brokers that could take it are out of disk space.";
                }
            }
        }
        List<NodeId> down = image.roster().voters().stream()
                .filter(voter -> !image.isAlive(voter))
                .toList();
        return image.roster().formerVoters().contains(node) && !down.isEmpty()
                ? "Its vote may have to wait for the controller voters " + down + ", which are down."
                : "";
    }
}
