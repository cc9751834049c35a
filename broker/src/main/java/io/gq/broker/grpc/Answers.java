package io.gq.broker.grpc;

import io.gq.broker.metadata.ImageHolder;
import io.gq.broker.wire.ErrorMapping;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.service.Principal;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Turns the results of the services into gRPC responses. */
public final class Answers {

    private static final Logger log = LoggerFactory.getLogger(Answers.class);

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
        respondWhenDone(out, asked, (value, failure) -> {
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
