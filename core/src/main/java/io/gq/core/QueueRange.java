package io.gq.core;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The part of a topic's history that a backfill queue delivers. In each partition, a time stands for the offset of the first record whose
 * timestamp is not earlier. Times are truncated to milliseconds.
 *
 * @param from inclusive; empty for the first record
 * @param to exclusive; if empty, the queue continues with new records
 */
public record QueueRange(Optional<Instant> from, Optional<Instant> to) {

    private static final Instant MAX = Instant.parse("9999-12-31T23:59:59.999Z");

    /** The range of an ordinary queue. */
    public static final QueueRange NONE = new QueueRange(Optional.empty(), Optional.empty());

    /** @throws IllegalArgumentException if a time is before 1970 or after 9999, or {@code to} is not after {@code from} */
    public QueueRange {
        from = from.map(time -> checked("from_time", time));
        to = to.map(time -> checked("to_time", time));
        if (from.isPresent() && to.isPresent() && !to.get().isAfter(from.get())) {
            throw new IllegalArgumentException("to_time: " + to.get() + " (expected: a time after " + from.get() + ")");
        }
    }

    private static Instant checked(String name, Instant time) {
        if (time.isBefore(Instant.EPOCH) || time.isAfter(MAX)) {
            throw new IllegalArgumentException(name + ": " + time + " (expected: a time in the years 1970 to 9999)");
        }
        return time.truncatedTo(ChronoUnit.MILLIS);
    }

    /** Returns the range from one time, inclusive, to another, exclusive. */
    public static QueueRange between(Instant from, Instant to) {
        return new QueueRange(Optional.of(from), Optional.of(to));
    }

    /** Returns the range that starts at a time and has no end. */
    public static QueueRange since(Instant from) {
        return new QueueRange(Optional.of(from), Optional.empty());
    }

    /** Returns the range from the first record to a time, exclusive. */
    public static QueueRange before(Instant to) {
        return new QueueRange(Optional.empty(), Optional.of(to));
    }

    /** Returns the range between two Unix times. Null leaves that end open. */
    public static QueueRange ofMillis(@Nullable Long fromMs, @Nullable Long toMs) {
        return new QueueRange(
                Optional.ofNullable(fromMs).map(Instant::ofEpochMilli),
                Optional.ofNullable(toMs).map(Instant::ofEpochMilli));
    }

    /** Returns {@link #from} as a Unix time. */
    public Optional<Long> fromMs() {
        return from.map(Instant::toEpochMilli);
    }

    /** Returns {@link #to} as a Unix time. */
    public Optional<Long> toMs() {
        return to.map(Instant::toEpochMilli);
    }

    /** Returns true unless this is {@link #NONE}. */
    public boolean any() {
        return from.isPresent() || to.isPresent();
    }
}
