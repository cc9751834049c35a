package io.gq.broker;

import io.gq.broker.groups.ShardedGroupService;
import io.gq.broker.peer.PeerClients;
import io.gq.broker.peer.TransactionPeerClient;
import io.gq.broker.service.PartitionProduceService;
import io.gq.broker.service.ProducerIds;
import io.gq.broker.service.Router;
import io.gq.broker.service.TenantStorage;
import io.gq.broker.transactions.Deadline;
import io.gq.broker.transactions.LocalTransactionPeer;
import io.gq.broker.transactions.OrphanedTransactions;
import io.gq.broker.transactions.ShardedTransactions;
import io.gq.broker.transactions.TransactionPeerEndpoint;
import io.gq.broker.transactions.TransactionRouter;
import io.gq.controller.ControllerProposals;
import io.gq.coordinator.TransactionCluster;
import io.gq.core.service.TransactionService;

/** Assembles a node's transaction services. */
final class NodeTransactions {

    private final TransactionRouter peers;
    private final TenantStorage tenants;
    private final OrphanedTransactions orphans;

    /** Starts to check for orphaned transactions; that ends with the runtime's scheduler. */
    NodeTransactions(
            BrokerRuntime runtime,
            NodeState state,
            Router router,
            ShardedGroupService shards,
            PeerClients clients,
            ProducerIds producerIds) {
        peers = new TransactionRouter(
                runtime.node(),
                state.images(),
                state.leaders(),
                new LocalTransactionPeer(
                        router, shards, runtime.config().cluster().requestTimeout()),
                new TransactionPeerClient(
                        clients.separate(), runtime.config().cluster().requestTimeout()),
                producerIds::take,
                state.clock(),
                state.pauseGate(),
                new Deadline(runtime.scheduler(), runtime.config().cluster().requestTimeout()));
        tenants = state.tenants();
        orphans = new OrphanedTransactions(state.hosted(), peers);
        orphans.start(runtime.scheduler());
    }

    OrphanedTransactions orphans() {
        return orphans;
    }

    TransactionCluster cluster() {
        return peers;
    }

    /** The service does not authorize. */
    TransactionService service(PartitionProduceService produce, ControllerProposals proposals) {
        return new ShardedTransactions(peers, produce, tenants, proposals::configInForce);
    }

    TransactionPeerEndpoint endpoint() {
        return new TransactionPeerEndpoint(peers.images(), peers.local());
    }
}
