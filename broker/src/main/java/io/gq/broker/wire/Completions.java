package io.gq.broker.wire;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs actions when futures complete, without losing what the actions throw. */
public final class Completions {

    private static final Logger log = LoggerFactory.getLogger(Completions.class);

    private Completions() {}

    /** Lets the action respond to the call. If the action throws, the call fails, so that the caller does not wait for its timeout. */
    public static <T> void respondWhenDone(
            StreamObserver<?> out, CompletionStage<T> result, BiConsumer<T, @Nullable Throwable> action) {
        whenDone(result, (value, failure) -> {
            try {
                action.accept(value, failure);
            } catch (RuntimeException | Error e) {
                if (out instanceof ServerCallStreamObserver<?> call && call.isCancelled()) {
                    return;
                }
                log.error("cannot build response", e);
                out.onError(ErrorMapping.toStatus(e));
            }
        });
    }

    /** Runs the action with the answer or the failure. What the action itself throws is a defect and is logged. */
    public static <T> void whenDone(CompletionStage<T> answer, BiConsumer<T, @Nullable Throwable> action) {
        CompletionStage<T> unused = answer.whenComplete((value, failure) -> {
            try {
                action.accept(value, failure);
            } catch (RuntimeException | Error e) {
                log.error("cannot send response", e);
            }
        });
    }
}
