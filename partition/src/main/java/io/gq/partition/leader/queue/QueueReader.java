package io.gq.partition.leader.queue;

import io.gq.core.queue.QueueDepth;
import io.gq.partition.leader.LeaderContext;
import java.util.concurrent.CompletableFuture;

/** The part of a {@link QueueLeader} that logs nothing. */
public interface QueueReader {

    /** See {@link LeaderContext#confirm}. */
    CompletableFuture<Void> confirm();

    JobLookup jobs();

    /** All zero if the queue is not open. */
    QueueDepth depth();

    /** Updates the age that {@link #depth} reports, and its count of offsets without a record. May read the disk. */
    void refreshOldest();
}
