package io.gq.kafka.group;

import static io.gq.kafka.group.GroupFields.require;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.gq.core.NodeId;
import io.gq.core.service.Address;
import io.gq.core.service.BrokerDescription;
import io.gq.core.service.ClusterService;
import io.gq.core.service.KafkaGroupService;
import io.gq.core.service.TransactionService;
import io.gq.kafka.api.ApiHandler;
import io.gq.kafka.api.Futures;
import io.gq.kafka.api.KafkaErrors;
import io.gq.kafka.api.RequestContext;
import io.gq.kafka.metadata.CutOffMetadata;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.FindCoordinatorResponseData.Coordinator;
import org.apache.kafka.common.protocol.Errors;

/** FindCoordinator: the coordinator of a group or transactional id is the leader of its shard. */
record FindCoordinatorHandler(KafkaGroupService groups, TransactionService transactions, ClusterService cluster)
        implements ApiHandler<FindCoordinatorRequestData> {

    private static final int BATCHED_VERSION = 4;
    private static final byte GROUP = 0;
    private static final byte TRANSACTION = 1;

    @Override
    public CompletableFuture<FindCoordinatorResponseData> handle(
            RequestContext context, FindCoordinatorRequestData request) {
        boolean batched = context.version() >= BATCHED_VERSION;
        Map<NodeId, Address> addresses = new HashMap<>();
        return Futures.each(
                        batched ? request.coordinatorKeys() : List.of(request.key()),
                        key -> {
                            NodeId node = coordinator(context, request.keyType(), key);
                            Address address = addresses.computeIfAbsent(node, id -> address(context, id));
                            return completedFuture(new Coordinator()
                                    .setKey(key)
                                    .setNodeId(node.value())
                                    .setHost(address.host())
                                    .setPort(address.port()));
                        },
                        FindCoordinatorHandler::failed)
                .thenApply(found -> {
                    if (found.stream().anyMatch(one -> one.errorCode() == Errors.COORDINATOR_NOT_AVAILABLE.code())) {
                        CutOffMetadata.of(cluster, context, ClusterService.NO_TOPICS)
                                .sendClientElsewhere(context);
                    }
                    return batched ? new FindCoordinatorResponseData().setCoordinators(found) : single(found.get(0));
                });
    }

    private NodeId coordinator(RequestContext context, byte keyType, String key) {
        require(
                keyType == GROUP || keyType == TRANSACTION,
                "key type: " + keyType + " (expected: 0 for a group, or 1 for a transactional id)");
        return keyType == GROUP
                ? groups.coordinator(context.principal(), key)
                : transactions.coordinator(context.principal(), key);
    }

    private Address address(RequestContext context, NodeId node) {
        return cluster.metadata(context.principal(), context.listener(), ClusterService.NO_TOPICS).brokers().stream()
                .filter(broker -> broker.node().equals(node))
                .findFirst()
                .map(BrokerDescription::address)
                .orElseThrow(() -> Errors.COORDINATOR_NOT_AVAILABLE.exception(
                        "The coordinator, broker " + node + ", has no listener named '" + context.listener() + "'."));
    }

    private static Coordinator failed(String key, Throwable failure) {
        Errors error = KafkaErrors.ofCoordinator(failure);
        return new Coordinator()
                .setKey(key)
                .setNodeId(-1)
                .setPort(-1)
                .setErrorCode((error == Errors.NOT_COORDINATOR ? Errors.COORDINATOR_NOT_AVAILABLE : error).code())
                .setErrorMessage(KafkaErrors.message(failure));
    }

    private static FindCoordinatorResponseData single(Coordinator found) {
        // Kafka sets a message for a success only in these versions.
        return new FindCoordinatorResponseData()
                .setErrorCode(found.errorCode())
                .setErrorMessage(found.errorCode() == Errors.NONE.code() ? Errors.NONE.message() : found.errorMessage())
                .setNodeId(found.nodeId())
                .setHost(found.host())
                .setPort(found.port());
    }
}
