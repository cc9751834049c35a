package io.gq.console.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One step through the jobs or dead letters of a partition.
 *
 * @param cursor empty for the first step
 * @param values whether to include payloads
 */
record QueueScan(String queue, int partition, QueueFilter filter, String cursor, int limit, boolean values) {

    /** @param next null at the end of the partition */
    record Step<T>(List<T> items, @Nullable String next) {}
}
