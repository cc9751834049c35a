package io.gq.broker.scaling;

import io.gq.broker.host.KnownRoster;
import io.gq.broker.node.BrokerRuntime;
import io.gq.broker.node.FeatureContext;
import io.gq.broker.node.NodeState;
import io.gq.broker.node.Wired;
import io.gq.broker.peer.ControllerClient;
import io.gq.broker.peer.ReplicaClient;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.service.ScalingService;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** Wires the service, the duty and the metrics of drains and rebalancing. */
public record NodeScaling(FeatureContext node, KnownRoster roster, Function<FeatureContext, BrokerReports> reportsOf) {

    public Wired<ScalingService> wire(ControllerClient controller, ReplicaClient replicas, BooleanSupplier stopping) {
        BrokerRuntime runtime = node.runtime();
        NodeState state = node.state();
        Executor executor = runtime.threads().calls();
        BrokerReports reports = reportsOf.apply(node);
        new ScalingDuty(new ScalingDuty.Environment(
                        runtime.live()::current,
                        state.member()::controllerReplica,
                        state.images(),
                        roster,
                        node.proposals(),
                        controller,
                        replicas,
                        reports,
                        runtime.scheduler(),
                        executor,
                        runtime.nanoClock(),
                        stopping))
                .start();
        ScalingMeters.register(
                runtime.metrics(), () -> DrainProgress.of(state.images().image(), roster.voters(), reports));
        return Wired.of(service(node), service(node.dryRun()), ScalingEndpoint::new);
    }

    private ScalingService service(FeatureContext context) {
        return new AuthorizedScaling(
                node.permissions().authorizer(),
                new ControllerScalingService(
                        node.state().images(),
                        node.proposals(),
                        context.changes(),
                        reportsOf.apply(context),
                        this::barrier,
                        roster::voters,
                        node.runtime().threads().calls()));
    }

    private CompletableFuture<Void> barrier() {
        return node.state()
                .member()
                .controllerReplica()
                .map(replica -> replica.readBarrier(node.requestTimeout().dividedBy(4)))
                .orElseGet(() -> CompletableFuture.failedFuture(new BrokerException(
                        ErrorCode.NOT_READY,
                        "Broker " + node.runtime().node() + " has not joined the controller group yet.")));
    }
}
