package io.gq.simulation.workload.admin;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.gq.core.ErrorCode;
import io.gq.simulation.workload.Stage;
import io.gq.simulation.workload.client.CallFailure;
import io.gq.simulation.workload.client.Router;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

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
        String call = method.getBareMethodName() + " "
                + TextFormat.printer().emittingSingleLine(true).printToString(request) + "at broker " + node;
        try {
            router.call(node, method, request, TIMEOUT);
            stage.note(call + " -> done");
            stage.reached("operator: " + method.getFullMethodName());
            return Outcome.DONE;
        } catch (CallFailure e) {
            stage.note(call + " -> " + e.getMessage());
            if (!e.temporary() && !e.is(expected)) {
                throw new AssertionError(call + " failed with " + e.getMessage(), e);
            }
            return e.outcomeUnknown() ? Outcome.UNKNOWN : Outcome.REJECTED;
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
