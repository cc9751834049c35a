package io.gq.broker.admin;

import io.gq.broker.grpc.Answers;
import io.gq.proto.v1.DiagnosticsGrpc;
import io.gq.proto.v1.InspectBrokerRequest;
import io.gq.proto.v1.InspectBrokerResponse;
import io.grpc.stub.StreamObserver;
import java.util.function.Function;

/** Serves the gRPC service {@code Diagnostics}. */
public final class DiagnosticsEndpoint extends DiagnosticsGrpc.DiagnosticsImplBase {

    private final SelfInspection inspection;

    public DiagnosticsEndpoint(SelfInspection inspection) {
        this.inspection = inspection;
    }

    @Override
    public void inspect(InspectBrokerRequest request, StreamObserver<InspectBrokerResponse> out) {
        Answers.answer(out, inspection::inspect, Function.identity());
    }
}
