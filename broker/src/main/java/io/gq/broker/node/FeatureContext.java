package io.gq.broker.node;

import io.gq.broker.peer.PeerClients;
import io.gq.broker.security.Permissions;
import io.gq.broker.service.DiskRoom;
import io.gq.broker.service.MetadataChanges;
import io.gq.broker.service.Router;
import io.gq.broker.service.RunMode;
import io.gq.controller.ControllerProposals;
import io.gq.core.service.ProcessBudgets;
import java.time.Duration;

/** The parts of a broker that the wiring of its features shares. */
public record FeatureContext(
        BrokerRuntime runtime,
        NodeState state,
        Router router,
        PeerClients clients,
        ControllerProposals proposals,
        MetadataChanges changes,
        DiskRoom room,
        ProcessBudgets budgets,
        Permissions permissions,
        RunMode mode) {

    /** Returns the context for the second instance of a service, which serves dry runs. */
    public FeatureContext dryRun() {
        return new FeatureContext(
                runtime, state, router, clients, proposals, changes.dryRun(), room, budgets, permissions, RunMode.DRY);
    }

    public Duration requestTimeout() {
        return runtime.config().cluster().requestTimeout();
    }
}
