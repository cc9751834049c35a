package io.gq.broker.peer;

import io.gq.core.NodeId;
import io.gq.proto.v1.ForwardRoutedRequest;
import io.gq.proto.v1.ForwardRoutedResponse;
import io.gq.proto.v1.RoutePeerGrpc;
import io.gq.proto.v1.RoutePeerGrpc.RoutePeerStub;
import io.gq.proto.v1.RouteProgressRequest;
import io.gq.proto.v1.RouteProgressResponse;
import io.gq.proto.v1.SampleRouteRequest;
import io.gq.proto.v1.SampleRouteResponse;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;

/** Makes the calls of the gRPC service {@code RoutePeer} to another broker. Thread-safe. */
public record RoutePeerClient(PeerClients clients) {
    public CompletableFuture<ForwardRoutedResponse> forward(
            NodeId node, ForwardRoutedRequest request, Duration timeout) {
        return call(node, timeout, (stub, out) -> stub.forward(request, out));
    }

    public CompletableFuture<RouteProgressResponse> progress(
            NodeId node, RouteProgressRequest request, Duration timeout) {
        return call(node, timeout, (stub, out) -> stub.progress(request, out));
    }

    public CompletableFuture<SampleRouteResponse> sample(NodeId node, SampleRouteRequest request, Duration timeout) {
        return call(node, timeout, (stub, out) -> stub.sample(request, out));
    }

    private <T> CompletableFuture<T> call(
            NodeId node, Duration timeout, BiConsumer<RoutePeerStub, StreamObserver<T>> call) {
        return clients.call(
                node,
                timeout.toMillis(),
                (stub, out) -> call.accept(
                        RoutePeerGrpc.newStub(stub.getChannel())
                                .withDeadline(stub.getCallOptions().getDeadline()),
                        out));
    }
}
