package io.gq.broker.queues;

import io.gq.broker.grpc.DryRunMethods;
import io.gq.broker.letters.ClusterLetterTopic;
import io.gq.broker.letters.DeadLetters;
import io.gq.broker.limits.SharedLimits;
import io.gq.broker.node.BrokerRuntime;
import io.gq.broker.node.FeatureContext;
import io.gq.broker.node.NodeState;
import io.gq.broker.node.NodeThreads;
import io.gq.broker.node.Wired;
import io.gq.broker.peer.QueuePeer;
import io.gq.broker.peer.QueuePeerClient;
import io.gq.broker.service.DryRunService;
import io.gq.core.service.GroupService;
import io.gq.core.service.QueueService;
import io.gq.core.service.TopicService;
import io.gq.partition.leader.queue.QueueLeader;
import io.gq.proto.v1.QueuesGrpc;

/** Assembles a node's queue services. */
public final class NodeQueues {

    private final FeatureContext node;
    private final ClusterLetterTopic.Cluster cluster;
    private final LedQueues queues;
    private final QueueSync sync;
    private final LeaderQueueService.Environment env;
    private final LeaderQueueService service;

    /** Starts to lead queues. */
    public NodeQueues(FeatureContext node, QueuePeerClient peers, TopicService topics, TopicService authorizedTopics) {
        this.node = node;
        BrokerRuntime runtime = node.runtime();
        NodeState state = node.state();
        cluster = new ClusterLetterTopic.Cluster(
                state.images(),
                state.leaders(),
                peers,
                node.proposals(),
                node.changes(),
                topics,
                node.requestTimeout(),
                runtime.threads().waits());
        NodeThreads threads = runtime.threads();
        QueueMetrics metrics = new QueueMeters(runtime.metrics());
        QueueLeader.Outside outside = new QueueLeader.Outside(
                state.clock(),
                runtime.nanoClock(),
                runtime.random(),
                threads.reads(),
                state.member()::steadyMs,
                state.pauseGate(),
                node.budgets().fetch());
        queues = new LedQueues(
                new LedQueues.Environment(
                        state.images(),
                        state.leaders(),
                        outside,
                        new DeadLetters.Environment(
                                state.images(),
                                runtime.nanoClock(),
                                threads.letters(),
                                threads.letterScans(),
                                threads.waits(),
                                metrics::deadLettered),
                        queue -> new ClusterLetterTopic(cluster, queue),
                        new SharedLimits.Environment(
                                state.images(), state.leaders(), cluster.peers(), runtime.nanoClock(), threads.reads()),
                        runtime.startedNs(),
                        metrics),
                state.led());
        BatchCensus census = new BatchCensus(state.leaders(), peers);
        var unused = state.led().add("batches", (replica, term) -> new BatchDuty(queues, census, outside, replica));
        QueueMeters.register(runtime.metrics(), queues::depths);
        state.flows().add(() -> QueueFlows.read(state.images().image(), queues.depths()));
        sync = new QueueSync(
                runtime.scheduler(), cluster.peers(), state.leaders(), state::heardLately, cluster.timeout());
        env = new LeaderQueueService.Environment(
                state.images(),
                node.room(),
                state.tenants(),
                runtime.scheduler(),
                runtime.nanoClock(),
                runtime.threads().reads(),
                metrics,
                census);
        service = service(node, authorizedTopics);
    }

    private LeaderQueueService service(FeatureContext context, TopicService authorizedTopics) {
        QueueAdmin admin = new QueueAdmin(
                env.images(),
                context.proposals(),
                context.changes(),
                authorizedTopics,
                sync,
                context.state().clock(),
                cluster.timeout());
        return new LeaderQueueService(env, admin, queues, context.mode());
    }

    public Wired<QueueService> wire(TopicService dryRunTopics) {
        QueueService authorized = new AuthorizedQueues(node.permissions(), service);
        QueueService dryRun = DryRunService.of(
                QueueService.class,
                new AuthorizedQueues(node.permissions(), service(node.dryRun(), dryRunTopics)),
                "create",
                "validate",
                "alter",
                "delete",
                "purge",
                "cancelCompletions",
                "settle",
                "deadLetters");
        return Wired.of(
                authorized,
                new QueuesEndpoint(authorized, node.budgets().fetch()),
                DryRunMethods.of(
                        new QueuesEndpoint(dryRun, node.budgets().fetch()),
                        QueuesGrpc.getCreateMethod(),
                        QueuesGrpc.getAlterMethod(),
                        QueuesGrpc.getDeleteMethod(),
                        QueuesGrpc.getPurgeMethod(),
                        QueuesGrpc.getSettleMethod(),
                        QueuesGrpc.getRedriveMethod(),
                        QueuesGrpc.getDiscardMethod()));
    }

    public ShareQueues shareQueues() {
        return new ShareQueues(cluster, node.runtime().random(), service.admin());
    }

    public ShareDelivery shareDelivery() {
        return service.shareDelivery();
    }

    public QueuePeer peer(GroupService groups) {
        BrokerRuntime runtime = node.runtime();
        NodeState state = node.state();
        return new LocalQueuePeer(
                state.images(),
                state.hosted(),
                node.room(),
                state.tenants(),
                queues,
                groups,
                runtime.scheduler(),
                runtime.threads().reads(),
                cluster.timeout());
    }
}
