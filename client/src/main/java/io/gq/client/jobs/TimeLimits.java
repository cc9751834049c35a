package io.gq.client.jobs;

import java.time.Duration;

/** Lets callers pass any duration as a time limit, such as that of {@code ChronoUnit.FOREVER}. */
final class TimeLimits {

    /** Deadlines are computed in nanoseconds, which overflow after 292 years. */
    private static final Duration MAX = Duration.ofDays(100 * 365);

    private TimeLimits() {}

    static Duration bounded(Duration limit) {
        return limit.compareTo(MAX) > 0 ? MAX : limit;
    }
}
