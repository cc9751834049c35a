package io.gq.client.jobs;

import io.gq.core.queue.JobStep;

/**
 * Unwinds a handler from one of its steps, because the job now {@linkplain RunningJob#waiting waits} or the step cannot be stored. In the
 * second case its cause is the {@link JobFailedException} that fails the attempt.
 *
 * <p>It is an {@link Error}, so that {@code catch (Exception e)} lets it pass. Catching it changes nothing: what the handler then returns or
 * throws is ignored, and each further step throws it again.
 */
public final class AttemptEndedError extends Error {

    private static final long serialVersionUID = 1L;

    /** Has no stack trace, because waiting is routine. */
    AttemptEndedError(JobStep awaited) {
        super("The job waits for " + awaited.describe() + ".", null, false, false);
    }

    AttemptEndedError(JobFailedException failure) {
        super(failure.getMessage(), failure, false, false);
    }
}
