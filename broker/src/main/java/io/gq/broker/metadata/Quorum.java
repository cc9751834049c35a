package io.gq.broker.metadata;

import io.gq.controller.image.Assignment;
import io.gq.controller.image.PartitionImage;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.NodeId;
import io.gq.core.TopicPartition;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Whether so many replicas of a partition are heard of that one of them can lead. */
public final class Quorum {

    private Quorum() {}

    /** NO_QUORUM with the nodes that are missing; empty where enough are heard of. */
    public static Optional<BrokerException> missing(
            TopicPartition name, PartitionImage partition, Predicate<NodeId> heard) {
        // During a step of a move, the group may need a majority both with and without the step's replica.
        Assignment assignment = partition.assignment();
        List<NodeId> settled = assignment.afterStep().stream()
                .filter(node -> !assignment.isAdding(node))
                .toList();
        return missing(name, settled, heard).or(() -> missing(name, assignment.hosts(), heard));
    }

    private static Optional<BrokerException> missing(
            TopicPartition name, List<NodeId> voters, Predicate<NodeId> heard) {
        List<NodeId> missing = voters.stream().filter(heard.negate()).toList();
        int replicas = voters.size();
        int needed = replicas / 2 + 1;
        if (replicas - missing.size() >= needed) {
            return Optional.empty();
        }
        return Optional.of(new BrokerException(
                ErrorCode.NO_QUORUM,
                name + " has no quorum: " + (replicas - missing.size()) + " of " + replicas
                        + " replicas alive, missing nodes " + missing + "; at least " + needed + " are required"));
    }
}
