package io.gq.broker.peer;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.ByteString;
import io.gq.broker.metadata.ImageHolder;
import io.gq.broker.wire.Completions;
import io.gq.broker.wire.ErrorMapping;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.service.Identity;
import io.gq.core.service.LoginMethod;
import io.gq.core.service.Origin;
import io.gq.core.service.Principal;
import io.gq.gateway.cluster.Cluster;
import io.gq.proto.v1.ForwardRequest;
import io.gq.proto.v1.ForwardResponse;
import io.gq.proto.v1.ForwardingGrpc;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

/** Runs the REST API calls that other brokers forward, as the principal whom they authenticated. */
public final class ForwardingEndpoint extends ForwardingGrpc.ForwardingImplBase {

    private final ImageHolder images;
    private final Function<Principal, Cluster> api;
    private final Executor workers;

    public ForwardingEndpoint(ImageHolder images, Function<Principal, Cluster> api, Executor workers) {
        this.images = images;
        this.api = api;
        this.workers = workers;
    }

    @Override
    public void forward(ForwardRequest request, StreamObserver<ForwardResponse> out) {
        CompletableFuture<Void> abandoned = new CompletableFuture<>();
        ((ServerCallStreamObserver<ForwardResponse>) out).setOnCancelHandler(() -> abandoned.complete(null));
        var served = completedFuture(request).thenComposeAsync(call -> run(call, abandoned), workers);
        Completions.respondWhenDone(out, served, (result, failure) -> {
            ForwardResponse.Builder response = ForwardResponse.newBuilder();
            if (failure == null) {
                response.setResult(ByteString.copyFrom(result));
            } else {
                response.setError(ErrorMapping.toProto(ErrorMapping.toBrokerException(failure)));
            }
            out.onNext(response.build());
            out.onCompleted();
        });
    }

    private CompletableFuture<byte[]> run(ForwardRequest request, CompletableFuture<Void> abandoned) {
        if (!request.getClusterId().equals(images.ready().clusterId())) {
            throw new BrokerException(
                    ErrorCode.CLUSTER_MISMATCH, "The call was forwarded by a broker of another cluster.");
        }
        Principal caller = caller(request);
        return api.apply(caller)
                .serve(caller, request.getCall(), request.getArgument().toByteArray(), abandoned);
    }

    private static Principal caller(ForwardRequest request) {
        return new Principal(
                        request.getPrincipalType(),
                        request.getPrincipalName(),
                        request.getLoginMethod().isEmpty()
                                ? LoginMethod.NONE
                                : LoginMethod.valueOf(request.getLoginMethod()),
                        request.getTokenId(),
                        new Origin(
                                request.getListener(),
                                request.getAddress(),
                                request.getEncrypted(),
                                request.getDryRun()),
                        request.getRolesList())
                .expecting(
                        request.getExpectedList().stream().map(Identity::decode).toList());
    }
}
