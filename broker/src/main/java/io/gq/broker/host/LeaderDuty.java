package io.gq.broker.host;

import io.gq.controller.image.ClusterImage;

/**
 * A feature's work in one partition, for one term in which this broker leads it. {@link LedPartitions} calls it from one thread at a time, on
 * which it may wait for the disk.
 */
public interface LeaderDuty {

    /** The deadline of a duty that only waits for events. */
    long NEVER = Long.MAX_VALUE;

    /** Called before the first run, and before any run for which the metadata has changed. */
    default void onImage(ClusterImage image) {}

    /**
     * Starts the work that is due, and returns when to run again at the latest. The duty also runs after a change of the metadata that
     * concerns its partition or of the replica's settings, and in a slow sweep.
     *
     * @param nowMs a monotonic time that is never negative
     */
    long run(long nowMs);

    /** Whether to run now that an entry was applied. Unlike the other methods, it is called on Raft's thread and may only read volatile fields. */
    default boolean wakesOnCommit() {
        return false;
    }

    /** Whether to run after every change of the metadata. It is called on another thread, and may only read volatile fields. */
    default boolean followsOtherTopics() {
        return false;
    }

    /** The term has ended, or the replica has closed. */
    default void close() {}

    /** Returns the next multiple of the interval, so that all partitions with that interval wake the threads together. */
    static long nextTick(long nowMs, long intervalMs) {
        return nowMs - nowMs % intervalMs + intervalMs;
    }
}
