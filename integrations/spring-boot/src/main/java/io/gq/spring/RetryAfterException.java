package io.gq.spring;

import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Thrown by a handler to fail the attempt with a delay that replaces the queue's backoff. The delay is limited to a
 * year. The exception is unchecked, so it rolls back a transaction.
 */
public class RetryAfterException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final Duration delay;

    public RetryAfterException(Duration delay, String message) {
        this(delay, message, null);
    }

    public RetryAfterException(Duration delay, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.delay = Objects.requireNonNull(delay, "delay");
    }

    public Duration delay() {
        return delay;
    }
}
