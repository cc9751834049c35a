package io.gq.broker.scaling;

import static io.gq.controller.image.AssignmentCodec.ids;

import io.gq.broker.grpc.Answers;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.NodeId;
import io.gq.core.service.ScalingService;
import io.gq.proto.v1.CancelRebalanceRequest;
import io.gq.proto.v1.CancelRebalanceResponse;
import io.gq.proto.v1.DescribeScalingRequest;
import io.gq.proto.v1.DescribeScalingResponse;
import io.gq.proto.v1.DrainRequest;
import io.gq.proto.v1.PlannedLoad;
import io.gq.proto.v1.PlannedMove;
import io.gq.proto.v1.PlannedShare;
import io.gq.proto.v1.RebalanceRequest;
import io.gq.proto.v1.ScalingGrpc;
import io.gq.proto.v1.ScalingMember;
import io.gq.proto.v1.ScalingPlanResponse;
import io.gq.proto.v1.UndrainRequest;
import io.gq.proto.v1.UndrainResponse;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;

/** Translates the gRPC service {@code Scaling} into calls of {@link ScalingService}. */
final class ScalingEndpoint extends ScalingGrpc.ScalingImplBase {

    private final ScalingService scaling;

    ScalingEndpoint(ScalingService scaling) {
        this.scaling = scaling;
    }

    @Override
    public void describe(DescribeScalingRequest request, StreamObserver<DescribeScalingResponse> out) {
        Answers.respond(
                out, caller -> CompletableFuture.completedFuture(scaling.status(caller)), ScalingEndpoint::status);
    }

    @Override
    public void drain(DrainRequest request, StreamObserver<ScalingPlanResponse> out) {
        Answers.respond(
                out,
                caller -> scaling.drain(caller, node(request.getNodeId()), request.getValidateOnly()),
                ScalingEndpoint::plan);
    }

    @Override
    public void undrain(UndrainRequest request, StreamObserver<UndrainResponse> out) {
        Answers.respond(
                out,
                caller -> scaling.undrain(caller, node(request.getNodeId())),
                done -> UndrainResponse.getDefaultInstance());
    }

    @Override
    public void removeBroker(DrainRequest request, StreamObserver<ScalingPlanResponse> out) {
        Answers.respond(
                out,
                caller -> scaling.remove(caller, node(request.getNodeId()), request.getValidateOnly()),
                ScalingEndpoint::plan);
    }

    @Override
    public void rebalance(RebalanceRequest request, StreamObserver<ScalingPlanResponse> out) {
        Answers.respond(
                out,
                caller -> scaling.rebalance(caller, request.getReplicasMin(), request.getValidateOnly()),
                ScalingEndpoint::plan);
    }

    @Override
    public void cancelRebalance(CancelRebalanceRequest request, StreamObserver<CancelRebalanceResponse> out) {
        Answers.respond(
                out, caller -> scaling.cancelRebalance(caller), done -> CancelRebalanceResponse.getDefaultInstance());
    }

    private static DescribeScalingResponse status(ScalingService.Status status) {
        DescribeScalingResponse.Builder response = DescribeScalingResponse.newBuilder()
                .setImageVersion(status.imageVersion())
                .setRebalancing(status.rebalancing())
                .setMoves(status.moves())
                .addAllRemoved(ids(status.removed()));
        for (ScalingService.Member member : status.brokers()) {
            response.addBrokers(ScalingMember.newBuilder()
                    .setNodeId(member.node().value())
                    .setState(member.state().name())
                    .setAlive(member.alive())
                    .setVoter(member.voter())
                    .setReplicas(member.replicas())
                    .setBlocked(member.blocked()));
        }
        return response.build();
    }

    private static ScalingPlanResponse plan(ScalingService.Plan plan) {
        ScalingPlanResponse.Builder response = ScalingPlanResponse.newBuilder().setImageVersion(plan.imageVersion());
        for (ScalingService.Move move : plan.moves()) {
            response.addMoves(PlannedMove.newBuilder()
                    .setTopic(move.partition().topic())
                    .setPartition(move.partition().partition())
                    .addAllFrom(ids(move.from()))
                    .addAllTo(ids(move.to()))
                    .setBytes(move.bytes()));
        }
        for (ScalingService.Share share : plan.brokers()) {
            response.addBrokers(PlannedShare.newBuilder()
                    .setNodeId(share.node().value())
                    .setBefore(load(share.before()))
                    .setAfter(load(share.after())));
        }
        return response.build();
    }

    private static PlannedLoad load(ScalingService.Load load) {
        return PlannedLoad.newBuilder()
                .setReplicas(load.replicas())
                .setLeaders(load.leaders())
                .setBytes(load.bytes())
                .build();
    }

    private static NodeId node(int id) {
        if (id < 1) {
            throw new BrokerException(ErrorCode.INVALID_REQUEST, "node: " + id + " (expected: >= 1)");
        }
        return new NodeId(id);
    }
}
