package io.gq.client.queue;

import io.gq.client.GqException;
import io.gq.core.ErrorCode;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Shows an application that its queue waits for evicted records, which it cannot tell from an empty queue. Not thread-safe. */
final class ReadErrors {

    private static final Logger LOG = LoggerFactory.getLogger(ReadErrors.class);
    private static final long INTERVAL_NS = TimeUnit.MINUTES.toNanos(1);

    private final String queue;
    private @Nullable GqException pending;
    private @Nullable Long reportedNs;
    private @Nullable Long warnedNs;

    ReadErrors(String queue) {
        this.queue = queue;
    }

    /** Brokers repeat an error while it lasts, so a single one is not logged. An outage of the store is only logged. */
    void report(GqException cause, long nowNs) {
        if (isRecent(reportedNs, nowNs) && !isRecent(warnedNs, nowNs)) {
            warnedNs = nowNs;
            LOG.warn("waiting for the object store queue={} cause={}", queue, cause.getMessage());
        }
        reportedNs = nowNs;
        if (cause.code() == ErrorCode.STORAGE_ERROR) {
            pending = cause;
        }
    }

    private static boolean isRecent(@Nullable Long thenNs, long nowNs) {
        return thenNs != null && nowNs - thenNs < INTERVAL_NS;
    }

    /** Throws each error only once, because no message says that the object is back. */
    void throwPending() {
        GqException cause = pending;
        pending = null;
        if (cause != null) {
            throw cause;
        }
    }

    void clearPending() {
        pending = null;
    }
}
