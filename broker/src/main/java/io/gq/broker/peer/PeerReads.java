package io.gq.broker.peer;

import io.gq.proto.v1.ApplyConfigRequest;
import io.gq.proto.v1.PeerGrpc;
import io.gq.proto.v1.RoutePeerGrpc;
import io.grpc.MethodDescriptor;
import java.util.Set;

/** The calls that a dry run may send to another broker. They must change nothing on a broker of any released version. */
final class PeerReads {

    private static final Set<String> METHODS = Set.of(
            PeerGrpc.getDescribeReplicaMethod().getFullMethodName(),
            PeerGrpc.getReportMethod().getFullMethodName(),
            RoutePeerGrpc.getProgressMethod().getFullMethodName(),
            RoutePeerGrpc.getSampleMethod().getFullMethodName());

    private PeerReads() {}

    static <Q> boolean includes(MethodDescriptor<Q, ?> method, Q request) {
        return request instanceof ApplyConfigRequest settings
                ? settings.getChange().getValidateOnly()
                : METHODS.contains(method.getFullMethodName());
    }
}
