package io.gq.partition.state.content;

import io.gq.core.QueueId;
import io.gq.core.queue.Job;
import io.gq.core.queue.LetterId;
import org.jspecify.annotations.Nullable;

/** What the {@link IdTable} needs from a partition's queues and delays. Deterministic. */
public interface JobStates {

    /**
     * Returns the state of the job at an offset. If the queues disagree, an open state takes precedence.
     *
     * @return null if nothing holds the job, or if it ended before {@code endedSinceMs} and has no dead letter
     */
    Job.@Nullable State stateOf(long offset, long endedSinceMs);

    /** Forgets the outcome of a job that a new record has replaced. */
    void superseded(long offset);

    /** Removes a dead letter from its queue, which then delivers the record at the offset; returns false if it is no longer dead. */
    boolean redrive(QueueId queue, LetterId letter, long offset);
}
