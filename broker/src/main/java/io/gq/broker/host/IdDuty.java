package io.gq.broker.host;

import io.gq.core.time.ClockAgreement;
import java.util.concurrent.Executor;

/** Sweeps and migrates a partition's ids. Without deduplication there are only leftovers, for which the slow sweep suffices. */
public record IdDuty(HostedPartition replica, ClockAgreement time, Executor executor) implements LeaderDuty {

    private static final long INTERVAL_MS = 2_000;

    @Override
    public long run(long nowMs) {
        replica.ids().run(time.nowMs(), executor);
        return replica.view().config().deduplicationMs() > 0 ? LeaderDuty.nextTick(nowMs, INTERVAL_MS) : NEVER;
    }
}
