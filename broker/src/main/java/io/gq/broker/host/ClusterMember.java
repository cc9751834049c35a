package io.gq.broker.host;

import io.gq.broker.config.BrokerConfig;
import io.gq.broker.config.LiveConfig;
import io.gq.broker.metadata.ImageHolder;
import io.gq.broker.metadata.LeaderTable;
import io.gq.broker.metadata.PeerTable;
import io.gq.broker.peer.ControllerClient;
import io.gq.broker.peer.Founding;
import io.gq.broker.peer.Heartbeats;
import io.gq.broker.peer.Mesh;
import io.gq.broker.peer.PeerClients;
import io.gq.broker.peer.ReplicaClient;
import io.gq.broker.peer.Replicas;
import io.gq.broker.scrub.ScrubMetrics;
import io.gq.broker.scrub.Scrubber;
import io.gq.controller.ControllerProposals;
import io.gq.controller.image.BrokerImage;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.Wire;
import io.gq.controller.topic.TopicConfig.Durability;
import io.gq.core.BrokerException;
import io.gq.core.Feature;
import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.PeerId;
import io.gq.core.TopicId;
import io.gq.core.replication.Leadership;
import io.gq.core.time.ClockAgreement;
import io.gq.core.time.Scheduler;
import io.gq.partition.log.CleanerMetrics;
import io.gq.proto.v1.BrokerLoad;
import io.gq.proto.v1.Endpoint;
import io.gq.proto.v1.HeartbeatRequest;
import io.gq.raft.GroupFailure;
import io.gq.raft.RaftHost;
import io.gq.raft.RatisGroup;
import io.gq.raft.leader.CopyThrottle;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** A node's life in its cluster: from the moment it belongs to one until it stops. */
public final class ClusterMember {

    private static final Duration REOPEN_PAUSE = Duration.ofSeconds(1);
    private static final Duration CONFIRM_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration FULL_DISK_ROUND = Duration.ofSeconds(3);

    /** Months of drift where nothing sets the clocks, and next to nothing beside what is deleted for its age. */
    private static final Duration CLOCKS_APART_MAX = Duration.ofMinutes(5);

    /** Within it a machine that has started with a wrong clock has asked a time server. */
    private static final Duration CLOCK_SETTLING = Duration.ofMinutes(5);

    /**
     * What a member takes from the process and the node.
     *
     * @param background runs short work that may wait, with as many threads as it needs
     * @param hosting opens, deletes and repairs partitions, a few at a time
     * @param scrubbing scrubs, verifies and compacts partitions, one at a time
     */
    public record Environment(
            BrokerConfig config,
            LiveConfig live,
            PeerId self,
            InstantSource clock,
            LongSupplier nanoClock,
            Scheduler scheduler,
            Executor background,
            Executor hosting,
            Executor deleting,
            Executor scrubbing,
            PeerTable peers,
            PeerClients clients,
            LeaderTable leaders,
            ImageHolder images,
            KnownRoster roster,
            HostedPartitions hosted,
            LedPartitions led,
            CatchUp catchUp,
            NodeHost host,
            ControllerProposals proposals,
            ControllerClient controller,
            ReplicaClient replicas,
            Supplier<Map<String, Endpoint>> listeners,
            Supplier<BrokerLoad> load,
            Failover.Resources failover,
            ScrubMetrics scrubMetrics,
            CleanerMetrics cleanerMetrics,
            String version,
            BooleanSupplier stopping) {}

    private final Environment env;

    private final ControllerHost controllerHost;
    private final LatestMetadata latest;
    private final PartitionReconciler reconciler;
    private final FirstElections firstElections;
    private final PartitionHost partitions;
    private final Registration registration;
    private final Heartbeats heartbeats;
    private final Failover failover;
    private final ControllerDuties duties;
    private final ClockAgreement time;
    private final RetentionTask retention;
    private final List<Duties<?>> leaderDuties;
    private final NodeReplicas nodeReplicas;
    private final PreferredLeaderMover preferredLeaders;
    private final FullDiskHandover fullDisk;
    private final ReplicaRepair repair;
    private final CopyThrottle moveThrottle;
    private final MoveDuty moves;
    private final Scrubber scrubber;
    private final CompactionDuty compaction;

    private final ReplayGate gate;

