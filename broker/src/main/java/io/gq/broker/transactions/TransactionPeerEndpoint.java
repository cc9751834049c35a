package io.gq.broker.transactions;

import io.gq.broker.metadata.ImageHolder;
import io.gq.broker.wire.ErrorMapping;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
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
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Receives other brokers' calls about transactions. */
final class TransactionPeerEndpoint extends TransactionPeerGrpc.TransactionPeerImplBase {

    private final ImageHolder images;
    private final LocalTransactionPeer local;

    TransactionPeerEndpoint(ImageHolder images, LocalTransactionPeer local) {
        this.images = images;
        this.local = local;
    }

    @Override
    public void enlist(EnlistRequest request, StreamObserver<EnlistResponse> out) {
        respond(request.getClusterId(), out, () -> local.enlist(request));
    }

    @Override
    public void writeMarker(WriteMarkerRequest request, StreamObserver<WriteMarkerResponse> out) {
        respond(request.getClusterId(), out, () -> local.writeMarker(request));
    }

    @Override
    public void resolve(ResolveRequest request, StreamObserver<ResolveResponse> out) {
        respond(request.getClusterId(), out, () -> local.resolve(request));
    }

    @Override
    public void confirm(ConfirmRequest request, StreamObserver<ConfirmResponse> out) {
        respond(request.getClusterId(), out, () -> local.confirm(request));
    }

    private <T> void respond(String clusterId, StreamObserver<T> out, Supplier<CompletableFuture<T>> call) {
        var unused = CompletableFuture.completedFuture(clusterId)
                .thenCompose(id -> {
                    if (!id.equals(images.ready().clusterId())) {
                        throw new BrokerException(
                                ErrorCode.CLUSTER_MISMATCH, "The call came from a broker of another cluster.");
                    }
                    return call.get();
                })
                .whenComplete((response, failure) -> {
                    if (failure == null) {
                        out.onNext(response);
                        out.onCompleted();
                    } else {
                        out.onError(ErrorMapping.toStatus(failure));
                    }
                });
    }
}
