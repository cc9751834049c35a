package io.gq.partition.leader.queue;

import io.gq.core.activity.QueueWork;
import io.gq.partition.state.queue.QueueResult;
import io.gq.partition.state.queue.QueueStep;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Reports what applied entries did, and how long workers took. Used by one thread at a time. */
final class DeliveryStats {

    /** Completions of older leases are counted without a duration. */
    private static final int LEASES_MAX = 10_000;

    private final NavigableMap<Long, Long> grantedMs = new TreeMap<>();

    private volatile QueueWork work = QueueWork.NONE;

    /** For any thread. */
    QueueWork work() {
        return work;
    }

    /** Returns how many records the entry leased. */
    long report(EntryDraft draft, QueueResult result, QueueEvents events) {
        List<QueueStep> steps = draft.steps();
        long nowMs = draft.nowMs;
        long dispatched = 0;
        long timed = 0;
        long workedMs = 0;
        for (int i = 0; i < steps.size(); i++) {
            QueueStep step = steps.get(i);
            long records = step instanceof QueueStep.Ranged ranged ? result.accepted(i, ranged) : 0;
            if (records == 0) {
                continue;
            }
            switch (step.kind()) {
                case GRANT -> dispatched += records;
                case ACKNOWLEDGE -> {
                    Long sinceMs = grantedMs.get(((QueueStep.Acknowledge) step).token());
                    events.completed(records, sinceMs == null ? -1 : (nowMs - sinceMs) * 1_000_000);
                    if (sinceMs != null) {
                        timed += records;
                        workedMs += records * (nowMs - sinceMs);
                    }
                }
                case RETRY -> events.retried(records);
                case BURY, GIVE_UP -> events.dead(records);
                default -> {}
            }
        }
        if (dispatched > 0) {
            events.dispatched(dispatched);
            grantedMs.put(result.token(), nowMs);
            if (grantedMs.size() > LEASES_MAX) {
                grantedMs.pollFirstEntry();
            }
        }
        if (draft.started + timed > 0) {
            work = work.plus(
                    new QueueWork(0, (double) draft.started, draft.waitedMs, (double) timed, (double) workedMs));
        }
        return dispatched;
    }
}
