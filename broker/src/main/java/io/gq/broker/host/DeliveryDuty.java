package io.gq.broker.host;

import io.gq.core.time.ClockAgreement;
import io.gq.partition.leader.delay.DelayedDispatcher;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;

/** Starts the delivery of a partition's delayed records when they are due. */
public final class DeliveryDuty implements LeaderDuty {

    /** Records that fall due within this time share an entry. A failed delivery is retried after it. */
    private static final long ROUND_MS = 20;

    /** While the brokers have no common time, or the disk is full. */
    private static final long BLOCKED_MS = 100;

    /** The wall clock can be set, and retention can request a relocation, while records wait. */
    private static final long WAIT_MS_MAX = 1_000;

    private final DelayedDispatcher deliveries;
    private final ClockAgreement time;
    private final BooleanSupplier diskFull;
    private volatile long awaitedMs = Long.MAX_VALUE;

    public DeliveryDuty(DelayedDispatcher deliveries, ClockAgreement time, BooleanSupplier diskFull) {
        this.deliveries = deliveries;
        this.time = time;
        this.diskFull = diskFull;
    }

    @Override
    public long run(long nowMs) {
        long dueMs = deliveries.nextDueMs();
        awaitedMs = dueMs;
        if (wakesOnCommit()) {
            return nowMs; // an entry was applied between the two lines above
        }
        if (dueMs == Long.MAX_VALUE) {
            return NEVER;
        }
        OptionalLong wall = time.steadyMs();
        if (wall.isPresent() && dueMs > wall.getAsLong()) {
            return nowMs + Math.min(WAIT_MS_MAX, dueMs - wall.getAsLong());
        }
        if (wall.isEmpty() || diskFull.getAsBoolean()) {
            return LeaderDuty.nextTick(nowMs, BLOCKED_MS);
        }
        if (deliveries.due(wall.getAsLong())) {
            deliveries.deliverDue();
        }
        return nowMs + ROUND_MS;
    }

    @Override
    public boolean wakesOnCommit() {
        return deliveries.nextDueMs() < awaitedMs;
    }
}
