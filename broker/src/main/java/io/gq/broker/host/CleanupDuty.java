package io.gq.broker.host;

import io.gq.core.time.ClockAgreement;
import java.util.concurrent.atomic.AtomicBoolean;

/** Proposes a partition's retention and compaction, and the removal of expired decisions on half messages. */
public final class CleanupDuty implements LeaderDuty {

    private final HostedPartition replica;
    private final ClockAgreement time;
    private final AtomicBoolean confirmed = new AtomicBoolean();

    public CleanupDuty(HostedPartition replica, ClockAgreement time) {
        this.replica = replica;
        this.time = time;
    }

    /** The controller has just confirmed the topic's settings, which allows one run to delete records. */
    void confirm() {
        confirmed.set(true);
    }

    @Override
    public long run(long nowMs) {
        if (confirmed.getAndSet(false)) {
            replica.retention().run(time, replica.deliveries()::relocateBelow);
            replica.compaction().run(time.nowMs(), replica.deliveries()::relocateBelow);
        }
        time.nowMs().ifPresent(replica.halfMessages()::forgetDecisions);
        return NEVER;
    }
}