    public ClusterMember(Environment env, Founding.Membership membership) {
        String clusterId = membership.clusterId();
        this.env = env;

        ReplicaRejoin rejoin = new ReplicaRejoin(env.self(), env.replicas(), env.hosting());
        controllerHost = new ControllerHost(
                env.self(),
                clusterId,
                membership.founders(),
                new ReplicaOpening(
                        env.self(), env.host().controllerRaft(), env.host().controllerMachines(), rejoin),
                this::controllerLeader,
                this::controllerOpened,
                env.background(),
                env.scheduler());
        latest = new LatestMetadata(
                env.images(),
                controllerHost::replica,
                this::skipVersions,
                CONFIRM_TIMEOUT,
                env.background(),
                env.scheduler());
        firstElections = new FirstElections(env.self().node(), env.scheduler());
        partitions = new PartitionHost(
                lanes(rejoin),
                env.images(),
                topic -> env.proposals().configInForce(topic).durability(),
                env.hosted(),
                env.leaders(),
                firstElections,
                this::beatSoon,
                this::damaged);
        moveThrottle = new CopyThrottle(
                () -> env.live().current().moves().bytesPerSecond().bytes(), env.nanoClock());
        PartitionMembership partitionMembers = new PartitionMembership(
                env.self().node(),
                env.images(),
                moveThrottle,
                (node, group) -> env.replicas().describe(node, group, false),
                this::isRunning,
                env.background());
        moves = new MoveDuty(
                env,
                partitionMembers,
                this::isRunning,
                () -> controllerReplica()
                        .filter(group -> group.leadership().ready())
                        .isPresent());
        reconciler = new PartitionReconciler(
                env.self(),
                env.images(),
                partitions,
                this::confirmDeletion,
                moves::propose,
                env.hosting(),
                env.deleting(),
                env.scheduler());
        registration = new Registration(
                env.self(),
                env.config().rack(),
                () -> Wire.listeners(env.listeners().get()),
                env.images(),
                env.proposals(),
                env.controller(),
                env.clock(),
                env.config().cluster().requestTimeout(),
                image -> {
                    env.images().becomeCurrent();
                    reconciler.onImage(image, true);
                },
                env.background(),
                env.scheduler());
        gate = new ReplayGate(env.images(), reconciler::onImage, env.background());
        heartbeats = new Heartbeats(
                env.self().node(),
                clusterId,
                env.clock().millis(),
                this::heartbeat,
                this::others,
                env.clients(),
                env.peers(),
                env.leaders(),
                firstElections::heard,
                env.scheduler(),
                env.nanoClock(),
                env.config().cluster().heartbeatInterval(),
                silence(env.config()));
        failover = new Failover(
                env.self(),
                clusterId,
                env.config().mesh(),
                env.failover(),
                this::others,
                env.peers(),
                env.leaders(),
                env.host(),
                env.hosted(),
                this::reconnect,
                env.nanoClock());
        duties = new ControllerDuties(
                env.self().node(),
                clusterId,
                membership.featureLevel(),
                controllerHost::replica,
                env.images(),
                env.peers(),
                env.proposals(),
                env.controller(),
                env.config().cluster().brokerSessionTimeout(),
                registration::processEpoch,
                env.scheduler(),
                env.nanoClock(),
                env.config().cluster().heartbeatInterval());
        time = new ClockAgreement(
                env.clock(), env.nanoClock(), this::otherBrokers, env.peers()::clock, CLOCKS_APART_MAX, CLOCK_SETTLING);
        BooleanSupplier diskFull = () -> env.load().get().getDiskFull();
        Duties<CleanupDuty> cleanups = env.led().add("cleanup", (replica, term) -> new CleanupDuty(replica, time));
        leaderDuties = List.of(
                cleanups,
                env.led().add("delivery", (replica, term) -> new DeliveryDuty(replica.deliveries(), time, diskFull)),
                env.led().add("ids", (replica, term) -> new IdDuty(replica, time, env.background())));
        retention = new RetentionTask(
                env.hosted(),
                cleanups,
                time,
                latest::confirm,
                partitions::reconfigure,
                env.host()::flushTables,
                env.scheduler(),
                env.background(),
                env.config().storage().cleanupInterval());
        preferredLeaders = new PreferredLeaderMover(
                env.config().balance(),
                this::misplaced,
                node -> takesOver(node)
                        && !env.peers().diskFull(node)
                        && mesh().alive().contains(node),
                env.scheduler(),
                env.nanoClock());
        fullDisk = new FullDiskHandover(diskFull, this::handOverForRoom, env.scheduler(), env.background());
        repair = new ReplicaRepair(
                env.self().node(),
                env.hosted()::find,
                this::takesOver,
                env.replicas(),
                new ReplicaRepair.Closing() {
                    @Override
                    public void condemn(GroupId group, String what) {
                        env.host().condemn(group, what);
                    }

                    @Override
                    public void close(GroupId group, String what) {
                        env.host().damaged(group, what);
                    }
                },
                env.scheduler(),
                env.background(),
                env.nanoClock());
        scrubber = new Scrubber(
                env.config().scrub(),
                () -> env.hosted().all().stream()
                        .filter(HostedPartition::serving)
                        .toList(),
                repair::damaged,
                env.scrubMetrics(),
                env.scheduler(),
                env.scrubbing(),
                env.clock(),
                env.nanoClock());
        compaction = new CompactionDuty(
                () -> env.hosted().all().stream()
                        .filter(partition ->
                                partition.serving() && partition.view().cleanTo() > 0)
                        .toList(),
                () -> env.live().current().compaction(),
                time,
                env.cleanerMetrics(),
                env.scheduler(),
                env.scrubbing(),
                env.config().storage().cleanupInterval());
        nodeReplicas = new NodeReplicas(
                env.self(),
                controllerHost,
                env.host().rafts(),
                env.hosted(),
                env.catchUp(),
                env.roster(),
                partitionMembers,
                new DistrustedReplicas(env.self(), distrustedLanes()),
                new ReplicaVerifier(env.self().node(), repair::damaged, env.scheduler(), env.scrubbing()),
                env.load());
    }

