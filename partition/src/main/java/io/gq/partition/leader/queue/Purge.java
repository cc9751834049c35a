package io.gq.partition.leader.queue;

import io.gq.partition.state.level2.QueueCommands;
import io.gq.partition.state.queue.Delivery;
import io.gq.partition.state.queue.OffsetRange;
import io.gq.partition.state.queue.QueueResult;
import io.gq.partition.state.queue.QueueStep;
import java.util.NavigableMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Removes the ready and waiting records below an offset, over as many entries as that takes. */
final class Purge {

    private static final int RECORDS_PER_ENTRY = 4_000;

    private final EntryPipeline pipeline;
    private final long end;
    private final CompletableFuture<Long> response = new CompletableFuture<>();
    private long purged;

    private Purge(EntryPipeline pipeline, long end) {
        this.pipeline = pipeline;
        this.end = end;
    }

    /** Returns the number of records removed. */
    static CompletableFuture<Long> start(EntryPipeline pipeline, long end) {
        Purge purge = new Purge(pipeline, end);
        purge.next();
        return purge.response;
    }

    private void next() {
        var unused = pipeline.submit(this::draft).whenComplete((finished, failure) -> {
            if (failure != null) {
                response.completeExceptionally(failure);
            } else if (finished) {
                response.complete(purged);
            } else {
                next();
            }
        });
    }

    private Function<QueueResult, Boolean> draft(EntryDraft draft) {
        if (!draft.queue.level3()) {
            throw QueueCommands.unsupported();
        }
        long next = draft.view().head().next();
        NavigableMap<Long, Delivery> rows = draft.view().deliveries(Delivery.State.UNLEASED, 0, end, RECORDS_PER_ENTRY);
        if (!rows.isEmpty()) {
            return counted(new QueueStep.Purge(new OffsetRange(rows.firstKey(), rows.lastKey() + 1)), 0, draft);
        }
        long to = draft.view().head().backlogEnd(end);
        if (next >= to) {
            draft.add(new QueueStep.Tick()); // a replaced leader must not report the queue as empty
            return result -> true;
        }
        // A backfill runs no jobs of its own, and its backlog may be far too long to read.
        if (draft.layout.indexed() && !draft.queue.policy().range().any()) {
            var unusedBatches =
                    draft.log.from(next, 1); // waits for a load, instead of proposing empty entries meanwhile
            draft.add(new QueueStep.Tick());
            var unused = new Backlog(draft).enter(true); // a job needs its row to be reported as cancelled
            return result -> false;
        }
        long skipped = to - next - draft.queue.backlog().records(next, to);
        return counted(QueueStep.Enter.skip(next, to), skipped, draft);
    }

    private Function<QueueResult, Boolean> counted(QueueStep.Ranged step, long withoutRecord, EntryDraft draft) {
        int index = draft.add(step);
        return result -> {
            purged += Math.max(0, result.accepted(index, step) - withoutRecord);
            return false;
        };
    }
}
