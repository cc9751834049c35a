package io.gq.core.queue;

import java.time.Duration;

/**
 * A worker's request to store a step of a job that it holds. It is safe to repeat.
 *
 * <p>If the stored step is {@linkplain JobStep.State#WAITING waiting}, the worker releases its lease, and the job stays scheduled until
 * that step has ended.
 *
 * @param token of the job's lease
 * @param value of a step or checkpoint
 * @param time for a step, how long it ran; for a sleep or signal, how long to wait
 * @param enqueued for children: whether they have all been enqueued into the batch that an earlier request returned
 */
public record StepRequest(
        int partition,
        long offset,
        long token,
        JobStep.Kind kind,
        String name,
        StepValue value,
        Duration time,
        boolean enqueued) {

    /**
     * @param step as it is stored, which may be from an earlier request or signal
     * @param attempts the job's failed attempts, which every new step resets
     */
    public record Saved(JobStep step, int attempts) {}
}
