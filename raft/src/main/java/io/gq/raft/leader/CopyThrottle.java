package io.gq.raft.leader;

import java.util.function.LongSupplier;

/** Limits the rate at which a broker sends existing data to new replicas, across all of its groups. Thread-safe. */
public final class CopyThrottle {

    private static final double NANOS_PER_SECOND = 1e9;
    private static final double BURST_SECONDS = 0.05;

    private final LongSupplier bytesPerSecond;
    private final LongSupplier nanoClock;
    private long refilledNanos;
    private double allowance;
    private long sentBytes;

    /** @param bytesPerSecond read at each use; 0 means unlimited */
    public CopyThrottle(LongSupplier bytesPerSecond, LongSupplier nanoClock) {
        this.bytesPerSecond = bytesPerSecond;
        this.nanoClock = nanoClock;
        this.refilledNanos = nanoClock.getAsLong();
    }

    /** Whether senders must wait. A message may overdraw the allowance, so that one of any size can be sent. */
    synchronized boolean isExhausted() {
        long rate = bytesPerSecond.getAsLong();
        long now = nanoClock.getAsLong();
        double seconds = (now - refilledNanos) / NANOS_PER_SECOND;
        refilledNanos = now;
        allowance = rate == 0 ? 0 : Math.min(rate * BURST_SECONDS, allowance + rate * seconds);
        return allowance < 0;
    }

    synchronized void sent(long bytes, boolean throttled) {
        sentBytes += bytes;
        if (throttled) {
            allowance -= bytes;
        }
    }

    /** All bytes sent to new replicas, including those that were exempt from the limit. */
    public synchronized long sentBytes() {
        return sentBytes;
    }
}
