package io.gq.partition.leader.queue;

import io.gq.core.record.RecordBatch;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the latest consecutive batches that could be decoded, so that a queue checks a batch once and not for every lease. Only
 * drafts use it, and a queue has one draft at a time.
 */
final class VerifiedBatches {

    private long from;
    private long to;

    /** Returns why the batch cannot be decoded, or null if it can. */
    @Nullable
    String failure(RecordBatch batch, EntryDraft draft) {
        if (batch.baseOffset() >= from && batch.nextOffset() <= to) {
            return null;
        }
        String failure = draft.log.failure(batch);
        // Another batch can still take the offsets of one that is not committed.
        if (failure == null && batch.nextOffset() <= draft.queue.machine().appliedOffset()) {
            from = batch.baseOffset() == to ? from : batch.baseOffset();
            to = batch.nextOffset();
        }
        return failure;
    }
}
