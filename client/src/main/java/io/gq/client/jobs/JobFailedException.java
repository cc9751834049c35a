package io.gq.client.jobs;

import java.time.Duration;

/**
 * Fails an attempt. The message is stored as the cause, without a class name. If an exception is attached with
 * {@link #initCause}, the worker logs that one instead.
 */
public final class JobFailedException extends Exception {

    private static final long serialVersionUID = 1L;

    private final boolean permanent;
    private final Duration retryDelay;

    /** Creates a failure after which the job is retried if it has attempts left. */
    public JobFailedException(String cause) {
        this(cause, false, Duration.ZERO);
    }

    private JobFailedException(String cause, boolean permanent, Duration retryDelay) {
        super(cause);
        this.permanent = permanent;
        this.retryDelay = retryDelay;
    }

    /** Creates a failure that turns the job into a dead letter without further attempts. */
    public static JobFailedException permanent(String cause) {
        return new JobFailedException(cause, true, Duration.ZERO);
    }

    /**
     * Creates a failure after which the job is retried if it has attempts left, with a delay that replaces the queue's
     * backoff.
     *
     * @param delay is raised to a millisecond or lowered to a year, because it often comes from another system's response
     */
    public static JobFailedException retryAfter(Duration delay, String cause) {
        return new JobFailedException(cause, false, TimeLimits.delay(delay));
    }

    /** Returns false for a {@linkplain #permanent(String) permanent} failure. */
    public boolean retriable() {
        return !permanent;
    }

    /** Returns the time until the next attempt, or zero if the queue's backoff applies. */
    public Duration retryDelay() {
        return retryDelay;
    }
}
