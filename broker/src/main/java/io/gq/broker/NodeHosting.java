package io.gq.broker;

import io.gq.broker.host.ControllerHost;
import io.gq.broker.host.KnownRoster;
import io.gq.broker.host.LatestMetadata;
import io.gq.broker.host.NodeHost;
import io.gq.broker.host.PartitionHost;
import io.gq.broker.host.PartitionMachines;
import io.gq.broker.host.PartitionMembership;
import io.gq.broker.host.PartitionReconciler;
import io.gq.broker.host.Registration;
import io.gq.broker.host.ReplayGate;
import io.gq.broker.host.ReplicaOpening;
import io.gq.broker.host.ReplicaRejoin;
import io.gq.broker.metadata.ImageHolder;
import io.gq.broker.node.BrokerRuntime;
import io.gq.broker.node.NodeState;
import io.gq.broker.node.NodeThreads;
import io.gq.broker.peer.ControllerClient;
import io.gq.broker.repair.DistrustedReplicas;
import io.gq.broker.repair.ReplicaRepair;
import io.gq.broker.repair.ReplicaVerifier;
import io.gq.broker.service.NodeReplicas;
import io.gq.controller.ControllerProposals;
import io.gq.controller.image.BrokerImage;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.Wire;
import io.gq.controller.topic.TopicConfig.Durability;
import io.gq.core.BrokerException;
import io.gq.core.PeerId;
import io.gq.core.TopicId;
import io.gq.core.store.StateStore;
import io.gq.core.time.Scheduler;
import io.gq.proto.v1.ControllerCommand;
import io.gq.raft.GroupHost;
import io.gq.raft.GroupReplica;
import io.gq.raft.leader.CopyThrottle;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Opens and repairs this node's replicas: first the controller's, and then those that its metadata assigns to this node. */
final class NodeHosting {

    private static final Duration CONFIRM_TIMEOUT = Duration.ofSeconds(10);

    final ControllerHost controllerHost;
    final LatestMetadata latest;
    final Registration registration;
    final PartitionHost partitions;
    final PartitionReconciler reconciler;
    final CopyThrottle moveThrottle;
    final PartitionMembership members;
    final ReplicaRepair repair;
    final StateStore store;
    final NodeReplicas replicas;

    private final BrokerRuntime runtime;
    private final NodeState state;
    private final KnownRoster roster;
    private final ControllerProposals proposals;
    private final ControllerClient controller;
    private final ReplayGate gate;

    NodeHosting(
            BrokerRuntime runtime,
            NodeState state,
            Joining cluster,
            NodeHost host,
            NodeUtilization utilization,
            NodeServices services,
            NodeLiveness liveness,
            NodeLeaders leaders) {
        this.runtime = runtime;
        this.state = state;
        this.roster = cluster.roster();
        this.proposals = services.proposals();
        this.controller = services.controller();
        PeerId self = cluster.self();
        ImageHolder images = state.images();
        NodeThreads threads = runtime.threads();
        Scheduler scheduler = runtime.scheduler();

        ReplicaRejoin rejoin = new ReplicaRejoin(self, services.replicas(), threads.hosting());
        controllerHost = new ControllerHost(
                self,
                cluster.membership(),
                new ReplicaOpening(self, host.controllerRaft(), host.controllerMachines(), rejoin),
                state.leaders(),
                this::controllerOpened,
                threads.calls(),
                scheduler);
        latest = new LatestMetadata(
                images, controllerHost::replica, this::skipVersions, CONFIRM_TIMEOUT, threads.calls(), scheduler);
        store = host.store();
        repair = new ReplicaRepair(
                self.node(),
                state.hosted()::find,
                leaders::takesOver,
                services.replicas(),
                host,
                scheduler,
                threads.calls(),
                runtime.nanoClock(),
                threads.waits());
        partitions = new PartitionHost(
                lanes(self, host, rejoin),
                images,
                topic -> proposals.configInForce(topic).durability(),
                state.hosted(),
                state.leaders(),
                liveness.firstElections,
                replica -> state.catchUp()
                        .founded(
                                replica.group(),
                                () -> replica.hasReached(state.leaders().endOf(replica.id()))),
                liveness.heartbeats::beatSoon,
                repair::damaged);
        reconciler = new PartitionReconciler(
                self,
                images,
                partitions,
                this::confirmDeletion,
                this::proposeMove,
                threads.hosting(),
                threads.deleting(),
                scheduler);
        registration = new Registration(
                self,
                runtime.config().rack(),
                () -> Wire.listeners(cluster.listeners()),
                images,
                proposals,
                controller,
                runtime.clock(),
                runtime.config().cluster().requestTimeout(),
                image -> {
                    images.becomeCurrent();
                    reconciler.onImage(image, true);
                },
                threads.calls(),
                scheduler);
        gate = new ReplayGate(images, reconciler::onImage, threads.calls());
        moveThrottle = new CopyThrottle(
                () -> runtime.live().current().moves().bytesPerSecond().bytes(), runtime.nanoClock());
        members = new PartitionMembership(
                self.node(),
                images,
                moveThrottle,
                (node, group) -> services.replicas().describe(node, group, false),
                leaders::isRunning,
                threads.calls());
        replicas = new NodeReplicas(
                self,
                controllerHost,
                host.rafts(),
                state.hosted(),
                state.catchUp(),
                roster,
                members,
                new DistrustedReplicas(self, distrustedLanes(host)),
                new ReplicaVerifier(self.node(), repair::damaged, scheduler, threads.scrubbing(), threads.waits()),
                utilization::told);
        state.leaders().onRecoveredLeader((group, term) -> host.rafts().forEach(raft -> raft.leaderSeen(group, term)));
    }

