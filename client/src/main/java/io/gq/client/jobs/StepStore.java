package io.gq.client.jobs;

import io.gq.core.queue.JobStep;
import io.gq.core.queue.StepRequest;
import io.gq.core.queue.StepValue;
import java.time.Duration;
import java.util.List;

/** For internal use: where the steps of one attempt go, which is a broker or a test's memory. Implementations are thread-safe. */
public interface StepStore {

    /** Returns the steps that the job had when the attempt started. */
    List<JobStep> loaded();

    /** Throws a {@code GqException} if no step can be stored, so that a function does not run in vain. */
    default void checkSupported() {}

    /** Takes the arguments of a {@link StepRequest}, and throws a {@code GqException} if the step is not confirmed. */
    StepRequest.Saved save(JobStep.Kind kind, String name, StepValue value, Duration time, boolean enqueued)
            throws InterruptedException;

    /** Enqueues children into the job's queue, and waits for their acknowledgements. */
    void enqueue(List<NewJob> children);

    /** Reads the monotonic clock that times a step. */
    long nanoTime();
}
