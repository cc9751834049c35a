package io.gq.core.quota;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import java.time.Duration;

/** A request was rejected because its caller is over a quota. It had no effect and was not charged. */
public final class ThrottledException extends BrokerException {
    private static final long serialVersionUID = 1L;

    private final Duration retryAfter;

    public ThrottledException(String message, Duration retryAfter) {
        super(ErrorCode.THROTTLED, message);
        this.retryAfter = retryAfter;
    }

    /** Returns the backoff for the client: at least 1 ms, and at most {@link RateLimiter#BACKOFF_MAX}. */
    public Duration retryAfter() {
        return retryAfter;
    }
}
