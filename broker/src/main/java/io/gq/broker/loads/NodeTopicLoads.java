package io.gq.broker.loads;

import io.gq.broker.node.FeatureContext;
import io.gq.broker.service.ControllerTopicService;
import io.gq.core.NodeId;
import io.grpc.BindableService;
import java.util.Map;
import java.util.function.Supplier;

/** Wires the loading of topics, which only gRPC offers. */
public final class NodeTopicLoads {

    private NodeTopicLoads() {}

    public static BindableService wire(
            FeatureContext node, ControllerTopicService topics, Supplier<Map<NodeId, Long>> roomBytes) {
        var env = new PartitionLoadService.Environment(
                node.router(),
                node.state().images(),
                node.proposals(),
                node.changes(),
                topics,
                node.room(),
                node.state().tenants(),
                roomBytes,
                node.requestTimeout());
        LoadService service = new AuthorizedLoads(node.permissions(), new PartitionLoadService(env));
        return new LoadsEndpoint(service, node.budgets().produce());
    }
}
