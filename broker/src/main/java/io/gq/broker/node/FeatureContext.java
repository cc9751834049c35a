package io.gq.broker.node;

import io.gq.broker.host.HostedPartition;
import io.gq.broker.host.HostedPartitions;
import io.gq.broker.peer.PeerClients;
import io.gq.broker.peer.ReplicaClient;
import io.gq.broker.security.Permissions;
import io.gq.broker.service.DiskRoom;
import io.gq.broker.service.MetadataChanges;
import io.gq.broker.service.Router;
import io.gq.controller.ControllerProposals;
import io.gq.core.service.ProcessBudgets;
import io.gq.raft.GroupReplica;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/** The parts of a broker that the wiring of its features shares. A service gets every means to make a change from here. */
public record FeatureContext(
        BrokerRuntime runtime,
        NodeState state,
        Router router,
        HostedPartitions hosted,
        Supplier<Optional<GroupReplica>> controllerReplica,
        Supplier<String> clusterId,
        PeerClients clients,
        ControllerProposals proposals,
        MetadataChanges changes,
        DiskRoom room,
        ProcessBudgets budgets,
        Permissions permissions) {

    /** Returns the context for the second instance of a service, which serves dry runs: none of its means can change anything. */
    public FeatureContext dryRun() {
        return new FeatureContext(
                runtime,
                state,
                router.readOnly(),
                hosted.readOnly(),
                () -> controllerReplica.get().map(replica -> HostedPartition.readOnly(replica)),
                clusterId,
                clients.readOnly(),
                proposals,
                changes.dryRun(),
                room,
                budgets,
                permissions);
    }

    public ReplicaClient replicas() {
        return new ReplicaClient(clusterId, clients);
    }

    public Duration requestTimeout() {
        return runtime.config().cluster().requestTimeout();
    }
}
