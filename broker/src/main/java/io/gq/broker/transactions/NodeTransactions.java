package io.gq.broker.transactions;

import io.gq.broker.groups.ShardedGroupService;
import io.gq.broker.node.BrokerRuntime;
import io.gq.broker.node.FeatureContext;
import io.gq.broker.node.NodeState;
import io.gq.broker.node.Wired;
import io.gq.broker.service.PartitionProduceService;
import io.gq.broker.service.ProducerIds;
import io.gq.coordinator.TransactionCluster;
import io.gq.core.service.DryRun;
import io.gq.core.service.Principal;
import io.gq.core.service.TransactionService;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Assembles a node's transaction services. */
public final class NodeTransactions {

    private final TransactionRouter peers;
    private final FeatureContext node;
    private final ShardedGroupService shards;
    private final OrphanedTransactions orphans;

    /** Starts to check for orphaned transactions; that ends with the runtime's scheduler. */
    public NodeTransactions(FeatureContext node, ShardedGroupService shards, ProducerIds producerIds) {
        this.node = node;
        this.shards = shards;
        peers = router(node, shards, producerIds::take);
        orphans = new OrphanedTransactions(node.hosted(), peers);
        orphans.start(node.runtime().scheduler());
    }

    private static TransactionRouter router(
            FeatureContext node, ShardedGroupService shards, Supplier<CompletableFuture<Long>> producerIds) {
        BrokerRuntime runtime = node.runtime();
        NodeState state = node.state();
        return new TransactionRouter(
                runtime.node(),
                state.images(),
                state.leaders(),
                new LocalTransactionPeer(node.router(), shards, node.requestTimeout()),
                node.clients()
                        .separate(runtime.network()
                                .peersInRounds(runtime.threads().rounds())),
                producerIds,
                state.clock(),
                state.pauseGate(),
                new Deadline(runtime.scheduler(), node.requestTimeout()));
    }

    public OrphanedTransactions orphans() {
        return orphans;
    }

    public TransactionCluster cluster() {
        return peers;
    }

    public Wired<TransactionService> wire(PartitionProduceService produce, PartitionProduceService dryRunProduce) {
        TransactionService unchecked = service(peers, produce);
        TransactionMeters.register(
                node.runtime().metrics(), node.runtime().clock(), () -> unchecked.list(Principal.ANONYMOUS));
        TransactionRouter readOnly =
                router(node.dryRun(), shards.readOnly(), () -> CompletableFuture.failedFuture(DryRun.passed()));
        return Wired.of(
                new AuthorizedTransactions(node.permissions(), unchecked),
                new AuthorizedTransactions(node.permissions(), service(readOnly, dryRunProduce)),
                TransactionsEndpoint::new,
                new TransactionPeerEndpoint(peers.images(), peers.local()));
    }

    private TransactionService service(TransactionRouter router, PartitionProduceService produce) {
        return new ShardedTransactions(router, produce, node.state().tenants(), node.proposals()::configInForce);
    }
}
