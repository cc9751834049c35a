package io.gq.client.queue;

import java.time.Duration;
import java.util.Collection;

/**
 * The number of a queue's records in each state.
 *
 * @param ready waiting for a worker
 * @param leased held by workers, including prefetched records
 * @param waiting in retry backoff, debounced, or waiting for a step
 * @param dead dead, but not yet copied to the dead-letter topic; {@code deadLetters} is the total
 * @param acknowledged acknowledged since the queue was created
 * @param buried copied to the dead-letter topic since the queue was created
 * @param oldest the age of the oldest unacknowledged record, or zero
 * @param delayed not yet due; 0 from brokers before 0.3.0
 * @param deadLetters currently dead, that is, not redriven, discarded or deleted by retention; below feature level 3,
 *     every record that has died
 * @param cancelled cancelled jobs that are still within the deduplication window
 * @param finished whether the queue's range has an end, and every record before it is acknowledged, purged or a dead letter
 */
public record QueueDepth(
        long ready,
        long leased,
        long waiting,
        long dead,
        long acknowledged,
        long buried,
        Duration oldest,
        long delayed,
        long deadLetters,
        long cancelled,
        boolean finished) {

    /** Creates the depth of a queue that has not finished. */
    public QueueDepth(
            long ready,
            long leased,
            long waiting,
            long dead,
            long acknowledged,
            long buried,
            Duration oldest,
            long delayed,
            long deadLetters,
            long cancelled) {
        this(ready, leased, waiting, dead, acknowledged, buried, oldest, delayed, deadLetters, cancelled, false);
    }

    /** Creates a depth without delayed, cancelled or redriven records. */
    public QueueDepth(
            long ready, long leased, long waiting, long dead, long acknowledged, long buried, Duration oldest) {
        this(ready, leased, waiting, dead, acknowledged, buried, oldest, 0, dead + buried, 0);
    }

    /** Returns true if no record is ready, leased or in retry backoff. */
    public boolean drained() {
        return ready + leased + waiting == 0;
    }

    static QueueDepth sum(Collection<QueueDepth> all) {
        QueueDepth sum = new QueueDepth(0, 0, 0, 0, 0, 0, Duration.ZERO, 0, 0, 0, !all.isEmpty());
        for (QueueDepth one : all) {
            sum = new QueueDepth(
                    sum.ready + one.ready,
                    sum.leased + one.leased,
                    sum.waiting + one.waiting,
                    sum.dead + one.dead,
                    sum.acknowledged + one.acknowledged,
                    sum.buried + one.buried,
                    sum.oldest.compareTo(one.oldest) < 0 ? one.oldest : sum.oldest,
                    sum.delayed + one.delayed,
                    sum.deadLetters + one.deadLetters,
                    sum.cancelled + one.cancelled,
                    sum.finished && one.finished);
        }
        return sum;
    }
}
