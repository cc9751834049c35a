package io.gq.partition.tier;

/** What a broker's tiered partitions report. Called from many threads. */
public interface TierMetrics {

    TierMetrics NONE = new TierMetrics() {};

    enum Operation {
        UPLOAD,
        READ,
        DELETE
    }

    default void uploaded(int bytes) {}

    default void downloaded(int bytes) {}

    default void deleted() {}

    /** The store failed, or an object is missing or corrupt. */
    default void failed(Operation operation) {}
}
