package io.gq.broker.node;

import io.gq.core.time.Scheduler;
import io.gq.core.time.Waits;
import java.util.concurrent.Executor;

/** The executors of a broker, one for each kind of work. */
public interface NodeThreads extends AutoCloseable {

    /** Runs the liveness mesh, one task at a time. */
    Executor mesh();

    /** Decides on elections, one task at a time. */
    Executor elections();

    /** Runs image listeners, one at a time. */
    Executor metadata();

    /** Opens, closes and repairs partitions, a few at a time; a task may wait on disks. */
    Executor hosting();

    /** Until this call, {@link #hosting} has the same priority as the serving of requests, which would otherwise prolong the start. */
    default void markReady() {}

    /** Deletes partitions. Each has to wait up to a second for the threads of its Raft group: new partitions must not wait for that. */
    Executor deleting();

    /** Reads for long polls that a commit has woken. */
    Executor reads();

    /** Runs the handlers of the REST API, which may read the disk but wait for nothing else. */
    Executor api();

    /** Copies and expires dead letters; a task waits for disks and other brokers. */
    Executor letters();

    /** Reads and sorts the records that routes copy; a task may wait on disks. */
    Executor routes();

    /** Lists, redrives and discards dead letters, runs the dry runs of routes and reads the audit log, without queueing behind {@link #letters}. */
    Executor letterScans();

    /** Calls between brokers and other short work that may wait; grows with need. */
    Executor calls();

    /** For uploads to and loads from the object store. They grow as needed, and yield the processors to all other work. */
    Executor transfers();

    /** Starts elections, which wait for the disk. */
    Executor candidates();

    /** Runs calls from the network; what may wait moves on from here. */
    Executor serving();

    /** Deletes and syncs files where nobody waits for it. */
    Executor disk();

    /** Reads whole partitions again, one at a time. */
    Executor scrubbing();

    /** Hashes passwords one at a time, and rejects tasks when too many wait. */
    Executor passwords();

    /** Writes the audit log, one task at a time. */
    Executor audit();

    Scheduler scheduler();

    /** Its tasks run on the mesh's thread. */
    Scheduler meshScheduler();

    /** Runs a short step in the calling event loop's current round, or soon if the caller is no event loop. */
    Executor rounds();

    /** As {@link #rounds}, but a caller that is no event loop wakes one, so that the steps which follow need no further thread. */
    default Executor loops() {
        return rounds();
    }

    /** How long an event loop has waited for a processor so far, on average; 0 if that is not known. */
    default long loopWaitNanos() {
        return 0;
    }

    /** How their tasks block. */
    Waits waits();

    /** Rejects new tasks, and waits a few seconds for those that are running. */
    @Override
    void close();
}
