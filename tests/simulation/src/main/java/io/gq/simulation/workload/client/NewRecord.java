package io.gq.simulation.workload.client;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A record to produce.
 *
 * @param value null for a tombstone
 */
public record NewRecord(@Nullable String key, @Nullable String value, SortedMap<String, String> headers) {

    /** The header that makes a record large while its value stays readable. */
    static final String PADDING = "padding";

    public static NewRecord of(String value) {
        return of(null, value);
    }

    public static NewRecord of(@Nullable String key, @Nullable String value) {
        return new NewRecord(key, value, Collections.emptySortedMap());
    }

    public NewRecord with(String header, Object headerValue) {
        SortedMap<String, String> more = new TreeMap<>(headers);
        more.put(header, headerValue.toString());
        return new NewRecord(key, value, more);
    }

    public NewRecord padded(int bytes) {
        return bytes == 0 ? this : with(PADDING, "x".repeat(bytes));
    }
}
