package io.gq.simulation.workload.admin;

import static io.gq.simulation.workload.client.Checks.require;

import java.util.function.Supplier;
import io.gq.simulation.workload.Stage;
import java.util.Optional;
import io.gq.core.ErrorCode;
import java.time.Duration;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.workload.client.Topic;
import io.gq.simulation.workload.client.Log;
import io.gq.simulation.workload.client.Producer;
import io.gq.simulation.workload.client.Checks;
import io.gq.simulation.workload.client.Draw;
import io.gq.simulation.workload.client.CallFailure;
import io.gq.simulation.workload.client.NewRecord;
import io.gq.simulation.workload.client.Produced;
import io.gq.simulation.workload.client.StoredRecord;
import io.gq.simulation.workload.client.Batch;
import io.gq.simulation.workload.client.LogReader;
import io.gq.proto.v1.TopicInfo;
import io.gq.proto.v1.PartitionInfo;
import io.gq.proto.v1.ReplicaVerification;
import io.gq.proto.v1.AclBinding;
import io.gq.proto.v1.MoveProgress;
import io.grpc.StatusRuntimeException;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.grpc.MethodDescriptor;

/** Makes administrative calls without retries, so that each has one outcome, and notes them. */
final class Operator {

    /** Longer than the brokers' own timeout for a change of metadata. */
    private static final Duration TIMEOUT = Duration.ofSeconds(12);

    enum Outcome {
        DONE,
        REJECTED,
        /** It may take effect at any later time. */
        UNKNOWN
    }

    private final Stage stage;
    private final Router router;

    Operator(Stage stage) {
        this.stage = stage;
        this.router = new Router(stage, stage.client(), Duration.ZERO);
    }

    Router router() {
        return router;
    }

    /** @param expected the rejections that do not fail the run, beside the temporary ones */
    <Q extends Message> Outcome change(MethodDescriptor<Q, ?> method, Q request, ErrorCode... expected) {
        return changeAt(router.anyBroker(), method, request, expected);
    }

    <Q extends Message> Outcome changeAt(int node, MethodDescriptor<Q, ?> method, Q request, ErrorCode... expected) {
        String call = method.getBareMethodName() + " " + TextFormat.printer().emittingSingleLine(true).printToString(request) + "at broker " + node;
        try {
            router.call(node, method, request, TIMEOUT);
            stage.note(call + " -> done");
            stage.reached("operator: " + method.getFullMethodName());
            return Outcome.DONE;
        } catch (CallFailure e) {
            stage.note(call + " -> " + e.getMessage());
            if (!e.temporary() && !e.is(expected)) { throw new AssertionError(call + " failed with " + e.getMessage(), e); }
            // A broker retries a proposal itself, so even a rejection can follow an attempt that took effect.
            return e.temporary() ? Outcome.UNKNOWN : Outcome.REJECTED;
        }
    }

    /** Returns empty after a temporary failure. */
    <T> Optional<T> read(Supplier<T> call) {
        try {
            return Optional.of(call.get());
        } catch (CallFailure e) {
            e.expect();
            return Optional.empty();
        }
    }
}
