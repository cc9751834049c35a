package io.gq.partition.state.queue;

import io.gq.core.queue.Attempt;
import io.gq.partition.state.queue.Delivery.State;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Rebuilds a queue from what feature level 2 stores. Everything else is derived here, so the result is the same on a replica that applied
 * every entry and on one that restarted or ran version 0.2.0 in between.
 */
public final class QueueImport {

    private final QueueState queue;

    QueueImport(QueueState queue) {
        this.queue = queue;
    }

    QueueImport endingAt(long end) {
        queue.head.end = end;
        return this;
    }

    public void counters(long acknowledged, long buried) {
        queue.head.acknowledged = acknowledged;
        queue.head.buried = buried;
    }

    /** @param lease for a LEASED record; its range and kind are ignored */
    public void add(long offset, Delivery delivery, KeyLimits limits, List<Attempt> history, @Nullable Lease lease) {
        if (delivery.mark().limited()) {
            queue.head.layout = new QueueLayout(false, false, false, limits);
        }
        Delivery row = delivery.withHistory(0);
        long endedMs = 0;
        for (Attempt attempt : history) {
            row = queue.deliveries.withAttempt(offset, row, attempt);
            endedMs = attempt.endedMs();
        }
        if (State.ENDED.contains(row.state())) {
            queue.outcomes.keep(offset, null, row.in(row.state(), endedMs));
        } else {
            queue.transitions.move(
                    offset,
                    null,
                    State.UNLEASED.contains(row.state())
                            ? queue.transitions.readyAt(row, row.timeMs())
                            : row.in(row.state(), 0));
        }
        if (lease != null) {
            queue.leases.add(lease.over(offset, offset + 1)
                    .as(row.isSuspect() ? Lease.Kind.SUSPECT_STARTED : Lease.Kind.TRACKED));
        }
    }

    /** Moves a level-2 queue here. Each row is freed as it is copied, so the migration needs little extra heap. */
    void migrate(QueueState old) {
        counters(old.head.acknowledged, old.head.buried);
        queue.head.migratedTo = old.head.next;
        queue.head.forgottenTo = Objects.requireNonNull(old.window).forgottenTo();
        queue.head.adopting = old.head.buried > 0;
        old.forEachDelivery((offset, delivery) -> {
            add(offset, delivery, old.head.layout.keys(), old.history(offset, delivery), old.lease(offset));
            if (delivery.state() != State.LEASED) {
                old.deliveries.replace(offset, delivery, null);
            }
        });
        finish();
    }

    public void finish() {
        queue.save();
    }
}
