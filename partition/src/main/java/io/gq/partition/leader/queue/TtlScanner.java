package io.gq.partition.leader.queue;

import io.gq.partition.state.queue.Category;
import io.gq.partition.state.queue.CategoryFilter;
import io.gq.partition.state.queue.Delivery;
import io.gq.partition.state.queue.Mark;
import io.gq.partition.state.queue.OffsetRange;
import io.gq.partition.state.queue.QueueStep;
import io.gq.partition.tier.RemoteReadException;
import java.time.Duration;
import java.util.Objects;

/**
 * Dead-letters records that the queue has held for too long, or whose time to live has passed. The latter are found only at the head of the
 * queue; others are found when they get there.
 */
final class TtlScanner {

    static final String EXPIRED = "its time to live expired";

    private static final int RECORDS_MAX = 1_000;

    /** The scan pauses while this many dead records wait to be copied. */
    private static final int UNCOPIED_MAX = 10 * RECORDS_MAX;

    private static final int READ_BYTES = 16 << 10;

    private final EntryDraft draft;
    private long left = RECORDS_MAX;

    private TtlScanner(EntryDraft draft) {
        this.draft = draft;
    }

    /** Returns whether there may be more to do. */
    static boolean scan(EntryDraft draft) {
        if (draft.wallMs.isEmpty() || draft.view().head().count(Delivery.State.DEAD) >= UNCOPIED_MAX) {
            return false;
        }
        Duration hold = draft.queue.policy().hold();
        long heldTo = hold.isZero()
                ? 0
                : draft.queue.machine().appendTimes().endOfOlder(hold.toMillis(), draft.wallMs.getAsLong());
        String held = "it was not acknowledged within the queue's hold time of " + hold.toSeconds() + " s";
        TtlScanner scanner = new TtlScanner(draft);
        for (long offset : draft.view()
                .deliveries(Delivery.State.UNLEASED, 0, heldTo, RECORDS_MAX)
                .keySet()) {
            if (scanner.hasCapacity()) {
                scanner.giveUp(OffsetRange.of(offset), held);
            }
        }
        try {
            scanner.scanReady();
        } catch (RemoteReadException e) {
            draft.stopAt(e);
        }
        if (!draft.layout.indexed() || !draft.queue.level3()) {
            scanner.scanBacklog(heldTo, held);
        }
        return !scanner.hasCapacity();
    }

    private void scanReady() {
        ReadyCursor cursor = new ReadyCursor(draft, CategoryFilter.ALL, RECORDS_MAX);
        for (Category.Head head = cursor.peek(true); head != null && hasCapacity(); head = cursor.peek(true)) {
            Delivery delivery = Objects.requireNonNull(draft.view().delivery(head.offset(), Delivery.State.UNLEASED));
            if (!draft.log.options(head.offset(), delivery.mark()).isExpired(draft.wallMs)) {
                return;
            }
            giveUp(OffsetRange.of(head.offset()), EXPIRED);
        }
    }

    private void scanBacklog(long heldTo, String held) {
        Backlog backlog = new Backlog(draft);
        for (Backlog.Run run = backlog.peek(left, READ_BYTES); run != null; run = backlog.peek(left, READ_BYTES)) {
            long to = run.from();
            while (to >= heldTo
                    && to < run.to()
                    && draft.log.options(to, Mark.NONE).isExpired(draft.wallMs)) {
                to++;
            }
            if (run.from() < heldTo) {
                giveUp(new OffsetRange(run.from(), Math.min(heldTo, run.to())), held);
            } else if (to > run.from()) {
                giveUp(new OffsetRange(run.from(), to), EXPIRED);
            } else {
                return;
            }
        }
    }

    private boolean hasCapacity() {
        return left > 0 && draft.hasCapacity();
    }

    private void giveUp(OffsetRange offsets, String cause) {
        draft.add(new QueueStep.GiveUp(offsets, cause));
        left -= offsets.size();
    }
}
