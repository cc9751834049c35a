package io.gq.broker.peer;

import io.grpc.ClientCall;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The one answer of a call, as a future. */
final class UnaryAnswer<T> implements StreamObserver<T> {

    private final CompletableFuture<T> future = new CompletableFuture<>();
    private @Nullable T value;

    static <Q, R> CompletableFuture<R> of(ClientCall<Q, R> call, Q request) {
        UnaryAnswer<R> answer = new UnaryAnswer<>();
        ClientCalls.asyncUnaryCall(call, request, answer);
        return answer.future;
    }

    @Override
    public void onNext(T answer) {
        value = answer;
    }

    @Override
    public void onError(Throwable failure) {
        future.completeExceptionally(failure);
    }

    @Override
    public void onCompleted() {
        T answer = value;
        if (answer == null) {
            future.completeExceptionally(new IllegalStateException("the call ended without a response"));
        } else {
            future.complete(answer);
        }
    }
}
