package io.gq.client.jobs;

/** The state of a job. */
public enum JobState {
    /** Delayed, debounced, in retry backoff, or waiting for one of its steps. */
    SCHEDULED,
    /** Waiting for a worker. */
    PENDING,
    /** Leased to a worker, which is running it or has prefetched it. */
    IN_FLIGHT,
    COMPLETED,
    /** Failed permanently; it is now a dead letter. */
    DEAD,
    /** Cancelled, superseded, purged, or discarded from the dead letters. */
    CANCELLED,
    /** Ended at feature level 2, which did not keep the outcome. */
    ENDED;

    /** Returns true if the job will not run again unless it is retried or replaced. */
    public boolean terminal() {
        return this != SCHEDULED && this != PENDING && this != IN_FLIGHT;
    }
}
