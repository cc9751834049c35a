package io.gq.broker.half;

import io.gq.broker.grpc.DryRunMethods;
import io.gq.broker.node.FeatureContext;
import io.gq.broker.node.NodeState;
import io.gq.broker.node.Wired;
import io.gq.broker.service.DryRunService;
import io.gq.broker.service.RunMode;
import io.gq.core.service.HalfMessageService;
import io.gq.proto.v1.HalfMessagesGrpc;
import java.util.function.BooleanSupplier;

/** Wires half messages. */
public final class NodeHalfMessages {

    private NodeHalfMessages() {}

    public static Wired<HalfMessageService> wire(FeatureContext node, BooleanSupplier stopping) {
        NodeState state = node.state();
        HalfMessageMeters.register(node.runtime().metrics(), state.hosted(), state.clock());
        var env = new PartitionHalfMessageService.Environment(
                node.router(),
                state.hosted(),
                state.images(),
                node.proposals()::configInForce,
                node.room(),
                state.tenants(),
                node.budgets().produce(),
                stopping,
                node.runtime().scheduler(),
                node.runtime().threads().reads());
        HalfMessageService service =
                new AuthorizedHalfMessages(node.permissions(), new PartitionHalfMessageService(env, RunMode.REAL));
        HalfMessageService dryRun =
                new AuthorizedHalfMessages(node.permissions(), new PartitionHalfMessageService(env, RunMode.DRY));
        return Wired.of(
                service,
                new HalfMessagesEndpoint(service),
                DryRunMethods.of(
                        new HalfMessagesEndpoint(
                                DryRunService.of(HalfMessageService.class, dryRun, "commit", "rollback", "recheck")),
                        HalfMessagesGrpc.getCommitMethod(),
                        HalfMessagesGrpc.getRollbackMethod(),
                        HalfMessagesGrpc.getRecheckMethod()));
    }
}
