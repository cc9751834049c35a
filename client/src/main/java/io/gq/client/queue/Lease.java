package io.gq.client.queue;

import io.gq.proto.v1.Isolation;
import java.time.Duration;

/**
 * What a worker knows about its lease on one record. Times are in the client's monotonic nanoseconds. The mutable
 * fields are guarded by the monitor of {@link Leases}.
 */
final class Lease {

    final long token;
    final Duration duration;
    final Isolation isolation;
    final long receivedAt;

    /** Counted from when the request was sent, because its response may have been delayed for any length of time. */
    private long validUntil;

    /** When a broker's response last showed that the worker holds the record. */
    long confirmedAt;

    /** Whether a renewal is in flight. */
    boolean renewing;

    long startedAt;

    /** When the handler started, or continued after its last step. Needs no monitor. */
    volatile long continuedAt;

    Lease(long token, Duration duration, Isolation isolation, long requestedAt, long receivedAt) {
        this.token = token;
        this.duration = duration;
        this.isolation = isolation;
        this.receivedAt = receivedAt;
        extended(duration, requestedAt, receivedAt);
    }

    void extended(Duration time, long requestedAt, long now) {
        validUntil = requestedAt + time.toNanos();
        confirmedAt = now;
    }

    boolean valid(long now) {
        return validUntil - now > 0;
    }

    boolean renewalDue(long now) {
        return !renewing && now - confirmedAt >= duration.toNanos() / 4;
    }

    boolean suspect() {
        return isolation != Isolation.ISOLATION_NONE;
    }

    boolean exclusive() {
        return isolation == Isolation.ISOLATION_EXCLUSIVE;
    }
}
