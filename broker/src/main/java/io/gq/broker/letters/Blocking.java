package io.gq.broker.letters;

import io.gq.broker.wire.ErrorMapping;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Waits for Raft proposals and peer calls on the dead-letter threads. */
final class Blocking {

    /** Calls have their own, shorter deadlines. This one keeps a stalled partition from occupying a shared thread indefinitely. */
    private static final long TIMEOUT_S = 60;

    private Blocking() {}

    /** @throws BrokerException if the step fails */
    static <T> T await(CompletableFuture<T> step) {
        try {
            return step.get(TIMEOUT_S, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw ErrorMapping.toBrokerException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new BrokerException(ErrorCode.OUTCOME_UNKNOWN, "The broker is shutting down.", e);
        }
    }
}
