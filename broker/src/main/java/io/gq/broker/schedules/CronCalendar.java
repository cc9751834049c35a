package io.gq.broker.schedules;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.Features;
import io.gq.core.record.Repeat;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.zone.ZoneOffsetTransition;
import java.util.Optional;

/**
 * Evaluates cron expressions in a time zone. A local time that daylight saving skips fires right after the gap. In a
 * repeated hour, a fixed time fires once, and an expression whose minute or hour starts with {@code *} keeps firing.
 */
public final class CronCalendar implements Repeat.Calendar {

    @Override
    public long nextMs(String cron, ZoneId zone, long afterMs) {
        CronExpression expression = new CronExpression(cron);
        Instant after = Instant.ofEpochMilli(afterMs);
        Instant next = firstOccurrence(expression, zone, after);
        if (!expression.fixedTime()) {
            next = secondOccurrence(expression, zone, after)
                    .filter(next::isAfter)
                    .orElse(next);
        }
        return next.toEpochMilli();
    }

    /** Returns a calendar for new schedules. It rejects syntax that would end the schedule on a leader of version 0.2. */
    public Repeat.Calendar acceptedBy(Features cluster) {
        return (cron, zone, afterMs) -> {
            long nextMs = nextMs(cron, zone, afterMs);
            if (!cluster.has(Feature.STORED_TABLES) && !CronExpression.isLevel2(cron)) {
                throw new BrokerException(
                        ErrorCode.UNSUPPORTED_VERSION,
                        "The cron expression '" + cron
                                + "' needs feature level 3; run gq-admin finalize-upgrade once every broker is upgraded.");
            }
            return nextMs;
        };
    }

    private static Instant firstOccurrence(CronExpression expression, ZoneId zone, Instant after) {
        LocalDateTime local = LocalDateTime.ofInstant(after, zone);
        Instant next;
        do {
            local = expression.next(local);
            ZoneOffsetTransition transition = zone.getRules().getTransition(local);
            next = transition != null && transition.isGap()
                    ? transition.getInstant()
                    : local.atZone(zone).toInstant();
        } while (!next.isAfter(after));
        return next;
    }

    /** The next match in the second pass of a repeated hour, if {@code after} is in either pass. */
    private static Optional<Instant> secondOccurrence(CronExpression expression, ZoneId zone, Instant after) {
        LocalDateTime local = LocalDateTime.ofInstant(after, zone);
        ZoneOffsetTransition overlap = zone.getRules().getTransition(local);
        if (overlap == null) {
            return Optional.empty();
        }
        LocalDateTime from = after.isBefore(overlap.getInstant())
                ? overlap.getDateTimeAfter().minusMinutes(1)
                : local;
        return Optional.of(expression.next(from))
                .filter(overlap.getDateTimeBefore()::isAfter)
                .map(next -> next.toInstant(overlap.getOffsetAfter()));
    }
}
