package io.gq.broker.transactions;

import io.gq.broker.wire.ErrorMapping;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.time.Scheduler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Limits the time of a call that waits for a Raft group. */
record Deadline(Scheduler scheduler, Duration timeout) {

    /** Never throws: every failure is a {@link BrokerException} in the result. */
    <T> CompletableFuture<T> run(Supplier<CompletableFuture<T>> call) {
        CompletableFuture<T> result = new CompletableFuture<>();
        Scheduler.Cancellable timer = scheduler.after(
                timeout,
                () -> result.completeExceptionally(new BrokerException(
                        ErrorCode.TIMEOUT,
                        "The transaction request did not complete within " + timeout.toMillis() + " ms.")));
        var unused = CompletableFuture.completedFuture(call)
                .thenCompose(Supplier::get)
                .whenComplete((value, failure) -> {
                    timer.cancel();
                    if (failure == null) {
                        result.complete(value);
                    } else {
                        result.completeExceptionally(ErrorMapping.toBrokerException(failure));
                    }
                });
        return result;
    }
}
