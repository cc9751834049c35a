package io.gq.broker.queues;

import io.gq.broker.letters.ClusterLetterTopic;
import io.gq.broker.letters.DeadLetters;
import io.gq.broker.letters.LetterSink;
import io.gq.broker.limits.SharedLimits;
import io.gq.broker.node.BrokerRuntime;
import io.gq.broker.node.FeatureContext;
import io.gq.broker.node.NodeState;
import io.gq.broker.node.NodeThreads;
import io.gq.broker.node.Wired;
import io.gq.broker.peer.QueuePeer;
import io.gq.broker.peer.QueuePeerClient;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.service.GroupService;
import io.gq.core.service.QueueService;
import io.gq.core.service.TopicService;
import io.gq.partition.leader.queue.QueueLeader;
import java.util.concurrent.CompletableFuture;

/** Assembles a node's queue services. */
public final class NodeQueues {

    private final FeatureContext node;
    private final QueueMetrics metrics;
    private final LedQueues queues;
    private final Instance real;
    private final Instance dryRun;

    private volatile LetterSink discarded = (queue, policy, record, dead) ->
            CompletableFuture.failedFuture(new BrokerException(ErrorCode.NOT_READY, "The broker is starting."));

    private record Instance(ClusterLetterTopic.Cluster cluster, LeaderQueueService service) {}

    /** Starts to lead queues. */
    public NodeQueues(
            FeatureContext node, TopicService topics, TopicService authorizedTopics, TopicService dryRunTopics) {
        this.node = node;
        BrokerRuntime runtime = node.runtime();
        NodeState state = node.state();
        ClusterLetterTopic.Cluster cluster = cluster(node, topics);
        NodeThreads threads = runtime.threads();
        metrics = new QueueMeters(runtime.metrics());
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
                        (queue, policy, record, dead) -> discarded.accept(queue, policy, record, dead),
                        new SharedLimits.Environment(
                                state.images(), state.leaders(), cluster.peers(), runtime.nanoClock(), threads.reads()),
                        runtime.startedNs(),
                        metrics),
                state.led());
        JobBatchCensus census = new JobBatchCensus(state.leaders(), cluster.peers());
        var unused = state.led().add("batches", (replica, term) -> new JobBatchDuty(queues, census, outside, replica));
        var unusedChildren = state.led()
                .add("children", (replica, term) -> new ChildrenDuty(queues, census, state.clock(), replica));
        QueueMeters.register(runtime.metrics(), queues::depths);
        state.flows().add(() -> QueueFlows.read(state.images().image(), queues));
        real = instance(node, cluster, queues, authorizedTopics);
        FeatureContext readOnly = node.dryRun();
        dryRun = instance(readOnly, cluster(readOnly, dryRunTopics), queues.readOnly(), dryRunTopics);
    }

    private static ClusterLetterTopic.Cluster cluster(FeatureContext context, TopicService topics) {
        return new ClusterLetterTopic.Cluster(
                context.state().images(),
                context.state().leaders(),
                new QueuePeerClient(context.clusterId(), context.clients(), context.requestTimeout()),
                context.proposals(),
                context.changes(),
                topics,
                context.requestTimeout(),
                context.runtime().threads().waits());
    }

    private Instance instance(
            FeatureContext context, ClusterLetterTopic.Cluster cluster, LedQueues led, TopicService authorizedTopics) {
        BrokerRuntime runtime = context.runtime();
        NodeState state = context.state();
        QueueSync sync = new QueueSync(
                runtime.scheduler(), cluster.peers(), state.leaders(), state::heardLately, cluster.timeout());
        QueueAdmin admin = new QueueAdmin(
                state.images(),
                context.proposals(),
                context.changes(),
                authorizedTopics,
                sync,
                state.clock(),
                cluster.timeout());
        var env = new LeaderQueueService.Environment(
                state.images(),
                context.room(),
                state.tenants(),
                runtime.scheduler(),
                runtime.nanoClock(),
                runtime.threads().reads(),
                metrics,
                new JobBatchCensus(state.leaders(), cluster.peers()));
        return new Instance(cluster, new LeaderQueueService(env, admin, led));
    }

    public Wired<QueueService> wire() {
        return Wired.of(
                new AuthorizedQueues(node.permissions(), real.service()),
                new AuthorizedQueues(node.permissions(), dryRun.service()),
                service -> new QueuesEndpoint(service, node.budgets().fetch()));
    }

    /** What AMQP needs. */
    public UncheckedQueues unchecked() {
        return new UncheckedQueues(queues, real.service());
    }

    /** Sets where the dead records of queues with {@code dead_letters=discard} go. They wait until then. */
    public void discardTo(LetterSink sink) {
        discarded = sink;
    }

    /** What the share groups of Kafka's protocol need. */
    public record Shares(ShareQueues queues, ShareDelivery delivery) {}

    public Shares shares() {
        return shares(real);
    }

    public Shares dryRunShares() {
        return shares(dryRun);
    }

    private Shares shares(Instance instance) {
        return new Shares(
                new ShareQueues(
                        instance.cluster(),
                        node.runtime().random(),
                        instance.service().admin()),
                instance.service().shareDelivery());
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
                node.requestTimeout());
    }
}
