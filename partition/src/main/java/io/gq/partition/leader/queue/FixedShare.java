package io.gq.partition.leader.queue;

import io.gq.core.QueueLimits;

/** Gives each partition an equal share of the queue's limits, without coordination. */
final class FixedShare implements Throttle {

    /** Deliveries may catch up by this much, because leases are granted at intervals. */
    private static final long BURST_US = 200_000;

    private final long running;
    private final long everyUs;
    private long nextUs; // guarded by this

    FixedShare(QueueLimits limits, int partition, int partitions) {
        int share = limits.running() / partitions + (partition < limits.running() % partitions ? 1 : 0);
        running = limits.running() == 0 ? Long.MAX_VALUE : Math.max(1, share);
        everyUs = limits.rate().everyUs() * partitions;
    }

    @Override
    public synchronized long permits(long nowMs, long leased) {
        long byRate = everyUs == 0 ? Long.MAX_VALUE : Math.floorDiv(nowMs * 1_000 - earliestUs(nowMs), everyUs) + 1;
        return Math.max(0, Math.min(byRate, running - leased));
    }

    @Override
    public synchronized void dispatched(long nowMs, long records) {
        nextUs = earliestUs(nowMs) + records * everyUs;
    }

    private long earliestUs(long nowMs) {
        return Math.max(nextUs, nowMs * 1_000 - BURST_US);
    }
}
