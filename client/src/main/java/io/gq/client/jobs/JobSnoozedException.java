package io.gq.client.jobs;

import java.time.Duration;

/**
 * Thrown by a handler to run its job again later, without using an attempt. It also counts as the cause of another exception. It is
 * unchecked, so it rolls back a transaction.
 */
public final class JobSnoozedException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final Duration delay;

    /** @param delay is raised to a millisecond or lowered to a year, because it often comes from another system's response */
    public JobSnoozedException(Duration delay) {
        super("The job is snoozed for " + TimeLimits.delay(delay).toMillis() + " ms.");
        this.delay = TimeLimits.delay(delay);
    }

    public Duration delay() {
        return delay;
    }
}
