package io.gq.broker.metrics;

import io.gq.broker.scrub.ScrubMetrics;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

/** What the scrub counts, as meters. */
public final class ScrubMeters implements ScrubMetrics {

    private static final double MS_PER_S = 1000;

    private final LongConsumer bytes;
    private final LongConsumer damage;
    private final LongConsumer rounds;
    private final AtomicLong roundBytes = new AtomicLong();
    private final AtomicLong roundBytesExpected = new AtomicLong();
    private final AtomicLong completedMs = new AtomicLong();

    public ScrubMeters(BrokerMetrics metrics) {
        bytes = metrics.counter("gq_scrub_bytes", "Bytes verified by the background scrub", Map.of());
        damage = metrics.counter("gq_scrub_damage", "Corrupt locations found by the background scrub", Map.of());
        rounds =
                metrics.counter("gq_scrub_rounds", "Completed scrub passes over all replicas on this broker", Map.of());
        metrics.gauge("gq_scrub_round_bytes", "Bytes verified in the current scrub pass", Map.of(), roundBytes::get);
        metrics.gauge(
                "gq_scrub_round_bytes_expected",
                "Bytes of record batches stored when the current scrub pass started",
                Map.of(),
                roundBytesExpected::get);
        metrics.gauge(
                "gq_scrub_last_round_timestamp_seconds",
                "Unix time at which the last scrub pass completed; 0 if none has since the broker started",
                Map.of(),
                () -> completedMs.get() / MS_PER_S);
    }

    @Override
    public void begun(long expectedBytes) {
        roundBytes.set(0);
        roundBytesExpected.set(expectedBytes);
    }

    @Override
    public void read(long byteCount) {
        bytes.accept(byteCount);
        roundBytes.addAndGet(byteCount);
    }

    @Override
    public void damaged() {
        damage.accept(1);
    }

    @Override
    public void completed(long timeMs) {
        rounds.accept(1);
        completedMs.set(timeMs);
    }
}
