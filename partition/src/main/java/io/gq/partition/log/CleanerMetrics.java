package io.gq.partition.log;

/** What the cleaner of compacted logs counts. Must be quick. */
public interface CleanerMetrics {

    CleanerMetrics NONE = new CleanerMetrics() {};

    default void read(long bytes) {}

    default void written(long bytes) {}

    default void passCompleted(long removedRecords) {}

    default void passFailed() {}
}
