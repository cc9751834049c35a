package io.gq.broker;

import io.gq.broker.host.ClusterMember;
import io.gq.broker.host.FirstElections;
import io.gq.broker.host.HostedClaims;
import io.gq.broker.host.HostedVoters;
import io.gq.broker.host.NodeHost;
import io.gq.broker.host.OwnDisk;
import io.gq.broker.metrics.MeshMeters;
import io.gq.broker.node.BrokerRuntime;
import io.gq.broker.node.NodeState;
import io.gq.broker.node.NodeThreads;
import io.gq.broker.peer.ElectionDriver;
import io.gq.broker.peer.Heartbeats;
import io.gq.broker.peer.Mesh;
import io.gq.core.Feature;
import io.gq.core.NodeId;
import io.gq.core.time.ClockAgreement;
import io.gq.proto.v1.HeartbeatRequest;
import io.gq.raft.GroupHost;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** How this node and the other brokers watch each other: heartbeats report their state, and the mesh starts elections when one fails. */
final class NodeLiveness {

    /** After such a silence, connections are assumed to be stuck. */
    private static final long LONG_SILENCE_NANOS = Duration.ofSeconds(1).toNanos();

    /** Months of drift where nothing sets the clocks, and next to nothing beside what is deleted for its age. */
    private static final Duration CLOCKS_APART_MAX = Duration.ofMinutes(5);

    /** Within it a machine that has started with a wrong clock has asked a time server. */
    private static final Duration CLOCK_SETTLING = Duration.ofMinutes(5);

    private static final Duration CLOCK_INTERVAL = Duration.ofSeconds(1);

    /** Until the first reading, there is no steady time to continue from. */
    private static final Duration FIRST_CLOCK_INTERVAL = Duration.ofMillis(100);

    final FirstElections firstElections;
    final Heartbeats heartbeats;
    final Mesh mesh;
    final ClockAgreement time;

    private final BrokerRuntime runtime;
    private final NodeState state;
    private final Joining cluster;
    private final NodeHost host;
    private final OwnDisk disk;

    NodeLiveness(BrokerRuntime runtime, NodeState state, Joining cluster, NodeHost host, NodeUtilization utilization) {
        this.runtime = runtime;
        this.state = state;
        this.cluster = cluster;
        this.host = host;
        NodeThreads threads = runtime.threads();
        firstElections = new FirstElections(runtime.node(), runtime.scheduler(), threads.candidates());
        heartbeats = new Heartbeats(
                runtime.node(),
                cluster.membership().clusterId(),
                runtime.clock().millis(),
                () -> heartbeat(utilization),
                new HostedClaims(state.hosted(), state.member()),
                state.followerReads()::report,
                this::others,
                cluster.clients(),
                state.peers(),
                state.leaders(),
                firstElections::heard,
                state.redirects()::heard,
                runtime.scheduler(),
                runtime.nanoClock(),
                runtime.config().cluster().heartbeatInterval(),
                state.silence());
        disk = new OwnDisk(
                () -> OwnDisk.waiting(host.rafts()),
                host.diskCalls(),
                runtime.config().mesh().diskStall(),
                threads.meshScheduler(),
                threads.calls(),
                runtime.nanoClock());
        mesh = createMesh(threads);
        runtime.metrics()
                .counter(
                        "gq_raft_vote_requests",
                        "Requests for a vote or a pre-vote that this broker's replicas received",
                        Map.of(),
                        () -> host.rafts().stream()
                                .mapToLong(GroupHost::voteRequests)
                                .sum());
        time = new ClockAgreement(
                runtime.clock(),
                runtime.nanoClock(),
                this::otherBrokers,
                state.peers()::clock,
                CLOCKS_APART_MAX,
                CLOCK_SETTLING);
    }

    /** Failover has its own threads and connections, apart from those that carry records. */
    private Mesh createMesh(NodeThreads threads) {
        HostedVoters voters = new HostedVoters(host, state.hosted());
        ElectionDriver driver = new ElectionDriver(
                runtime.node(),
                runtime.config().mesh(),
                voters,
                () -> mesh.alive(),
                (to, obituary) -> mesh.post(to, obituary),
                state.leaders()::silent,
                threads.elections(),
                threads.meshScheduler(),
                runtime.nanoClock(),
                new MeshMeters(runtime.metrics(), state.member()::mesh));
        return new Mesh(
                cluster.self(),
                cluster.membership().clusterId(),
                runtime.config().mesh(),
                new Mesh.Environment(
                        threads.mesh(),
                        threads.meshScheduler(),
                        runtime.nanoClock(),
                        this::others,
                        voters::lastAppendNanos,
                        disk,
                        state.peers(),
                        cluster.openMeshChannels()),
                verdict -> {
                    driver.changed(verdict);
                    if (!verdict.alive()) {
                        host.rafts().forEach(GroupHost::expectElections);
                    } else if (verdict.silentNanos() > LONG_SILENCE_NANOS) {
                        reconnect(verdict.node());
                    }
                },
                driver::heard);
    }

    void start() {
        heartbeats.start();
        disk.start();
        mesh.start();
        host.rafts().forEach(raft -> raft.judgeBrokersBy(mesh::health));
        awaitClock();
        runtime.scheduler().every(CLOCK_INTERVAL, this::followClock);
    }

    /**
     * The steady time continues from the last reading that a majority agreed with. Any broker may become a leader after its clock was set,
     * so each takes readings while nothing is due. A broker that has yet to load the list of brokers must not believe that it is alone.
     */
    private boolean followClock() {
        boolean alone = cluster.roster().voters().stream().allMatch(runtime.node()::equals);
        return (alone || !otherBrokers().isEmpty()) && time.steadyMs().isPresent();
    }

    private void awaitClock() {
        if (!followClock() && !state.stopping()) {
            runtime.scheduler().after(FIRST_CLOCK_INTERVAL, this::awaitClock);
        }
    }

    /** Tells the others to treat this node as failed, as it soon will be. Heartbeats continue. */
    void leaveMesh() {
        disk.stop();
        mesh.stop();
    }

    private Heartbeats.Self heartbeat(NodeUtilization utilization) {
        ClusterMember member = state.member().get().orElseThrow();
        HeartbeatRequest.Builder identity = HeartbeatRequest.newBuilder()
                .setIncarnation(cluster.self().incarnation())
                .setProcessEpoch(member.registration().processEpoch())
                .putAllListeners(cluster.listeners())
                .setImageVersion(state.images().image().version())
                .setWallClockMs(runtime.clock().millis())
                .setVersion(Broker.VERSION)
                .setFeatureLevel(Feature.LEVEL_KNOWN);
        return new Heartbeats.Self(identity, firstElections.leaderless(), utilization.told(), state.stopping());
    }

    /** Requests in flight to a node that was unresponsive may wait for TCP's long timer, so all connections to it are replaced. */
    private void reconnect(NodeId node) {
        host.rafts().forEach(raft -> raft.reconnect(node));
        cluster.clients().reconnect(node);
        heartbeats.reconnected(node);
    }

    /** Includes nodes that have not joined yet. */
    private Set<NodeId> others() {
        Set<NodeId> others = otherBrokers();
        others.addAll(cluster.roster().voters());
        others.addAll(state.peers().addresses().keySet());
        others.remove(runtime.node());
        return others;
    }

    private Set<NodeId> otherBrokers() {
        Set<NodeId> brokers = new HashSet<>();
        state.images().image().brokers().forEach(b -> brokers.add(b.node()));
        brokers.remove(runtime.node());
        return brokers;
    }
}
