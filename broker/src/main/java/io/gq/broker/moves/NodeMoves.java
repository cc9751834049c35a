package io.gq.broker.moves;

import io.gq.broker.grpc.DryRunMethods;
import io.gq.broker.metadata.LeaderTable;
import io.gq.broker.node.FeatureContext;
import io.gq.broker.node.NodeState;
import io.gq.broker.node.Wired;
import io.gq.broker.peer.ReplicaClient;
import io.gq.broker.service.DryRunService;
import io.gq.controller.move.MoveScheduler;
import io.gq.core.NodeId;
import io.gq.core.service.MoveService;
import io.gq.proto.v1.MovesGrpc;
import java.util.function.Predicate;

/** Wires replica moves. */
public final class NodeMoves {

    private NodeMoves() {}

    public static Wired<MoveService> wire(FeatureContext node, ReplicaClient replicas, Predicate<NodeId> diskFull) {
        NodeState state = node.state();
        MoveScheduler order = new MoveScheduler(
                state::heardLately,
                diskFull,
                group -> state.leaders().leaderOf(group).map(LeaderTable.Leader::node));
        MoveMeters.register(node.runtime().metrics(), state.images(), order, state.member());
        MoveService service = service(node, order, replicas);
        return Wired.of(
                service,
                new MovesEndpoint(service, node.requestTimeout()),
                DryRunMethods.of(
                        new MovesEndpoint(
                                DryRunService.of(
                                        MoveService.class,
                                        service(node.dryRun(), order, replicas),
                                        "reassign",
                                        "moveReplica",
                                        "setReplicaCount",
                                        "cancel"),
                                node.requestTimeout()),
                        MovesGrpc.getReassignMethod(),
                        MovesGrpc.getMoveReplicaMethod(),
                        MovesGrpc.getSetReplicaCountMethod(),
                        MovesGrpc.getCancelMethod()));
    }

    private static MoveService service(FeatureContext node, MoveScheduler order, ReplicaClient replicas) {
        NodeState state = node.state();
        return new AuthorizedMoves(
                node.permissions().authorizer(),
                new ControllerMoveService(
                        node.proposals(),
                        node.changes(),
                        state.images(),
                        state.member()::controllerReplica,
                        order,
                        replicas,
                        node.runtime().threads().calls()));
    }
}
