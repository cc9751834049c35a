package io.gq.core.queue;

import java.time.Duration;

/**
 * The number of a queue's records in each state, in one partition.
 *
 * @param waiting in retry backoff, debounced or parked
 * @param delayed not yet due
 * @param dying dead, but not yet copied to the dead-letter topic
 * @param deadLetters currently dead: {@code dying}, plus the dead letters that were not redriven, discarded or deleted by retention
 * @param cancelled cancelled jobs that are still within the deduplication window
 * @param acknowledged acknowledged since the queue was created
 * @param buried copied to the dead-letter topic since the queue was created
 * @param oldest the age of the oldest unacknowledged record, or zero
 * @param finished whether the queue has an end, and has settled every record before it
 * @param parked the waiting jobs that wait for one of their steps, for which more workers would do nothing
 */
public record QueueDepth(
        int partition,
        long ready,
        long leased,
        long waiting,
        long delayed,
        long dying,
        long deadLetters,
        long cancelled,
        long acknowledged,
        long buried,
        Duration oldest,
        boolean finished,
        long parked) {

    /** For a queue without parked jobs. */
    public QueueDepth(
            int partition,
            long ready,
            long leased,
            long waiting,
            long delayed,
            long dying,
            long deadLetters,
            long cancelled,
            long acknowledged,
            long buried,
            Duration oldest,
            boolean finished) {
        this(
                partition,
                ready,
                leased,
                waiting,
                delayed,
                dying,
                deadLetters,
                cancelled,
                acknowledged,
                buried,
                oldest,
                finished,
                0);
    }

    /** For a queue that has not finished. */
    public QueueDepth(
            int partition,
            long ready,
            long leased,
            long waiting,
            long delayed,
            long dying,
            long deadLetters,
            long cancelled,
            long acknowledged,
            long buried,
            Duration oldest) {
        this(
                partition,
                ready,
                leased,
                waiting,
                delayed,
                dying,
                deadLetters,
                cancelled,
                acknowledged,
                buried,
                oldest,
                false);
    }

    /** The unleased records that make up the backlog. */
    public long pending() {
        return ready + waiting - parked;
    }
}
