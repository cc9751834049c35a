package io.gq.core.queue;

/**
 * A value for a job's handler, which the job keeps until the handler waits for that name.
 *
 * @param key the id, for a job that was enqueued without a key
 */
public record JobSignal(int partition, String id, String key, String name, StepValue value) {}
