package io.gq.client.jobs;

import org.jspecify.annotations.Nullable;

/** Wraps every attempt, for example to set up a context and remove it again. Implementations must be thread-safe. */
@FunctionalInterface
public interface JobMiddleware {

    /**
     * Runs on the handler's thread and within its timeout. What it returns or throws counts as the handler's outcome, unless a step
     * has ended the attempt with an {@link AttemptEndedError}. That is no failure if the job is {@linkplain RunningJob#waiting waiting}.
     *
     * @param next runs the remaining middleware and the handler
     */
    @Nullable
    String handle(RunningJob job, JobHandler next) throws Exception;
}
