package io.gq.client.internal;

import io.gq.proto.v1.AlterRouteRequest;
import io.gq.proto.v1.CreateRouteRequest;
import io.gq.proto.v1.DeleteRouteRequest;
import io.gq.proto.v1.DeleteRouteResponse;
import io.gq.proto.v1.ListRoutesRequest;
import io.gq.proto.v1.ListRoutesResponse;
import io.gq.proto.v1.PreviewRouteRequest;
import io.gq.proto.v1.PreviewRouteResponse;
import io.gq.proto.v1.RouteRecord;
import io.gq.proto.v1.RoutesGrpc;
import io.gq.proto.v1.SetRoutePausedRequest;
import io.grpc.MethodDescriptor;

/** The methods of the gRPC service {@code Routes}. */
public final class RouteCalls {
    public static final MethodDescriptor<CreateRouteRequest, RouteRecord> CREATE = RoutesGrpc.getCreateMethod();
    public static final MethodDescriptor<AlterRouteRequest, RouteRecord> ALTER = RoutesGrpc.getAlterMethod();
    public static final MethodDescriptor<SetRoutePausedRequest, RouteRecord> SET_PAUSED =
            RoutesGrpc.getSetPausedMethod();
    public static final MethodDescriptor<DeleteRouteRequest, DeleteRouteResponse> DELETE = RoutesGrpc.getDeleteMethod();
    public static final MethodDescriptor<ListRoutesRequest, ListRoutesResponse> LIST = RoutesGrpc.getListMethod();
    public static final MethodDescriptor<PreviewRouteRequest, PreviewRouteResponse> PREVIEW =
            RoutesGrpc.getPreviewMethod();
    public static final MethodDescriptor<RouteRecord, RouteRecord> RESTORE = RoutesGrpc.getRestoreMethod();

    private RouteCalls() {}
}
