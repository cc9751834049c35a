package io.gq.broker;

import io.gq.broker.groups.QueueShareGroups;
import io.gq.broker.groups.ShardedClassicGroups;
import io.gq.broker.groups.ShardedGroupService;
import io.gq.broker.groups.ShardedKafkaGroups;
import io.gq.broker.letters.ClusterLetterTopic;
import io.gq.broker.letters.DeadLetters;
import io.gq.broker.limits.SharedLimits;
import io.gq.broker.metrics.QueueMeters;
import io.gq.broker.peer.QueuePeer;
import io.gq.broker.queues.LeaderQueueService;
import io.gq.broker.queues.LedQueues;
import io.gq.broker.queues.LocalQueuePeer;
import io.gq.broker.queues.QueueAdmin;
import io.gq.broker.queues.QueueMetrics;
import io.gq.broker.queues.QueueSync;
import io.gq.broker.queues.ShareQueues;
import io.gq.broker.service.DiskRoom;
import io.gq.core.service.ByteBudget;
import io.gq.core.service.GroupProtocols;
import io.gq.core.service.GroupService;
import io.gq.core.service.TopicService;
import io.gq.partition.queue.leader.QueueLeader;

/** Assembles a node's queue services. */
final class NodeQueues {

    private final BrokerRuntime runtime;
    private final NodeState state;
    private final ClusterLetterTopic.Cluster cluster;
    private final DiskRoom room;
    private final QueueMetrics metrics;
    private final LedQueues queues;

    /** Starts to lead queues. */
    NodeQueues(
            BrokerRuntime runtime,
            NodeState state,
            ClusterLetterTopic.Cluster cluster,
            DiskRoom room,
            ByteBudget fetchBudget) {
        this.runtime = runtime;
        this.state = state;
        this.cluster = cluster;
        this.room = room;
        RuntimeThreads threads = runtime.threads();
        metrics = new QueueMeters(runtime.metrics());
        queues = new LedQueues(
                new LedQueues.Environment(
                        state.images(),
                        state.leaders(),
                        new QueueLeader.Outside(
                                state.clock(),
                                runtime.nanoClock(),
                                runtime.random(),
                                threads.reads(),
                                state.member()::steadyMs,
                                state.pauseGate(),
                                fetchBudget),
                        new DeadLetters.Environment(
                                state.images(),
                                runtime.nanoClock(),
                                threads.letters(),
                                threads.letterScans(),
                                metrics::deadLettered),
                        queue -> new ClusterLetterTopic(cluster, queue),
                        new SharedLimits.Environment(
                                state.images(), state.leaders(), cluster.peers(), runtime.nanoClock(), threads.reads()),
                        runtime.startedNs(),
                        metrics),
                state.led());
        QueueMeters.register(runtime.metrics(), queues::depths);
    }

    LeaderQueueService service(TopicService authorizedTopics) {
        QueueSync sync = new QueueSync(
                runtime.scheduler(), cluster.peers(), state.leaders(), state::heardLately, cluster.timeout());
        return new LeaderQueueService(
                new LeaderQueueService.Environment(
                        state.images(),
                        room,
                        state.tenants(),
                        runtime.scheduler(),
                        runtime.nanoClock(),
                        runtime.threads().reads(),
                        metrics),
                new QueueAdmin(
                        state.images(),
                        cluster.proposals(),
                        cluster.changes(),
                        authorizedTopics,
                        sync,
                        cluster.timeout()),
                queues);
    }

    GroupProtocols groupProtocols(ShardedGroupService groups, LeaderQueueService service) {
        ShareQueues shares = new ShareQueues(cluster, runtime.random(), service.admin());
        return new GroupProtocols(
                new ShardedKafkaGroups(state.images(), groups, shares),
                new ShardedClassicGroups(groups),
                new QueueShareGroups(groups, shares, service.shareDelivery()));
    }

    QueuePeer peer(GroupService groups) {
        return new LocalQueuePeer(
                state.images(),
                state.hosted(),
                room,
                state.tenants(),
                queues,
                groups,
                runtime.scheduler(),
                runtime.threads().reads(),
                cluster.timeout());
    }
}
