package io.gq.broker.grpc;

import io.gq.broker.wire.ErrorMapping;
import io.gq.core.BrokerException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/** Answers calls that may wait for long. If the caller is gone, what it asked for is called off. */
public final class CancellableAnswers {

    private CancellableAnswers() {}

    public static <T, R> void answer(
            StreamObserver<R> out, Supplier<CompletableFuture<T>> call, Function<T, R> response) {
        answer(out, call, response, () -> {});
    }

    /**
     * @param response may throw a {@link BrokerException}, which fails the call
     * @param onCancel also runs if the caller is gone
     */
    public static <T, R> void answer(
            StreamObserver<R> out, Supplier<CompletableFuture<T>> call, Function<T, R> response, Runnable onCancel) {
        CompletableFuture<T> answer;
        try {
            answer = call.get();
        } catch (RuntimeException e) {
            answer = CompletableFuture.failedFuture(e);
        }
        CompletableFuture<T> asked = answer;
        ((ServerCallStreamObserver<R>) out).setOnCancelHandler(() -> {
            onCancel.run();
            asked.cancel(false);
        });
        CompletableFuture<?> unused = asked.whenComplete((value, failure) -> {
            if (asked.isCancelled()) {
                return;
            }
            if (failure != null) {
                out.onError(ErrorMapping.toStatus(failure));
                return;
            }
            try {
                out.onNext(response.apply(value));
                out.onCompleted();
            } catch (BrokerException e) {
                out.onError(ErrorMapping.toStatus(e));
            }
        });
    }
}
