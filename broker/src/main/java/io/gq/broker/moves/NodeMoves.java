package io.gq.broker.moves;

import io.gq.broker.metadata.LeaderTable;
import io.gq.broker.node.FeatureContext;
import io.gq.broker.node.NodeState;
import io.gq.broker.node.Wired;
import io.gq.controller.move.MoveScheduler;
import io.gq.core.NodeId;
import io.gq.core.service.MoveService;
import java.util.function.Predicate;

/** Wires replica moves. */
public final class NodeMoves {

    private NodeMoves() {}

    public static Wired<MoveService> wire(FeatureContext node, Predicate<NodeId> diskFull) {
        NodeState state = node.state();
        MoveScheduler order = new MoveScheduler(
                state::heardLately,
                diskFull,
                group -> state.leaders().leaderOf(group).map(LeaderTable.Leader::node));
        MoveMeters.register(node.runtime().metrics(), state.images(), order, state.member());
        return Wired.of(
                service(node, order),
                service(node.dryRun(), order),
                service -> new MovesEndpoint(service, node.requestTimeout()));
    }

    private static MoveService service(FeatureContext node, MoveScheduler order) {
        NodeState state = node.state();
        return new AuthorizedMoves(
                node.permissions().authorizer(),
                new ControllerMoveService(
                        node.proposals(),
                        node.changes(),
                        state.images(),
                        node.controllerReplica(),
                        order,
                        node.replicas(),
                        node.runtime().threads().calls()));
    }
}
