package io.gq.partition.leader.queue;

/** Told of what is written down of a queue in a partition. Must be quick. */
public interface QueueEvents {

    QueueEvents NONE = new QueueEvents() {};

    /** Records were given to workers. */
    default void dispatched(long records) {}

    /** @param tookNs from when each of them was given to its worker; -1: nobody knows */
    default void completed(long records, long tookNs) {}

    /** Records failed, and come again. */
    default void retried(long records) {}

    /** Records are dead letters. */
    default void dead(long records) {}
}