    private Map<Durability, PartitionHost.Lane> lanes(ReplicaRejoin rejoin) {
        Map<Durability, PartitionHost.Lane> lanes = new EnumMap<>(Durability.class);
        for (Durability durability : Durability.values()) {
            RaftHost raft = env.host().partitionRaft(durability);
            PartitionMachines machines = env.host().partitionMachines(durability);
            lanes.put(
                    durability,
                    new PartitionHost.Lane(raft, machines, new ReplicaOpening(env.self(), raft, machines, rejoin)));
        }
        return lanes;
    }

    private List<DistrustedReplicas.Lane> distrustedLanes() {
        List<DistrustedReplicas.Lane> lanes = new ArrayList<>();
        lanes.add(new DistrustedReplicas.Lane(
                env.host().controllerRaft().distrusted(), env.host().controllerMachines(), group -> {
                    latest.recovered();
                    controllerHost.start();
                }));
        for (Durability durability : Durability.values()) {
            lanes.add(new DistrustedReplicas.Lane(
                    env.host().partitionRaft(durability).distrusted(),
                    env.host().partitionMachines(durability),
                    reconciler::ask));
        }
        return lanes;
    }

    /** Silence after which another broker's claims to leadership no longer count here. */
    public static Duration silence(BrokerConfig config) {
        return config.cluster().heartbeatInterval().multipliedBy(3);
    }

    /** The time that this node and the others agree upon. */
    ClockAgreement time() {
        return time;
    }

    public void start() {
        heartbeats.start();
        failover.start();
        controllerHost.start();
        env.images().onImage(this::onImage);
        duties.start();
        retention.start();
        moves.start();
        preferredLeaders.start();
        fullDisk.start();
        scrubber.start();
        compaction.start();
        env.live().onChange(BrokerConfig::scrub, scrubber::reconfigure);
        env.live().onChange(BrokerConfig::balance, preferredLeaders::reconfigure);
    }

    /** Nothing new is begun; leaders are still here. */
    public void quiesce() {
        scrubber.stop();
        compaction.stop();
        retention.stop();
        leaderDuties.forEach(Duties::stop);
        moves.stop();
        preferredLeaders.stop();
        fullDisk.stop();
        duties.stop();
        registration.stop();
        reconciler.stop();
        latest.stop();
        controllerHost.stop();
    }

