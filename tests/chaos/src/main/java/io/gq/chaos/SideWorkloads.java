package io.gq.chaos;

import io.gq.testing.history.History;
import java.util.List;

/** The standard workloads that a lean run omits. A run calls these methods once each, in this order. */
interface SideWorkloads extends AutoCloseable {

    SideWorkloads NONE = new SideWorkloads() {};

    default void start() {}

    /** Stops the writers whose last records take a while to settle. */
    default void stopEarly() {}

    /** Stops the other writers, while the main topic still grows. */
    default void stop() {}

    /** Waits for the readers and workers to reach the end of the main topic, which must no longer grow. */
    default void finish() throws InterruptedException {}

    /** Lists the failed calls that a fault excuses. */
    default List<String> transientErrors() {
        return List.of();
    }

    default History addTo(History history) {
        return history;
    }

    @Override
    default void close() {}
}
