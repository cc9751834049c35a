package io.gq.broker.grpc;

import io.gq.broker.metadata.ImageHolder;
import io.gq.broker.wire.Completions;
import io.gq.broker.wire.ErrorMapping;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.service.Principal;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

/** Turns the results of the services into gRPC responses. */
public final class Answers {

    private Answers() {}

    /** Answers with the result of a call that is made on behalf of the current caller, and cancels it if the caller goes away. */
    public static <T, R> void respond(
            StreamObserver<R> out, Function<Principal, CompletableFuture<T>> call, Function<T, R> response) {
        answer(out, () -> call.apply(Connection.currentPrincipal()), response);
    }

    public static <T> void respond(StreamObserver<T> out, Function<Principal, CompletableFuture<T>> call) {
        respond(out, call, Function.identity());
    }

    /** As {@code respond}, for a call whose result is available immediately. */
    public static <R> void read(StreamObserver<R> out, Function<Principal, R> call) {
        respond(out, caller -> CompletableFuture.completedFuture(call.apply(caller)));
    }

    /** As {@code respond}, for a call from another broker, which must belong to this cluster. */
    public static <R> void respondToPeer(
            StreamObserver<R> out, ImageHolder images, String clusterId, Supplier<CompletableFuture<R>> call) {
        answer(
                out,
                () -> {
                    if (!clusterId.equals(images.ready().clusterId())) {
                        throw new BrokerException(
                                ErrorCode.CLUSTER_MISMATCH, "The call came from a broker of another cluster.");
                    }
                    return call.get();
                },
                Function.identity());
    }

    /** Starts a call that may block on the executor. The call continues if the caller goes away. */
    public static <R> void respondOn(Executor executor, StreamObserver<R> out, Supplier<CompletableFuture<R>> call) {
        CompletableFuture<R> result = CompletableFuture.completedFuture(call).thenComposeAsync(Supplier::get, executor);
        answer(out, result::copy, Function.identity());
    }

    /** As {@code respond}, for a call that needs no principal. */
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
        ServerCallStreamObserver<R> caller = (ServerCallStreamObserver<R>) out;
        caller.setOnCancelHandler(() -> {
            onCancel.run();
            asked.cancel(false);
        });
        Completions.respondWhenDone(out, asked, (value, failure) -> {
            if (caller.isCancelled()) {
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