    public void stop() {
        heartbeats.stop();
        env.hosted().all().forEach(HostedPartition::close);
    }

    /** Tells the others to hold this node for dead, as it soon will be. */
    public void leaveMesh() {
        failover.stop();
    }

    public Mesh mesh() {
        return failover.mesh();
    }

    public Heartbeats heartbeats() {
        return heartbeats;
    }

    public Replicas replicas() {
        return nodeReplicas;
    }

    public Optional<RatisGroup> controllerReplica() {
        return controllerHost.replica();
    }

    /** Completes with an image that contains every change acknowledged before the call, or fails with a retriable code. */
    CompletableFuture<ClusterImage> latestImage() {
        return latest.confirm(0);
    }

    /** Who leads the controller group: as this node's replica knows, else as the leader itself says in its heartbeats. */
    public Optional<NodeId> controllerLeader() {
        return controllerHost
                .replica()
                .flatMap(g -> g.leadership().leader())
                .or(() -> env.leaders().leaderOf(controllerHost.group()).map(LeaderTable.Leader::node));
    }

    /** The bytes that this broker has sent to replicas that moves were adding. */
    public long moveSentBytes() {
        return moveThrottle.sentBytes();
    }

    public boolean registered() {
        return registration.registered();
    }

    /** Whether the last attempt to open the partition's replica failed. */
    boolean failedToOpen(GroupId group) {
        return reconciler.failing(group);
    }

    /** Whether the partition's replica may be missing acknowledged records. */
    boolean distrusted(GroupId group) {
        return Arrays.stream(Durability.values())
                .anyMatch(durability -> env.host()
                        .partitionRaft(durability)
                        .distrusted()
                        .why(group)
                        .isPresent());
    }

    /** The controller group has another leader, or none. */
    public void controllerLeadershipChanged() {
        duties.leadershipChanged();
    }

    /** A group of the controller's server stopped by itself. */
    public void controllerFailed(GroupFailure failure) {
        env.scheduler().after(REOPEN_PAUSE, controllerHost::failed);
    }

    /** A partition's replica stopped by itself: it is opened again, or rebuilt, after a pause. */
    public void partitionFailed(GroupId group, GroupFailure failure) {
        partitions.closed(group);
        heartbeats.beatSoon();
        env.scheduler().after(REOPEN_PAUSE, () -> reconciler.ask(group));
    }

    /** Stored bytes of a replica fail their checksum: it is rebuilt from its peers, when and where that costs least. */
    public void damaged(GroupId group, String what) {
        repair.damaged(group, what);
    }

    /** Hands every group led here to another member; returns when all are handed over, nobody is left to take them, or the time has passed. */
    public void handOver(Duration timeout) {
        handOver(led(), this::takesOver, timeout);
    }

    private void handOverForRoom() {
        Predicate<NodeId> hasRoom = node -> !node.equals(env.self().node())
                && takesOver(node)
                && !env.peers().diskFull(node);
        List<RatisGroup> led = led();
        led.removeIf(
                group -> group.members().voters().stream().map(PeerId::node).noneMatch(hasRoom));
        if (!led.isEmpty()) {
            handOver(led, hasRoom, FULL_DISK_ROUND);
        }
    }

    private void handOver(List<RatisGroup> led, Predicate<NodeId> takesOver, Duration timeout) {
        led.forEach(RatisGroup::interruptMove);
        new LeaderHandover(env.self().node(), takesOver, env.scheduler(), env.nanoClock()).run(led, timeout);
    }

    private List<RatisGroup> led() {
        List<RatisGroup> led = new ArrayList<>();
        env.hosted().all().stream().filter(HostedPartition::leadsReady).forEach(p -> led.add(p.group()));
        controllerHost
                .replica()
                .filter(g -> g.leadership().role() == Leadership.Role.LEADER)
                .ifPresent(led::add);
        return led;
    }

    private boolean takesOver(NodeId node) {
        return env.peers()
                        .heardWithin(
                                node,
                                silence(env.config()).toNanos(),
                                env.nanoClock().getAsLong())
                && env.peers().state(node).map(s -> !s.stopping()).orElse(false)
                && !mesh().stalled(node);
    }

