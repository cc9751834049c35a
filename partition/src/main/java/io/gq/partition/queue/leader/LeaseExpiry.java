package io.gq.partition.queue.leader;

import io.gq.partition.queue.Delivery;
import io.gq.partition.queue.Lease;
import io.gq.partition.queue.OffsetRange;
import io.gq.partition.queue.QueueStep;
import io.gq.partition.queue.QueueView;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * Decides what an expired lease means. The worker may have crashed on one of its records, but the others must not pay for that. So they all
 * become suspects, which workers process one at a time, and only a suspect, or a record that the worker held alone, loses an attempt.
 */
final class LeaseExpiry {

    private static final String CAUSE = "the lease expired";

    /** A worker that held more is assumed to have been killed the first time, so that its records are redelivered at full speed. */
    private static final int BULK_RECORDS = 32;

    /** Bounds the rows that one entry writes. */
    private static final int RECORDS_MAX = 10_000;

    private static final List<Delivery.State> LEASED = List.of(Delivery.State.LEASED);

    private LeaseExpiry() {}

    static boolean isDue(QueueView queue, long nowMs) {
        return queue.leases().stream().anyMatch(lease -> lease.untilMs() <= nowMs);
    }

    static Map<String, Long> heldByWorker(QueueView queue) {
        return queue.leases().stream()
                .collect(Collectors.groupingBy(Lease::worker, Collectors.summingLong(Lease::size)));
    }

    static void expire(EntryDraft draft) {
        List<Lease> expired = draft.view().leases().stream()
                .filter(lease -> lease.untilMs() <= draft.nowMs)
                .toList();
        Map<String, Long> held = expired.isEmpty() ? Map.of() : heldByWorker(draft.view());
        long records = 0;
        for (Lease lease : expired) {
            if (records >= RECORDS_MAX || !draft.hasCapacity()) {
                return;
            }
            draft.add(step(lease, held.get(lease.worker()), draft));
            records += lease.size();
        }
    }

    private static QueueStep step(Lease lease, long held, EntryDraft draft) {
        boolean started = lease.kind() == Lease.Kind.SUSPECT_STARTED;
        if (lease.size() == 1 && (started || (held == 1 && !lease.holdsSuspects()))) {
            Delivery delivery = Objects.requireNonNull(draft.view().delivery(lease.from(), LEASED));
            QueueStep failure = draft.failure(lease.from(), delivery, QueueStep.EXPIRED, Duration.ZERO, CAUSE);
            // The worker may have crashed on another partition's record, which must not kill this one.
            if (started || draft.queue.partitions() == 1 || failure.kind() != QueueStep.Kind.BURY) {
                return failure;
            }
        }
        int suspicion = held > BULK_RECORDS && draft.queue.level3() ? 1 : Delivery.SUSPECT;
        return new QueueStep.Release(
                new OffsetRange(lease.from(), lease.to()), QueueStep.EXPIRED, draft.nowMs, suspicion);
    }
}
