package io.gq.broker.admin;

import io.gq.core.service.OperationsService;
import io.gq.core.service.OperationsService.Rates;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/** Keeps 15 minutes of this broker's rates, so that the console's charts open filled. Thread-safe. */
public final class RateHistory {

    /** How often {@link #tick} should run. */
    public static final Duration TICK = Duration.ofSeconds(1);

    private static final long INTERVAL_MS = OperationsService.SAMPLE_INTERVAL.toMillis();
    private static final long KEPT_MS = Duration.ofMinutes(15).toMillis();
    private static final double GROWTH_MIN_S = 60;

    /** Counters since the start, and the bytes that are stored now. */
    public record Totals(
            double produceBytes,
            double produceBatches,
            double fetchBytes,
            double queueDeliveries,
            double rejected,
            long storedBytes) {}

    private record Reading(long timeMs, long nanoTime, Totals totals) {

        double secondsSince(Reading earlier) {
            return Math.max(1, nanoTime - earlier.nanoTime) / 1e9;
        }

        double rate(Reading earlier, ToDoubleFunction<Totals> total) {
            return (total.applyAsDouble(totals) - total.applyAsDouble(earlier.totals)) / secondsSince(earlier);
        }
    }

    private final InstantSource clock;
    private final LongSupplier nanoTime;
    private final Supplier<Totals> totals;
    private final Deque<Reading> readings = new ArrayDeque<>();

    public RateHistory(InstantSource clock, LongSupplier nanoTime, Supplier<Totals> totals) {
        this.clock = clock;
        this.nanoTime = nanoTime;
        this.totals = totals;
    }

    public synchronized void tick() {
        long timeMs = clock.millis() / INTERVAL_MS * INTERVAL_MS;
        readings.removeIf(reading -> reading.timeMs() < timeMs - KEPT_MS || reading.timeMs() > timeMs);
        if (readings.isEmpty() || readings.getLast().timeMs() != timeMs) {
            readings.add(new Reading(timeMs, nanoTime.getAsLong(), totals.get()));
        }
    }

    synchronized List<Rates> rates() {
        List<Rates> rates = new ArrayList<>();
        Reading before = null;
        for (Reading now : readings) {
            if (before != null) {
                rates.add(new Rates(
                        now.timeMs(),
                        now.rate(before, Totals::produceBytes),
                        now.rate(before, Totals::produceBatches),
                        now.rate(before, Totals::fetchBytes),
                        now.rate(before, Totals::queueDeliveries),
                        now.rate(before, Totals::rejected)));
            }
            before = now;
        }
        return rates;
    }

    /** Zero until there is a minute of history. */
    synchronized double growthBytesPerS() {
        boolean known = !readings.isEmpty() && readings.getLast().secondsSince(readings.getFirst()) >= GROWTH_MIN_S;
        return known ? readings.getLast().rate(readings.getFirst(), total -> (double) total.storedBytes()) : 0;
    }
}