    private List<PreferredLeaderMover.MisplacedLeader> misplaced() {
        ClusterImage image = env.images().image();
        List<PreferredLeaderMover.MisplacedLeader> misplaced = new ArrayList<>();
        for (HostedPartition partition : env.hosted().all()) {
            if (partition.leadsReady()) {
                image.group(partition.id())
                        .filter(found -> found.partition().assignment().step().isEmpty())
                        .map(found -> found.partition().preferredLeader())
                        .filter(preferred -> !preferred.equals(env.self().node()))
                        .ifPresent(preferred ->
                                misplaced.add(new HostedMisplacedLeader(partition, preferred, env.replicas())));
            }
        }
        return misplaced;
    }

    private void onImage(ClusterImage image) {
        for (BrokerImage broker : image.brokers()) {
            if (!broker.node().equals(env.self().node())
                    && env.peers().endpoint(broker.node(), "grpc").isEmpty()) {
                env.peers().learn(broker.node(), Wire.endpoints(broker.listeners()));
            }
        }
        env.roster().onImage(image);
        if (!image.clusterId().isEmpty()) {
            registration.start();
        }
        gate.imageChanged();
    }

    private void controllerOpened(RatisGroup replica) {
        latest.opened(replica);
        gate.controllerOpened(replica);
    }

    private CompletableFuture<?> skipVersions(long lostVersion) {
        return env.controller()
                .propose(
                        env.proposals()
                                .skipVersions(env.images().image(), lostVersion)
                                .command(),
                        CONFIRM_TIMEOUT)
                .thenCompose(reply -> env.images().await(reply.getImageVersion()));
    }

    private boolean isRunning(NodeId node) {
        return node.equals(env.self().node()) || takesOver(node);
    }

    private void confirmDeletion(TopicId topic) {
        try {
            env.controller()
                    .propose(
                            env.proposals()
                                    .confirmDeletion(
                                            env.images().image(), env.self().node(), topic)
                                    .command(),
                            CONFIRM_TIMEOUT)
                    .join();
        } catch (BrokerException e) {
            if (env.images().image().deletedTopic(topic).isPresent()) {
                throw e;
            }
        }
    }

    private void beatSoon() {
        heartbeats.beatSoon();
    }

    private Heartbeats.Self heartbeat() {
        Map<GroupId, Long> led = new HashMap<>();
        Map<GroupId, Long> ends = new HashMap<>();
        for (HostedPartition partition : env.hosted().all()) {
            long term = partition.leaderTerm();
            if (partition.leadsReady() && partition.serving() && partition.leaderTerm() == term) {
                led.put(partition.id(), term);
                ends.put(partition.id(), partition.view().highWatermark());
            }
        }
        controllerHost
                .replica()
                .map(RatisGroup::leadership)
                .filter(l -> l.role() == Leadership.Role.LEADER && l.ready())
                .ifPresent(l -> led.put(controllerHost.group(), l.term()));
        HeartbeatRequest.Builder identity = HeartbeatRequest.newBuilder()
                .setIncarnation(env.self().incarnation())
                .setProcessEpoch(registration.processEpoch())
                .putAllListeners(env.listeners().get())
                .setImageVersion(env.images().image().version())
                .setWallClockMs(env.clock().millis())
                .setVersion(env.version())
                .setFeatureLevel(Feature.LEVEL_KNOWN);
        return new Heartbeats.Self(
                identity,
                led,
                ends,
                firstElections.leaderless(),
                env.load().get(),
                env.stopping().getAsBoolean());
    }

    /** It was unheard for a while, so what is under way to it may wait for TCP's long timer: all that talks to it connects anew. */
    private void reconnect(NodeId node) {
        env.host().rafts().forEach(raft -> raft.reconnect(node));
        env.clients().reconnect(node);
        heartbeats.beatSoon();
    }

    /** Who could be there: also one that has not joined yet. */
    private Set<NodeId> others() {
        Set<NodeId> others = otherBrokers();
        others.addAll(env.roster().voters());
        others.addAll(env.peers().addresses().keySet());
        others.remove(env.self().node());
        return others;
    }

    private Set<NodeId> otherBrokers() {
        Set<NodeId> brokers = new HashSet<>();
        env.images().image().brokers().forEach(b -> brokers.add(b.node()));
        brokers.remove(env.self().node());
        return brokers;
    }
}
