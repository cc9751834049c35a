package io.gq.broker.moves;

import static io.gq.controller.image.AssignmentCodec.ids;

import io.gq.broker.grpc.Answers;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.NodeId;
import io.gq.core.service.MoveService;
import io.gq.proto.v1.CancelMovesRequest;
import io.gq.proto.v1.ChangedTargets;
import io.gq.proto.v1.ListMovesRequest;
import io.gq.proto.v1.ListMovesResponse;
import io.gq.proto.v1.MoveProgress;
import io.gq.proto.v1.MoveReplicaRequest;
import io.gq.proto.v1.MovesGrpc;
import io.gq.proto.v1.PartitionTarget;
import io.gq.proto.v1.ReassignRequest;
import io.gq.proto.v1.SetReplicaCountRequest;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.List;

/** Translates the gRPC service {@code Moves} into calls of {@link MoveService}. */
final class MovesEndpoint extends MovesGrpc.MovesImplBase {

    private final MoveService moves;
    private final Duration timeout;

    MovesEndpoint(MoveService moves, Duration timeout) {
        this.moves = moves;
        this.timeout = timeout;
    }

    @Override
    public void reassign(ReassignRequest request, StreamObserver<ChangedTargets> out) {
        Answers.respond(
                out,
                caller -> moves.reassign(
                        caller,
                        request.getTargetsList().stream()
                                .map(MovesEndpoint::fromProto)
                                .toList(),
                        timeout),
                MovesEndpoint::changed);
    }

    @Override
    public void moveReplica(MoveReplicaRequest request, StreamObserver<ChangedTargets> out) {
        Answers.respond(
                out,
                caller -> moves.moveReplica(
                        caller,
                        request.getTopic(),
                        request.getPartition(),
                        node(request.getFromNode()),
                        node(request.getToNode()),
                        timeout),
                MovesEndpoint::changed);
    }

    @Override
    public void setReplicaCount(SetReplicaCountRequest request, StreamObserver<ChangedTargets> out) {
        Answers.respond(
                out,
                caller -> moves.setReplicaCount(caller, request.getTopic(), request.getReplicas(), timeout),
                MovesEndpoint::changed);
    }

    @Override
    public void cancel(CancelMovesRequest request, StreamObserver<ChangedTargets> out) {
        Answers.respond(
                out,
                caller -> moves.cancel(caller, request.getTopic(), request.getPartitionsList(), timeout),
                MovesEndpoint::changed);
    }

    @Override
    public void list(ListMovesRequest request, StreamObserver<ListMovesResponse> out) {
        Answers.respond(
                out,
                caller -> moves.list(caller, timeout),
                listed -> ListMovesResponse.newBuilder()
                        .addAllMoves(
                                listed.stream().map(MovesEndpoint::progress).toList())
                        .build());
    }

    private static MoveProgress progress(MoveService.Move move) {
        return MoveProgress.newBuilder()
                .setTarget(toProto(new MoveService.Target(move.topic(), move.partition(), move.target())))
                .addAllOrigin(ids(move.origin()))
                .addAllReplicas(ids(move.replicas()))
                .setState(move.state().name())
                .setDetail(move.detail())
                .setBytesCopied(move.bytesCopied())
                .setBytesTotal(move.bytesTotal())
                .setStartedMs(move.startedMs())
                .build();
    }

    private static ChangedTargets changed(List<MoveService.Target> targets) {
        return ChangedTargets.newBuilder()
                .addAllTargets(targets.stream().map(MovesEndpoint::toProto).toList())
                .build();
    }

    private static PartitionTarget toProto(MoveService.Target target) {
        return PartitionTarget.newBuilder()
                .setTopic(target.topic())
                .setPartition(target.partition())
                .addAllReplicas(ids(target.replicas()))
                .build();
    }

    private static MoveService.Target fromProto(PartitionTarget target) {
        return new MoveService.Target(
                target.getTopic(),
                target.getPartition(),
                target.getReplicasList().stream().map(MovesEndpoint::node).toList());
    }

    private static NodeId node(int id) {
        try {
            return new NodeId(id);
        } catch (IllegalArgumentException e) {
            throw new BrokerException(ErrorCode.INVALID_REQUEST, e.getMessage(), e);
        }
    }
}
