package io.gq.broker.transactions;

import io.gq.broker.grpc.Answers;
import io.gq.broker.metadata.ImageHolder;
import io.gq.proto.v1.ConfirmRequest;
import io.gq.proto.v1.ConfirmResponse;
import io.gq.proto.v1.EnlistRequest;
import io.gq.proto.v1.EnlistResponse;
import io.gq.proto.v1.ResolveRequest;
import io.gq.proto.v1.ResolveResponse;
import io.gq.proto.v1.TransactionPeerGrpc;
import io.gq.proto.v1.WriteMarkerRequest;
import io.gq.proto.v1.WriteMarkerResponse;
import io.grpc.stub.StreamObserver;

/** Receives other brokers' calls about transactions. Futures are copied, because a broker that goes away must not cancel a decision. */
final class TransactionPeerEndpoint extends TransactionPeerGrpc.TransactionPeerImplBase {

    private final ImageHolder images;
    private final LocalTransactionPeer local;

    TransactionPeerEndpoint(ImageHolder images, LocalTransactionPeer local) {
        this.images = images;
        this.local = local;
    }

    @Override
    public void enlist(EnlistRequest request, StreamObserver<EnlistResponse> out) {
        Answers.respondToPeer(
                out, images, request.getClusterId(), () -> local.enlist(request).copy());
    }

    @Override
    public void writeMarker(WriteMarkerRequest request, StreamObserver<WriteMarkerResponse> out) {
        Answers.respondToPeer(
                out,
                images,
                request.getClusterId(),
                () -> local.writeMarker(request).copy());
    }

    @Override
    public void resolve(ResolveRequest request, StreamObserver<ResolveResponse> out) {
        Answers.respondToPeer(
                out,
                images,
                request.getClusterId(),
                () -> local.resolve(request).copy());
    }

    @Override
    public void confirm(ConfirmRequest request, StreamObserver<ConfirmResponse> out) {
        Answers.respondToPeer(
                out,
                images,
                request.getClusterId(),
                () -> local.confirm(request).copy());
    }
}
