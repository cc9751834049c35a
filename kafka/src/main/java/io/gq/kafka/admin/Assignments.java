package io.gq.kafka.admin;

import io.gq.core.ErrorCode;
import io.gq.core.NodeId;
import io.gq.kafka.api.KafkaErrors;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;

/** Replica lists that a client chose itself. */
final class Assignments {
    private Assignments() {}

    static List<NodeId> nodes(List<Integer> brokerIds) {
        if (brokerIds.isEmpty()
                || brokerIds.stream().anyMatch(id -> id < 1)
                || Set.copyOf(brokerIds).size() < brokerIds.size()) {
            throw Errors.INVALID_REPLICA_ASSIGNMENT.exception(
                    "replicas: " + brokerIds + " (expected: one or more distinct broker ids)");
        }
        return brokerIds.stream().map(NodeId::new).toList();
    }

    static Errors error(Throwable failure) {
        return KafkaErrors.is(failure, ErrorCode.INVALID_REPLICAS) || KafkaErrors.is(failure, ErrorCode.UNKNOWN_BROKER)
                ? Errors.INVALID_REPLICA_ASSIGNMENT
                : KafkaErrors.of(failure);
    }
}
