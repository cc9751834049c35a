package io.gq.broker.routes;

import io.gq.broker.grpc.Answers;
import io.gq.broker.metadata.ImageHolder;
import io.gq.proto.v1.ForwardRoutedRequest;
import io.gq.proto.v1.ForwardRoutedResponse;
import io.gq.proto.v1.RoutePeerGrpc;
import io.gq.proto.v1.RouteProgressRequest;
import io.gq.proto.v1.RouteProgressResponse;
import io.gq.proto.v1.SampleRouteRequest;
import io.gq.proto.v1.SampleRouteResponse;
import io.grpc.stub.StreamObserver;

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
        Answers.respondToPeer(out, images, request.getClusterId(), () -> forwarder.receive(request));
    }

    @Override
    public void progress(RouteProgressRequest request, StreamObserver<RouteProgressResponse> out) {
        Answers.respondToPeer(out, images, request.getClusterId(), () -> led.progress(request));
    }

    @Override
    public void sample(SampleRouteRequest request, StreamObserver<SampleRouteResponse> out) {
        Answers.respondToPeer(out, images, request.getClusterId(), () -> sampler.sample(request));
    }
}
