package io.gq.partition.leader.queue;

import io.gq.core.queue.QueueDepth;
import io.gq.core.queue.UnmatchedJobs;
import io.gq.partition.leader.LeaderContext;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The part of a {@link QueueLeader} that logs nothing. */
public interface QueueReader {

    /** See {@link LeaderContext#confirm}. */
    CompletableFuture<Void> confirm();

    JobLookup jobs();

    /** Returns the ready jobs that none of the workers accepts, reading about {@code rowsMax} rows at most. May read the disk. */
    List<UnmatchedJobs> unmatched(Collection<UnmatchedJobs.Abilities> workers, int rowsMax);

    /** All zero if the queue is not open. */
    QueueDepth depth();

    /** Updates the age that {@link #depth} reports, and its count of offsets without a record. May read the disk. */
    void refreshOldest();
}
