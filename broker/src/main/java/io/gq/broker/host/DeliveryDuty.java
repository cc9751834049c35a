package io.gq.broker.host;

import io.gq.core.time.ClockAgreement;
import io.gq.core.time.Scheduler;
import io.gq.partition.PartitionStateMachine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/** Has delayed records delivered when they are due, in the partitions that this node leads. */
final class DeliveryDuty {

    /** So much later than due a record may be for it. */
    private static final Duration INTERVAL = Duration.ofMillis(20);
    /** As long as nothing waits: an idle broker is to be idle. */
    private static final Duration IDLE_INTERVAL = Duration.ofMillis(100);

    private final HostedPartitions hosted;
    private final ClockAgreement time;
    private final BooleanSupplier full;
    private final Scheduler scheduler;
    private final AtomicBoolean stopped = new AtomicBoolean();

    /** @param full whether this node's disk takes no appends */
    DeliveryDuty(HostedPartitions hosted, ClockAgreement time, BooleanSupplier full, Scheduler scheduler) {
        this.hosted = hosted;
        this.time = time;
        this.full = full;
        this.scheduler = scheduler;
    }

    void start() {
        scheduler.after(INTERVAL, this::tick);
    }

    void stop() {
        stopped.set(true);
    }

    private void tick() {
        if (stopped.get()) {
            return;
        }
        boolean waits = true;
        try {
            waits = deliver();
        } finally {
            scheduler.after(waits ? INTERVAL : IDLE_INTERVAL, this::tick);
        }
    }

    /** Returns whether a partition that this node leads has delayed records. */
    private boolean deliver() {
        OptionalLong now = time.steadyMs();
        boolean waits = false;
        List<HostedPartition> due = new ArrayList<>();
        for (HostedPartition partition : hosted.all()) {
            if (partition.leaderTerm() != PartitionStateMachine.NOT_LEADING) {
                waits |= partition.deliveries().waits();
                if (now.isPresent() && partition.deliveries().due(now.getAsLong())) {
                    due.add(partition);
                }
            }
        }
        if (!due.isEmpty() && !full.getAsBoolean()) {
            due.forEach(partition -> partition.deliveries().deliverDue());
        }
        return waits;
    }
}
