package io.gq.broker.peer;

import io.gq.core.NodeId;
import io.gq.proto.v1.ForwardRoutedRequest;
import io.gq.proto.v1.ForwardRoutedResponse;
import io.gq.proto.v1.RoutePeerGrpc;
import io.gq.proto.v1.RouteProgressRequest;
import io.gq.proto.v1.RouteProgressResponse;
import io.gq.proto.v1.SampleRouteRequest;
import io.gq.proto.v1.SampleRouteResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Makes the calls of the gRPC service {@code RoutePeer} to another broker. Thread-safe. */
public record RoutePeerClient(PeerClients clients) {
    public CompletableFuture<ForwardRoutedResponse> forward(
            NodeId node, ForwardRoutedRequest request, Duration timeout) {
        return clients.call(node, RoutePeerGrpc.getForwardMethod(), request, timeout.toMillis());
    }

    public CompletableFuture<RouteProgressResponse> progress(
            NodeId node, RouteProgressRequest request, Duration timeout) {
        return clients.call(node, RoutePeerGrpc.getProgressMethod(), request, timeout.toMillis());
    }

    public CompletableFuture<SampleRouteResponse> sample(NodeId node, SampleRouteRequest request, Duration timeout) {
        return clients.call(node, RoutePeerGrpc.getSampleMethod(), request, timeout.toMillis());
    }
}
