package io.gq.partition.leader.queue;

import io.gq.partition.state.queue.Delivery;
import io.gq.partition.state.queue.OffsetRange;
import io.gq.partition.state.queue.QueueResult;
import io.gq.partition.state.queue.QueueStep;
import io.gq.partition.state.queue.QueueView;
import java.util.Optional;
import java.util.function.Function;

/**
 * The work that no worker requests: expiring leases and records, indexing, sweeping ended jobs, copying waiting ones, and replicating the log time. Responds with
 * whether it should run again immediately.
 *
 * @param ages whether to check the ages of records and ended jobs too, which reads the disk
 */
record MaintenanceTask(LeaseExpiry expiry, boolean ages) implements QueueTask<Boolean> {

    private static final long TICK_MS_MIN = 1_000;
    private static final long TICK_MS_MAX = 60_000;

    /** A change of leader prolongs a wait by at most this fraction, within the bounds above. */
    private static final int TICKS_PER_WAIT = 20;

    static boolean isDue(QueueContext context, QueueView queue, long nowMs) {
        return context.isRestructuring(queue)
                || LeaseExpiry.isDue(queue, nowMs)
                || needsTick(queue, nowMs)
                || (context.layout().indexed() && context.hasBacklog(queue, false));
    }

    /** Whether it would read no old records. */
    static boolean isLight(QueueContext context, QueueView queue, long nowMs) {
        return queue.head().count(Delivery.State.READY) + queue.head().count(Delivery.State.WAITING) == 0
                && !context.isRestructuring(queue)
                && !LeaseExpiry.isDue(queue, nowMs);
    }

    /** A new leader resumes the log time at the last entry, so time has to be logged while something waits for it. */
    private static boolean needsTick(QueueView queue, long nowMs) {
        long dueMs = Math.min(queue.firstExpiryMs(), queue.nextDueMs());
        long intervalMs = Math.max(TICK_MS_MIN, Math.min(TICK_MS_MAX, (dueMs - nowMs) / TICKS_PER_WAIT));
        return dueMs != Long.MAX_VALUE
                && (dueMs <= nowMs || nowMs - queue.head().timeMs() >= intervalMs);
    }

    @Override
    public Function<QueueResult, Boolean> draft(EntryDraft draft) {
        int before = draft.steps().size();
        expiry.expire(draft);
        boolean more = ages && TtlScanner.scan(draft);
        more |= ages && sweep(draft);
        more |= ages && RecordCopier.copy(draft);
        Optional<OffsetRange> outdated = draft.view().head().reindexing();
        if (outdated.isPresent()) {
            new Backlog(draft).reindex(outdated.get());
            more = true;
        } else if (draft.layout.indexed()) {
            var unused = new Backlog(draft).enter(false);
        }
        if (draft.steps().size() == before
                && draft.queue.read(queue -> needsTick(queue, draft.nowMs)).orElse(false)) {
            draft.add(new QueueStep.Tick());
        }
        boolean unfinished = more;
        boolean progressed = draft.steps().size() > before;
        return result -> progressed
                && (unfinished
                        || draft.queue.read(queue -> isBehind(queue, draft)).orElse(false));
    }

    /** Whether work remains that was already due when the entry was drafted. Newer work waits for the next tick. */
    private static boolean isBehind(QueueView queue, EntryDraft draft) {
        return queue.nextDueMs() <= draft.nowMs
                || LeaseExpiry.isDue(queue, draft.nowMs)
                || (draft.layout.indexed() && queue.head().hasBacklog(draft.endOffset));
    }

    private static boolean sweep(EntryDraft draft) {
        long beforeMs = draft.wallMs.orElse(0) - draft.queue.machine().config().deduplicationMs();
        long firstEndedMs = draft.queue
                .read(queue -> queue.head().adopting() ? null : queue.firstEndedMs())
                .orElse(Long.MAX_VALUE);
        // The margin lets a sweep find a second's worth of jobs, instead of proposing entries as fast as time passes.
        if (firstEndedMs >= beforeMs - TICK_MS_MIN) {
            return false;
        }
        draft.add(new QueueStep.Sweep(beforeMs));
        return true;
    }
}
