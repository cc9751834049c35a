package io.gq.core;

/**
 * How much of a queue's work goes on at a time, so that what works for it is not overrun, and nobody who enqueues much holds up the others.
 *
 * @param running the maximum number of leased records in the whole queue; 0 for no limit
 * @param rate the maximum delivery rate of the whole queue
 * @param keyRunning so many records of one key are with workers at most; 0: any number
 * @param keyRate so many records of one key are given to workers
 */
public record QueueLimits(int running, Rate rate, int keyRunning, Rate keyRate) {

    public static final QueueLimits NONE = new QueueLimits(0, Rate.NONE, 0, Rate.NONE);

    public QueueLimits {
        if (running < 0 || keyRunning < 0) {
            throw new IllegalArgumentException(
                    "running: " + running + ", of a key: " + keyRunning + " (expected: 0, for any number, or more)");
        }
    }

    /** So many records of one key with workers. */
    public static QueueLimits ofKeys(int running) {
        return new QueueLimits(0, Rate.NONE, running, Rate.NONE);
    }

    /** Whether keys have limits of their own. */
    public boolean keys() {
        return keyRunning > 0 || keyRate.limits();
    }

    public boolean any() {
        return running > 0 || rate.limits() || keys();
    }
}
