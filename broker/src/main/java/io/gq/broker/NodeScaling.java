package io.gq.broker;

import io.gq.broker.host.KnownRoster;
import io.gq.broker.metrics.ScalingMeters;
import io.gq.broker.peer.ControllerClient;
import io.gq.broker.peer.ReplicaClient;
import io.gq.broker.scaling.BrokerReports;
import io.gq.broker.scaling.ControllerScalingService;
import io.gq.broker.scaling.DrainProgress;
import io.gq.broker.scaling.ScalingDuty;
import io.gq.broker.service.MetadataChanges;
import io.gq.controller.ControllerProposals;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.service.ScalingService;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/** Wires the service, the duty and the metrics of drains and rebalancing. */
record NodeScaling(BrokerRuntime runtime, NodeState state, KnownRoster roster, BrokerReports reports) {

    ScalingService start(
            ControllerProposals proposals,
            ControllerClient controller,
            ReplicaClient replicas,
            MetadataChanges changes,
            BooleanSupplier stopping) {
        Executor executor = runtime.threads().calls();
        new ScalingDuty(new ScalingDuty.Environment(
                        runtime.live()::current,
                        state.member()::controllerReplica,
                        state.images(),
                        roster,
                        proposals,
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
        return new ControllerScalingService(
                state.images(), proposals, changes, reports, this::barrier, roster::voters, executor);
    }

    private CompletableFuture<Void> barrier() {
        return state.member()
                .controllerReplica()
                .map(replica -> replica.readBarrier(
                        runtime.config().cluster().requestTimeout().dividedBy(4)))
                .orElseGet(() -> CompletableFuture.failedFuture(new BrokerException(
                        ErrorCode.NOT_READY,
                        "Broker " + runtime.node() + " has not joined the controller group yet.")));
    }
}
