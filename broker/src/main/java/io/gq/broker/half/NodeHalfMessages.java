package io.gq.broker.half;

import io.gq.broker.node.FeatureContext;
import io.gq.broker.node.NodeState;
import io.gq.broker.node.Wired;
import io.gq.core.service.HalfMessageService;
import java.util.function.BooleanSupplier;

/** Wires half messages. */
public final class NodeHalfMessages {

    private NodeHalfMessages() {}

    public static Wired<HalfMessageService> wire(FeatureContext node, BooleanSupplier stopping) {
        NodeState state = node.state();
        HalfMessageMeters.register(node.runtime().metrics(), state.hosted(), state.clock());
        return Wired.of(service(node, stopping), service(node.dryRun(), stopping), HalfMessagesEndpoint::new);
    }

    private static HalfMessageService service(FeatureContext node, BooleanSupplier stopping) {
        NodeState state = node.state();
        var env = new PartitionHalfMessageService.Environment(
                node.router(),
                node.hosted(),
                state.images(),
                node.proposals()::configInForce,
                node.room(),
                state.tenants(),
                node.budgets().produce(),
                stopping,
                node.runtime().scheduler(),
                node.runtime().threads().reads());
        return new AuthorizedHalfMessages(node.permissions(), new PartitionHalfMessageService(env));
    }
}
