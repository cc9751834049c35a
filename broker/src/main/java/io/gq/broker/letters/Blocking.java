package io.gq.broker.letters;

import io.gq.broker.wire.ErrorMapping;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.time.Waits;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/** Waits for Raft proposals and peer calls on the dead-letter threads. */
record Blocking(Waits waits) {

    /** Calls have their own, shorter deadlines. This one keeps a stalled partition from occupying a shared thread indefinitely. */
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** @throws BrokerException if the step fails */
    <T> T await(CompletableFuture<T> step) {
        try {
            return waits.get(step, TIMEOUT);
        } catch (ExecutionException | TimeoutException e) {
            throw ErrorMapping.toBrokerException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new BrokerException(ErrorCode.OUTCOME_UNKNOWN, "The broker is shutting down.", e);
        }
    }

    void pause(Duration time) {
        try {
            waits.get(new CompletableFuture<>(), time);
        } catch (ExecutionException | TimeoutException expected) {
            // Nothing completes the future.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new BrokerException(ErrorCode.SHUTTING_DOWN, "The broker is shutting down.", e);
        }
    }
}
