package io.gq.client.jobs;

import org.jspecify.annotations.Nullable;

/** Runs jobs. Execution is at-least-once, so a handler should be idempotent. */
@FunctionalInterface
public interface JobHandler {

    /**
     * Runs one attempt. The thread is interrupted if the attempt times out or the job is cancelled, and whatever the
     * handler returns after that is ignored.
     *
     * @return the result, or null for none. One of more than 64 KB completes the job, but is not stored. See also
     *     {@link RunningJob#resultFormat} and {@link RunningJob#dropResult}
     * @throws JobSnoozedException to run the job again later, without using an attempt
     * @throws Exception to fail the attempt; an {@link Error} has the same effect
     */
    @Nullable
    String handle(RunningJob job) throws Exception;
}
