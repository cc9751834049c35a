package io.gq.client.internal;

import io.gq.proto.v1.CancelMovesRequest;
import io.gq.proto.v1.ChangedTargets;
import io.gq.proto.v1.ListMovesRequest;
import io.gq.proto.v1.ListMovesResponse;
import io.gq.proto.v1.MoveReplicaRequest;
import io.gq.proto.v1.MovesGrpc;
import io.gq.proto.v1.ReassignRequest;
import io.gq.proto.v1.SetReplicaCountRequest;
import io.grpc.MethodDescriptor;

/** The methods of the gRPC service {@code Moves}. */
public final class MoveCalls {

    public static final MethodDescriptor<ReassignRequest, ChangedTargets> REASSIGN = MovesGrpc.getReassignMethod();
    public static final MethodDescriptor<MoveReplicaRequest, ChangedTargets> MOVE_REPLICA =
            MovesGrpc.getMoveReplicaMethod();
    public static final MethodDescriptor<SetReplicaCountRequest, ChangedTargets> SET_REPLICA_COUNT =
            MovesGrpc.getSetReplicaCountMethod();
    public static final MethodDescriptor<CancelMovesRequest, ChangedTargets> CANCEL = MovesGrpc.getCancelMethod();
    public static final MethodDescriptor<ListMovesRequest, ListMovesResponse> LIST = MovesGrpc.getListMethod();

    private MoveCalls() {}
}
