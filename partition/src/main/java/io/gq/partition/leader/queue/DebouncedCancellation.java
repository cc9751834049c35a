package io.gq.partition.leader.queue;

import io.gq.core.queue.Settlement;
import io.gq.core.record.Record;
import io.gq.partition.state.queue.Delivery;
import io.gq.partition.state.queue.Mark;
import io.gq.partition.state.queue.QueueView;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A job is superseded only when the queue enters its successor. Cancelling a debounced job therefore waits for the backlog, or it would
 * end the results of a burst although a newer trigger was acknowledged first.
 */
final class DebouncedCancellation {

    private DebouncedCancellation() {}

    static boolean mayNeedBacklog(List<Settlement> settlements, QueueContext context) {
        return context.policy().jobs()
                && settlements.stream().anyMatch(DebouncedCancellation::cancels)
                && context.read(queue -> queue.head().hasBacklog(context.endOffset()))
                        .orElse(false);
    }

    /** Never fails, because a job must remain cancellable while the backlog cannot be read. */
    static CompletableFuture<Void> awaitBacklog(
            List<Settlement> settlements, EntryPipeline pipeline, JobBatchLedger batches) {
        QueueTask<Boolean> anyDebounced = draft -> {
            boolean debounced = settlements.stream()
                    .anyMatch(settlement -> cancels(settlement) && isDebounced(settlement.from(), draft));
            return result -> debounced;
        };
        return pipeline.submit(anyDebounced)
                .thenCompose(debounced -> debounced ? batches.catchUp() : CompletableFuture.completedFuture(null))
                .exceptionally(unreadable -> null);
    }

    private static boolean cancels(Settlement settlement) {
        return settlement.kind() == Settlement.Kind.CANCEL;
    }

    private static boolean isDebounced(long offset, EntryDraft draft) {
        QueueView queue = draft.view();
        if (queue.inBacklog(offset)) {
            Record record = offset < draft.endOffset ? draft.log.record(offset) : null;
            return record != null && Mark.of(record, draft.layout).series() != null;
        }
        Delivery row = queue.delivery(offset, Delivery.State.UNLEASED);
        return row != null && row.mark().series() != null;
    }
}
