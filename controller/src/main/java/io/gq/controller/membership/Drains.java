package io.gq.controller.membership;

import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.PartitionImage;
import io.gq.controller.image.TopicImage;
import io.gq.core.NodeId;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Whether a broker can be drained, and whether it has been. Applying a command depends on these rules. */
public final class Drains {

    private Drains() {}

    /** Why the broker's replicas or vote cannot move at present, with what to do about it. */
    public static Optional<String> obstacle(ClusterImage image, NodeId node) {
        Set<NodeId> spare = new HashSet<>(image.availableNodes());
        spare.remove(node);
        for (TopicImage topic : image.topics()) {
            for (PartitionImage partition : topic.partitions()) {
                if (!holds(partition, node)) {
                    continue;
                }
                String name = "Partition " + topic.name() + "-" + partition.partition();
                if (!hasQuorum(image, partition)) {
                    return Optional.of(name + " has no quorum among its replicas " + partition.replicas()
                            + ". Start their brokers or delete the topic.");
                }
                int places = places(image, partition.target(), node, spare);
                if (places < partition.target().size()) {
                    return Optional.of(name + " has a replica count of "
                            + partition.target().size() + ", but only " + places
                            + " other broker(s) can hold it. Add a broker first.");
                }
            }
        }
        List<NodeId> voters = image.roster().voters();
        int needed = Math.min(VoterSelection.FAULT_TOLERANT, voters.size());
        int places = places(image, voters, node, spare);
        return places < needed
                ? Optional.of("The controller needs " + needed + " voter(s), but only " + places
                        + " other broker(s) can vote. Add a broker first.")
                : Optional.empty();
    }

    /** The other brokers that could form a group: the spare ones, and members that are down but stay. */
    private static int places(ClusterImage image, List<NodeId> members, NodeId leaving, Set<NodeId> spare) {
        return spare.size()
                + (int) members.stream()
                        .filter(node -> !node.equals(leaving) && !spare.contains(node) && image.isActive(node))
                        .count();
    }

    /** A broker that is running must also have deleted the files of its former replicas. */
    public static boolean isDrained(ClusterImage image, NodeId node) {
        boolean alive = image.isAlive(node);
        return !image.roster().possibleVoters().contains(node)
                && image.topics().stream()
                        .flatMap(topic -> topic.partitions().stream())
                        .noneMatch(partition -> holds(partition, node)
                                || (alive && partition.assignment().retired().containsKey(node)));
    }

    public static boolean hasQuorum(ClusterImage image, PartitionImage partition) {
        return partition.replicas().stream().filter(image::isAlive).count()
                > partition.replicas().size() / 2;
    }

    /** A broker that is down and that the partition's move is waiting for. */
    public static Optional<NodeId> awaited(ClusterImage image, PartitionImage partition) {
        return partition.target().stream()
                .filter(node -> !partition.replicas().contains(node) && !image.isAlive(node))
                .findFirst();
    }

    private static boolean holds(PartitionImage partition, NodeId node) {
        return partition.hasReplicaOn(node) || partition.target().contains(node);
    }
}
