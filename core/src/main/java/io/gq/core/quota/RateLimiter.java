package io.gq.core.quota;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * A token bucket that can go into debt. A request waits until everything that was charged before it has been paid off, so requests
 * proceed in arrival order, one that is larger than the burst still proceeds, and the long-term rate is exact. Thread-safe.
 */
public final class RateLimiter {
    /** The longest backoff that a client is told, which is below common request timeouts. The rest of a debt remains. */
    public static final Duration BACKOFF_MAX = Duration.ofSeconds(5);

    public static final RateLimiter UNLIMITED =
            new RateLimiter(() -> 0, new Metrics() {}, "", Double.POSITIVE_INFINITY, Duration.ZERO);

    private final LongSupplier nanoTime;
    private final Metrics metrics;
    private final String name;
    private final double burstSeconds;

    private volatile double rate;
    private double charged;

    /** Exceeds {@link #charged} by the unused burst. */
    private double paid;

    private long paidAtNanos;

    /** What a limiter counts. */
    public interface Metrics {
        default void charged(long amount) {}

        /** A request was delayed or rejected. */
        default void throttled() {}
    }

    /**
     * @param name for error messages, such as {@code request_rate of User:alice}
     * @param rate per second
     * @param burst an idle client saves up at most the quota of this time
     */
    public RateLimiter(LongSupplier nanoTime, Metrics metrics, String name, double rate, Duration burst) {
        this.nanoTime = nanoTime;
        this.metrics = metrics;
        this.name = name;
        this.rate = rate;
        this.burstSeconds = burst.toNanos() / 1e9;
        this.paid = isLimited() ? burst() : 0;
        this.paidAtNanos = nanoTime.getAsLong();
    }

    public boolean isLimited() {
        return rate != Double.POSITIVE_INFINITY;
    }

    /** Changes the rate at which the remaining debt is paid off. An infinite rate ends all delays. */
    public synchronized void setRate(double perSecond) {
        debtNanos();
        rate = perSecond;
    }

    /** Caps the size of a response at the burst, so that one response cannot put its client far into debt. */
    public int cap(int bytes) {
        return isLimited() ? (int) Math.min(bytes, Math.max(1, burst())) : bytes;
    }

    /** Charges a request that has yet to run, and returns its delay. */
    public Delay reserve(long amount) {
        if (!isLimited()) {
            return Delay.NONE;
        }
        double position = add(amount);
        if (nanosUntil(position) == 0) {
            return Delay.NONE;
        }
        metrics.throttled();
        return () -> nanosUntil(position);
    }

    /** Charges work that is done, such as a response whose size was not known in advance. */
    public void charge(long amount) {
        if (isLimited()) {
            add(amount);
        }
    }

    /** @throws ThrottledException if a request that arrives now would be delayed for longer than {@code delayMax} */
    public void check(Duration delayMax) {
        long nanos = debtNanos();
        if (nanos > delayMax.toNanos()) {
            metrics.throttled();
            throw new ThrottledException(
                    "The quota " + name + " is exceeded ("
                            + BigDecimal.valueOf(rate).stripTrailingZeros().toPlainString()
                            + " per second on each broker).",
                    Duration.ofMillis(Math.min(nanos / 1_000_000 + 1, BACKOFF_MAX.toMillis())));
        }
    }

    /** Returns the delay of a request that arrives now. */
    public long debtNanos() {
        if (!isLimited()) {
            return 0;
        }
        synchronized (this) {
            return nanosUntil(charged);
        }
    }

    /** Returns whether a new limiter would behave the same. */
    public synchronized boolean isIdle() {
        return !isLimited() || (debtNanos() == 0 && paid >= charged + burst());
    }

    private synchronized double add(long amount) {
        pay();
        double position = charged;
        charged += amount;
        metrics.charged(amount);
        return position;
    }

    private synchronized long nanosUntil(double position) {
        pay();
        return position <= paid ? 0 : (long) Math.ceil((position - paid) / rate * 1e9);
    }

    private void pay() {
        long now = nanoTime.getAsLong();
        paid = isLimited() ? Math.min(paid + rate * (now - paidAtNanos) / 1e9, charged + burst()) : charged;
        paidAtNanos = now;
    }

    private double burst() {
        return rate * burstSeconds;
    }
}
