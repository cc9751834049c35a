package io.gq.broker.transactions;

import io.gq.broker.groups.ShardedGroupService;
import io.gq.broker.grpc.DryRunMethods;
import io.gq.broker.node.BrokerRuntime;
import io.gq.broker.node.FeatureContext;
import io.gq.broker.node.NodeState;
import io.gq.broker.node.Wired;
import io.gq.broker.service.DryRunService;
import io.gq.broker.service.PartitionProduceService;
import io.gq.broker.service.ProducerIds;
import io.gq.broker.service.RunMode;
import io.gq.coordinator.TransactionCluster;
import io.gq.core.service.Principal;
import io.gq.core.service.TransactionService;
import io.gq.proto.v1.TransactionsGrpc;

/** Assembles a node's transaction services. */
public final class NodeTransactions {

    private final TransactionRouter peers;
    private final FeatureContext node;
    private final OrphanedTransactions orphans;

    /** Starts to check for orphaned transactions; that ends with the runtime's scheduler. */
    public NodeTransactions(FeatureContext node, ShardedGroupService shards, ProducerIds producerIds) {
        this.node = node;
        BrokerRuntime runtime = node.runtime();
        NodeState state = node.state();
        peers = new TransactionRouter(
                runtime.node(),
                state.images(),
                state.leaders(),
                new LocalTransactionPeer(node.router(), shards, node.requestTimeout()),
                node.clients().separate(),
                producerIds::take,
                state.clock(),
                state.pauseGate(),
                new Deadline(runtime.scheduler(), node.requestTimeout()));
        orphans = new OrphanedTransactions(state.hosted(), peers);
        orphans.start(runtime.scheduler());
    }

    public OrphanedTransactions orphans() {
        return orphans;
    }

    public TransactionCluster cluster() {
        return peers;
    }

    public Wired<TransactionService> wire(PartitionProduceService produce, PartitionProduceService dryRunProduce) {
        TransactionService unchecked = service(produce, RunMode.REAL);
        TransactionMeters.register(
                node.runtime().metrics(), node.runtime().clock(), () -> unchecked.list(Principal.ANONYMOUS));
        TransactionService service = new AuthorizedTransactions(node.permissions(), unchecked);
        return Wired.of(
                service,
                new TransactionsEndpoint(service),
                DryRunMethods.of(
                        new TransactionsEndpoint(dryRun(dryRunProduce)),
                        TransactionsGrpc.getAbortMethod(),
                        TransactionsGrpc.getAbortInPartitionMethod()),
                new TransactionPeerEndpoint(peers.images(), peers.local()));
    }

    /** Authorizes its callers. */
    public TransactionService dryRun(PartitionProduceService dryRunProduce) {
        return DryRunService.of(
                TransactionService.class,
                new AuthorizedTransactions(node.permissions(), service(dryRunProduce, RunMode.DRY)),
                "produce",
                "abort",
                "abortInPartition");
    }

    private TransactionService service(PartitionProduceService produce, RunMode mode) {
        return new ShardedTransactions(peers, produce, node.state().tenants(), node.proposals()::configInForce, mode);
    }
}
