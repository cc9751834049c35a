package io.gq.broker.routes;

import io.gq.broker.grpc.Answers;
import io.gq.broker.metadata.ImageHolder;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.proto.v1.ForwardRoutedRequest;
import io.gq.proto.v1.ForwardRoutedResponse;
import io.gq.proto.v1.RoutePeerGrpc;
import io.gq.proto.v1.RouteProgressRequest;
import io.gq.proto.v1.RouteProgressResponse;
import io.gq.proto.v1.SampleRouteRequest;
import io.gq.proto.v1.SampleRouteResponse;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/** Receives other brokers' calls about routes. */
final class RoutePeerEndpoint extends RoutePeerGrpc.RoutePeerImplBase {
    private final ImageHolder images;
    private final RouteForwarder forwarder;
    private final LedRoutes led;
    private final RouteSampler sampler;

    RoutePeerEndpoint(ImageHolder images, RouteForwarder forwarder, LedRoutes led, RouteSampler sampler) {
        this.images = images;
        this.forwarder = forwarder;
        this.led = led;
        this.sampler = sampler;
    }

    @Override
    public void forward(ForwardRoutedRequest request, StreamObserver<ForwardRoutedResponse> out) {
        respond(request.getClusterId(), out, () -> forwarder.receive(request));
    }

    @Override
    public void progress(RouteProgressRequest request, StreamObserver<RouteProgressResponse> out) {
        respond(request.getClusterId(), out, () -> led.progress(request));
    }

    @Override
    public void sample(SampleRouteRequest request, StreamObserver<SampleRouteResponse> out) {
        respond(request.getClusterId(), out, () -> sampler.sample(request));
    }

    private <T> void respond(String clusterId, StreamObserver<T> out, Supplier<CompletableFuture<T>> call) {
        Answers.answer(
                out,
                () -> {
                    if (!clusterId.equals(images.ready().clusterId())) {
                        throw new BrokerException(
                                ErrorCode.CLUSTER_MISMATCH, "The call came from a broker of another cluster.");
                    }
                    return call.get();
                },
                Function.identity());
    }
}
