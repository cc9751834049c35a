package io.gq.broker.queues;

import io.gq.partition.leader.queue.QueueEvents;

/** What queues count. For any thread. */
interface QueueMetrics {

    QueueMetrics NONE = new QueueMetrics() {};

    /**
     * @param again of these, how many had failed before
     * @param bytes their share of their batches
     */
    default void delivered(long records, long again, long bytes) {}

    /** Records were copied to a dead-letter topic. */
    default void deadLettered(long records) {}

    /**
     * A queue begins in a partition that this node leads from now on.
     *
     * @param standstillNs how long there was no leader
     * @return told of what happens there
     */
    default QueueEvents led(String queue, int partition, long standstillNs) {
        return QueueEvents.NONE;
    }
}
