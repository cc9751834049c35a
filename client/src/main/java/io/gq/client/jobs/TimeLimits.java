package io.gq.client.jobs;

import io.gq.core.queue.QueuePolicy;
import java.time.Duration;

/** Lets callers pass any duration as a time limit, such as that of {@code ChronoUnit.FOREVER}. */
final class TimeLimits {

    /** Deadlines are computed in nanoseconds, which overflow after 292 years. */
    private static final Duration MAX = Duration.ofDays(100 * 365);

    private static final Duration DELAY_MIN = Duration.ofMillis(1);

    private TimeLimits() {}

    /** Returns the nearest delay that a broker accepts. */
    static Duration delay(Duration wanted) {
        Duration atLeastMin = wanted.compareTo(DELAY_MIN) < 0 ? DELAY_MIN : wanted;
        return atLeastMin.compareTo(QueuePolicy.DELAY_MAX) > 0 ? QueuePolicy.DELAY_MAX : atLeastMin;
    }

    static Duration bounded(Duration limit) {
        return limit.compareTo(MAX) > 0 ? MAX : limit;
    }
}
