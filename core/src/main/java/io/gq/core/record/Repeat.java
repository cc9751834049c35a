package io.gq.core.record;

import java.time.DateTimeException;
import java.time.ZoneId;
import java.util.Map;
import java.util.Optional;

/**
 * When readers get a record again: by the calendar or at a fixed rate.
 *
 * @param cron five fields; empty at a fixed rate
 * @param zone whose clocks the calendar goes by
 * @param everyMs 0 by the calendar
 */
public record Repeat(String cron, String zone, long everyMs) {

    private static final long EVERY_MS_MIN = 1_000;

    /** The maximum size of a batch of recurring records. */
    public static final int BYTES_MAX = 512 << 10;

    /** Tells when a calendar's next moment is. */
    public interface Calendar {
        /** @throws IllegalArgumentException where the expression is none, or names no moment */
        long nextMs(String cron, ZoneId zone, long afterMs);
    }

    static Optional<Repeat> of(Map<String, String> given) {
        String cron = given.get(BrokerHeaders.CRON);
        String every = given.get(BrokerHeaders.EVERY);
        String zone = given.getOrDefault(BrokerHeaders.ZONE, "UTC");
        if (cron != null && every != null) {
            throw new IllegalArgumentException(
                    "headers: " + BrokerHeaders.CRON + " and " + BrokerHeaders.EVERY + " (expected: one of them)");
        }
        if (every != null) {
            return Optional.of(new Repeat(
                    "",
                    zone,
                    BrokerHeaders.number(BrokerHeaders.EVERY, every, EVERY_MS_MIN, BrokerHeaders.TIME_MS_MAX)));
        }
        try {
            ZoneId unused = ZoneId.of(zone);
        } catch (DateTimeException e) {
            throw BrokerHeaders.refused(BrokerHeaders.ZONE, zone, "a time zone, such as Europe/Berlin");
        }
        return cron == null ? Optional.empty() : Optional.of(new Repeat(cron, zone, 0));
    }

    /**
     * The first moment after one. Moments that were missed are not made up for.
     *
     * @param lastMs when it was due last
     * @throws IllegalArgumentException as {@link Calendar#nextMs}
     */
    public long nextMs(long lastMs, long nowMs, Calendar calendar) {
        return everyMs == 0
                ? calendar.nextMs(cron, ZoneId.of(zone), nowMs)
                : lastMs + ((nowMs - lastMs) / everyMs + 1) * everyMs;
    }

    /** Returns the first due time for an explicit start. A past start is due immediately, and keeps the phase of an interval. */
    public long firstMs(long startMs, long nowMs) {
        return startMs >= nowMs || everyMs == 0 ? Math.max(startMs, nowMs) : nowMs - (nowMs - startMs) % everyMs;
    }
}
