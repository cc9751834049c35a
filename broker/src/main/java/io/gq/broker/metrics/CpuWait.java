package io.gq.broker.metrics;

import io.gq.core.time.Scheduler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.function.LongSupplier;

/** How much of their time the event loops are ready to run but get no processor. Thread-safe. */
public final class CpuWait {
    static final Duration INTERVAL = Duration.ofSeconds(10);

    /** One minute, so that a start or another burst of work does not count as a lack of CPU. */
    private static final int INTERVALS = 6;

    private record Sample(long atNanos, long waitedNanos) {}

    private final LongSupplier waitedNanos;
    private final LongSupplier nanoClock;
    private final Deque<Sample> samples = new ArrayDeque<>();
    private volatile int percent;

    /** @param waitedNanos the total so far, for an average loop */
    public CpuWait(LongSupplier waitedNanos, LongSupplier nanoClock, Scheduler scheduler) {
        this.waitedNanos = waitedNanos;
        this.nanoClock = nanoClock;
        scheduler.every(INTERVAL, this::sample);
    }

    public void register(BrokerMetrics metrics) {
        metrics.gauge(
                "gq_cpu_wait_ratio",
                "Share of the last minute in which the event loops waited for a processor; 0 except on Linux",
                Map.of(),
                () -> percent / 100.0);
    }

    private synchronized void sample() {
        Sample last = new Sample(nanoClock.getAsLong(), waitedNanos.getAsLong());
        samples.add(last);
        if (samples.size() > INTERVALS) {
            Sample first = samples.remove();
            long share =
                    100 * (last.waitedNanos() - first.waitedNanos()) / Math.max(1, last.atNanos() - first.atNanos());
            percent = (int) Math.max(0, Math.min(100, share));
        }
    }

    /** Of the last minute; 0 before it is over. */
    public int percent() {
        return percent;
    }
}
