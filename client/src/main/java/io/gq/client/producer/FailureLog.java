package io.gq.client.producer;

import io.gq.client.GqException;
import io.gq.core.ErrorCode;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Says why records failed, for programs that look at no future: at once for each reason, and then once a minute at most, since failures
 * come by the thousand. Safe for use by many threads.
 */
final class FailureLog {

    private static final Logger LOG = LoggerFactory.getLogger(Producer.class);
    private static final long INTERVAL_NANOS = Duration.ofMinutes(1).toNanos();
    private static final int REASONS_MAX = 1000;

    private final LongSupplier nanoTime;
    private final Map<Reason, Told> reasons = new HashMap<>();

    private record Reason(String topic, ErrorCode code) {}

    private static final class Told {
        long atNanos;
        long recordsSince;
    }

    FailureLog(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    void failed(String topic, int records, GqException why) {
        if (why.code() == ErrorCode.SHUTTING_DOWN) {
            return; // whoever closes the producer knows
        }
        long now = nanoTime.getAsLong();
        long more;
        synchronized (this) {
            if (reasons.size() >= REASONS_MAX) {
                reasons.clear();
            }
            Told told = reasons.get(new Reason(topic, why.code()));
            if (told != null && now - told.atNanos < INTERVAL_NANOS) {
                told.recordsSince += records;
                return;
            }
            more = told == null ? 0 : told.recordsSince;
            Told fresh = new Told();
            fresh.atNanos = now;
            reasons.put(new Reason(topic, why.code()), fresh);
        }
        LOG.warn(
                "records failed topic={} records={} suppressed={} code={} reason={}",
                topic,
                records,
                more,
                why.code(),
                why.getMessage());
    }
}
