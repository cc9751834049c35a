package io.gq.partition.leader.delay;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.Repeat;
import io.gq.core.service.ScheduleService.Control;
import io.gq.core.service.ScheduleService.Status;
import io.gq.partition.state.delay.DelayEntry;
import java.util.Objects;

/**
 * Computes the next due time of a named schedule. A pause and an extra firing both replace the entry's due time, and set the next regular
 * firing aside in {@link DelayEntry.Named#regularMs}.
 */
record ScheduleTiming(DelayEntry entry, Repeat repeat, Repeat.Calendar calendar) {

    /** Returns the entry of a schedule that is not firing. */
    static DelayEntry waiting(DelayEntry entry, DelayEntry.Named named, Status status, long regularMs) {
        return status.paused()
                ? entry.rescheduled(BrokerHeaders.NEVER_MS, named.with(status, regularMs))
                : entry.rescheduled(regularMs, named.with(status, 0));
    }

    /**
     * Returns the entry after the firing at its due time.
     *
     * @throws IllegalArgumentException if the rule has no further firing
     */
    DelayEntry afterFiring(Status status, long nowMs) {
        long regularMs = named().regularMs() != 0
                ? named().regularMs()
                : repeat.nextMs(entry.dueMs(), Math.max(nowMs, entry.dueMs()), calendar);
        return waiting(entry, named(), status, regularMs);
    }

    /** @throws BrokerException NOT_READY for an extra firing while another is in progress */
    DelayEntry after(Control control, long nowMs) {
        DelayEntry.Named named = named();
        boolean extraPending = named.regularMs() != 0 && entry.dueMs() != BrokerHeaders.NEVER_MS;
        boolean firing = named.sequence() != 0 || extraPending;
        long regularMs = named.regularMs() != 0 ? named.regularMs() : entry.dueMs();
        if (control == Control.FIRE) {
            // The due time is part of the job's id, so two firings must not share it.
            long previousMs =
                    Math.max(named.status().lastFiredMs(), named.status().lastSkippedMs());
            if (firing || entry.dueMs() <= nowMs || previousMs == nowMs) {
                throw new BrokerException(ErrorCode.NOT_READY, "The schedule is firing; try again.");
            }
            return entry.rescheduled(nowMs, named.with(named.status(), regularMs));
        }
        Status status = named.status().paused(control == Control.PAUSE);
        if (status.equals(named.status())) {
            return entry;
        }
        if (control == Control.RESUME && regularMs <= nowMs) {
            regularMs = repeat.nextMs(regularMs, nowMs, calendar);
        }
        return firing
                ? entry.rescheduled(entry.dueMs(), named.with(status, extraPending ? regularMs : 0))
                : waiting(entry, named, status, regularMs);
    }

    private DelayEntry.Named named() {
        return Objects.requireNonNull(entry.named());
    }
}