    private static Map<Durability, PartitionHost.Lane> lanes(PeerId self, NodeHost host, ReplicaRejoin rejoin) {
        Map<Durability, PartitionHost.Lane> lanes = new EnumMap<>(Durability.class);
        for (Durability durability : Durability.values()) {
            GroupHost raft = host.partitionRaft(durability);
            PartitionMachines machines = host.partitionMachines(durability);
            lanes.put(
                    durability,
                    new PartitionHost.Lane(raft, machines, new ReplicaOpening(self, raft, machines, rejoin)));
        }
        return lanes;
    }

    private List<DistrustedReplicas.Lane> distrustedLanes(NodeHost host) {
        List<DistrustedReplicas.Lane> lanes = new ArrayList<>();
        lanes.add(new DistrustedReplicas.Lane(host.controllerRaft(), host.controllerMachines(), group -> {
            latest.recovered();
            controllerHost.start();
        }));
        for (Durability durability : Durability.values()) {
            lanes.add(new DistrustedReplicas.Lane(
                    host.partitionRaft(durability), host.partitionMachines(durability), reconciler::ask));
        }
        return lanes;
    }

    void start() {
        controllerHost.start();
        state.images().onImage(this::onImage);
    }

    /** Opens and deletes no more replicas. Those that are open keep running. */
    void stop() {
        registration.stop();
        reconciler.stop();
        latest.stop();
        controllerHost.stop();
    }

    private void onImage(ClusterImage image) {
        for (BrokerImage broker : image.brokers()) {
            if (!broker.node().equals(runtime.node())
                    && state.peers().endpoint(broker.node(), "grpc").isEmpty()) {
                state.peers().learn(broker.node(), Wire.endpoints(broker.listeners()));
            }
        }
        roster.onImage(image);
        if (!image.clusterId().isEmpty()) {
            registration.start();
        }
        gate.imageChanged();
    }

    private void controllerOpened(GroupReplica replica) {
        latest.opened(replica);
        gate.controllerOpened(replica);
    }

    CompletableFuture<?> proposeMove(ControllerCommand command) {
        return apply(
                proposals.move(state.images().image(), command).command(),
                runtime.config().cluster().requestTimeout());
    }

    private CompletableFuture<?> skipVersions(long lostVersion) {
        return apply(proposals.skipVersions(state.images().image(), lostVersion).command(), CONFIRM_TIMEOUT);
    }

    /** Completes once this broker's image shows the command. */
    private CompletableFuture<?> apply(ControllerCommand command, Duration timeout) {
        return controller
                .propose(command, timeout)
                .thenCompose(reply -> state.images().await(reply.getImageVersion()));
    }

    private void confirmDeletion(TopicId topic) {
        try {
            ClusterImage image = state.images().image();
            ControllerCommand confirmation =
                    proposals.confirmDeletion(image, runtime.node(), topic).command();
            runtime.threads().waits().join(controller.propose(confirmation, CONFIRM_TIMEOUT));
        } catch (BrokerException e) {
            if (state.images().image().deletedTopic(topic).isPresent()) {
                throw e;
            }
        }
    }
}
