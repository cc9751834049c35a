package io.gq.partition.leader.queue;

import io.gq.core.queue.QueueConfig;
import io.gq.partition.state.queue.Delivery;
import io.gq.partition.state.queue.Lease;
import io.gq.partition.state.queue.OffsetRange;
import io.gq.partition.state.queue.QueueStep;
import io.gq.partition.state.queue.QueueView;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides what an expired lease means. The worker may have crashed on one of its records, but the others must not pay for that. So they all
 * become suspects, which workers process one at a time, and only a suspect, or a record that the worker held alone, loses an attempt.
 * With immediate redelivery, every record loses one instead. Used by one thread at a time.
 */
final class LeaseExpiry {

    private static final String CAUSE = "the lease expired";

    /** A worker that held more is assumed to have been killed the first time, so that its records are redelivered at full speed. */
    private static final int BULK_RECORDS = 32;

    /** Bounds the rows that one entry writes. */
    private static final int RECORDS_MAX = 10_000;

    private static final List<Delivery.State> LEASED = List.of(Delivery.State.LEASED);

    /** The leases that a worker held beside one that expired. They expire one by one, so the last would seem to have been held alone. */
    private final Map<String, Set<Long>> accompaniedTokens = new HashMap<>();

    static boolean isDue(QueueView queue, long nowMs) {
        return queue.firstExpiryMs() <= nowMs;
    }

    void expire(EntryDraft draft) {
        List<Lease> expired = draft.view().expiredLeases(draft.nowMs);
        if (expired.isEmpty()) {
            return;
        }
        if (QueueConfig.redeliversImmediately(draft.queue.policy().config())) {
            failEach(expired, draft);
            return;
        }
        QueueView queue = draft.view();
        accompaniedTokens
                .keySet()
                .removeIf(worker -> queue.leasesOfWorker(worker, 1).isEmpty());
        Map<String, Long> held = new HashMap<>();
        expired.forEach(lease -> held.computeIfAbsent(lease.worker(), worker -> noteLeases(worker, queue)));
        long records = 0;
        for (Lease lease : expired) {
            if (records >= RECORDS_MAX || !draft.hasCapacity()) {
                return;
            }
            draft.add(step(lease, held.get(lease.worker()), draft));
            records += lease.size();
        }
    }

    /** Names each lease's own token, because replicas turn {@link QueueStep#EXPIRED} into suspicion. */
    private static void failEach(List<Lease> expired, EntryDraft draft) {
        for (Lease lease : expired) {
            for (long offset = lease.from(); offset < lease.to() && draft.hasCapacity(); offset++) {
                Delivery delivery = Objects.requireNonNull(draft.view().delivery(offset, LEASED));
                draft.add(draft.failure(offset, delivery, lease.token(), Duration.ZERO, CAUSE));
            }
        }
    }

    /** Returns how many records the worker holds. */
    private long noteLeases(String worker, QueueView queue) {
        List<Lease> leases = queue.leasesOfWorker(worker, Integer.MAX_VALUE);
        long held = leases.stream().mapToLong(Lease::size).sum();
        if (held > 1) {
            accompaniedTokens.put(worker, leases.stream().map(Lease::token).collect(Collectors.toSet()));
        }
        return held;
    }

    private QueueStep step(Lease lease, long held, EntryDraft draft) {
        boolean started = lease.kind() == Lease.Kind.SUSPECT_STARTED;
        boolean alone =
                !accompaniedTokens.getOrDefault(lease.worker(), Set.of()).contains(lease.token());
        if (lease.size() == 1 && (started || (alone && !lease.holdsSuspects()))) {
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
