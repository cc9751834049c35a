package io.gq.core.queue;

import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The current state of a job.
 *
 * @param key the record's key as text, which is the id for a job that was enqueued without one
 * @param attempts attempts started
 * @param worker the worker that holds it, or empty
 * @param dueMs the wall time at which a delayed job is due, otherwise 0
 * @param retryAtMs the approximate wall time at which its retry backoff ends, otherwise 0
 * @param history the most recent attempts, oldest first
 * @param letter the dead letter of a dead job, once it has been written
 * @param payload null unless it was requested and retention has not deleted it
 */
public record Job(
        String id,
        String key,
        String type,
        int priority,
        int partition,
        long offset,
        State state,
        int attempts,
        String worker,
        long dueMs,
        long retryAtMs,
        List<Attempt> history,
        String progress,
        @Nullable LetterId letter,
        @Nullable ByteBuffer payload) {

    public enum State {
        /** Delayed, or waiting for its next attempt. */
        SCHEDULED,
        PENDING,
        IN_FLIGHT,
        COMPLETED,
        DEAD,
        /** Cancelled, purged, or discarded from the dead letters. */
        CANCELLED,
        /** Ended at feature level 2, which did not keep the outcome. */
        ENDED
    }

    public Job {
        history = List.copyOf(history);
    }
}
