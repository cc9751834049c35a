package io.gq.broker.routes;

import io.gq.broker.grpc.CancellableAnswers;
import io.gq.broker.grpc.Connection;
import io.gq.controller.image.RouteWire;
import io.gq.core.service.Principal;
import io.gq.core.service.RouteService;
import io.gq.proto.v1.AlterRouteRequest;
import io.gq.proto.v1.CreateRouteRequest;
import io.gq.proto.v1.DeleteRouteRequest;
import io.gq.proto.v1.DeleteRouteResponse;
import io.gq.proto.v1.ListRoutesRequest;
import io.gq.proto.v1.ListRoutesResponse;
import io.gq.proto.v1.PreviewRouteRequest;
import io.gq.proto.v1.PreviewRouteResponse;
import io.gq.proto.v1.RouteRecord;
import io.gq.proto.v1.RouteReport;
import io.gq.proto.v1.RoutesGrpc;
import io.gq.proto.v1.SetRoutePausedRequest;
import io.grpc.stub.StreamObserver;
import java.util.List;

/** Translates the gRPC service {@code Routes} into calls of {@link RouteService}. */
public final class RoutesEndpoint extends RoutesGrpc.RoutesImplBase {
    private final RouteService routes;

    public RoutesEndpoint(RouteService routes) {
        this.routes = routes;
    }

    @Override
    public void create(CreateRouteRequest request, StreamObserver<RouteRecord> out) {
        CancellableAnswers.answer(
                out,
                () -> routes.create(
                        Connection.currentPrincipal(),
                        new RouteService.NewRoute(
                                request.getName(),
                                request.getSpec().getSource(),
                                RouteWire.definition(request.getSpec()),
                                request.getFromStart()),
                        request.getValidateOnly()),
                RouteWire::toRecord);
    }

    @Override
    public void alter(AlterRouteRequest request, StreamObserver<RouteRecord> out) {
        CancellableAnswers.answer(
                out,
                () -> routes.alter(
                        Connection.currentPrincipal(),
                        request.getName(),
                        RouteWire.definition(request.getSpec()),
                        request.getValidateOnly()),
                RouteWire::toRecord);
    }

    @Override
    public void setPaused(SetRoutePausedRequest request, StreamObserver<RouteRecord> out) {
        CancellableAnswers.answer(
                out,
                () -> routes.setPaused(Connection.currentPrincipal(), request.getName(), request.getPaused()),
                RouteWire::toRecord);
    }

    @Override
    public void delete(DeleteRouteRequest request, StreamObserver<DeleteRouteResponse> out) {
        CancellableAnswers.answer(
                out,
                () -> routes.delete(Connection.currentPrincipal(), request.getName()),
                done -> DeleteRouteResponse.getDefaultInstance());
    }

    @Override
    public void restore(RouteRecord request, StreamObserver<RouteRecord> out) {
        CancellableAnswers.answer(
                out,
                () -> routes.restore(Connection.currentPrincipal(), RouteWire.fromRecord(request)),
                RouteWire::toRecord);
    }

    @Override
    public void list(ListRoutesRequest request, StreamObserver<ListRoutesResponse> out) {
        Principal principal = Connection.currentPrincipal();
        CancellableAnswers.answer(
                out,
                () -> request.getName().isEmpty()
                        ? routes.list(principal)
                        : routes.describe(principal, request.getName()).thenApply(List::of),
                listed -> ListRoutesResponse.newBuilder()
                        .addAllRoutes(
                                listed.stream().map(RoutesEndpoint::report).toList())
                        .build());
    }

    @Override
    public void preview(PreviewRouteRequest request, StreamObserver<PreviewRouteResponse> out) {
        CancellableAnswers.answer(
                out,
                () -> routes.preview(
                        Connection.currentPrincipal(),
                        request.getSpec().getSource(),
                        RouteWire.definition(request.getSpec()),
                        request.getRecordsMax()),
                samples -> PreviewRouteResponse.newBuilder()
                        .addAllRecords(
                                samples.stream().map(RouteMessages::toProto).toList())
                        .build());
    }

    private static RouteReport report(RouteService.Status status) {
        return RouteReport.newBuilder()
                .setRoute(RouteWire.toRecord(status.route()))
                .setState(status.state().name())
                .setSourcePartitions(status.sourcePartitions())
                .addAllPartitions(
                        status.partitions().stream().map(RouteMessages::toProto).toList())
                .build();
    }
}
