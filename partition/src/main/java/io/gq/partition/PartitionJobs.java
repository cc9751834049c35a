package io.gq.partition;

import io.gq.core.QueueId;
import io.gq.core.queue.LetterId;
import io.gq.partition.content.JobStates;
import io.gq.partition.queue.Job;
import org.jspecify.annotations.Nullable;

/** Combines what a partition's queues and delays know about a job. */
record PartitionJobs(PartitionTables tables) implements JobStates {

    @Override
    public Job.@Nullable State stateOf(long offset, long endedSinceMs) {
        return tables.delays().waiting(offset) ? Job.State.SCHEDULED : null;
    }

    @Override
    public void superseded(long offset) {}

    @Override
    public boolean redrive(QueueId queue, LetterId letter) {
        return false;
    }
}
