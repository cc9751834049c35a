package io.gq.gateway.cluster;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** A point in monotonic time. */
public record Deadline(LongSupplier nanoTime, long endNs) {

    public long remainingMs() {
        return Math.max(0, TimeUnit.NANOSECONDS.toMillis(endNs - nanoTime.getAsLong()));
    }

    public boolean passed() {
        return remainingMs() == 0;
    }
}
