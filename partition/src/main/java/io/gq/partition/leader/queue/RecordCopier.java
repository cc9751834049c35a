package io.gq.partition.leader.queue;

import io.gq.core.Feature;
import io.gq.core.record.Record;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatchBuilder;
import io.gq.partition.state.queue.Delivery;
import io.gq.partition.state.queue.QueueStep;
import io.gq.partition.tier.RemoteReadException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Copies the records of waiting jobs into the queue's rows for as long as such a job is the first that holds the log. */
final class RecordCopier {

    /** Most short workflows end before that, and cost no copy. */
    private static final long AGE_MS_MIN = 10_000;

    private static final int PART_BYTES = 60 << 10;

    /** Bounds the time for which an entry keeps workers waiting. */
    private static final int RECORDS_MAX = 500;

    private RecordCopier() {}

    /** Returns whether there may be more to do. */
    static boolean copy(EntryDraft draft) {
        if (!draft.queue.level3() || !draft.queue.machine().features().has(Feature.WORKFLOWS)) {
            return false;
        }
        try {
            for (int records = 0; records < RECORDS_MAX && draft.hasCapacity(); records++) {
                long offset = draft.view().firstUnsettled();
                ByteBuffer batch = isDue(draft, offset) ? alone(draft.log, offset) : null;
                if (batch == null) {
                    return false;
                }
                do {
                    draft.add(QueueStep.CopyRecord.next(draft.view(), offset, batch, PART_BYTES));
                } while (draft.view().head().copiedTo() <= offset && draft.hasCapacity());
            }
            return true;
        } catch (RemoteReadException e) {
            draft.stopAt(e);
            return false;
        }
    }

    private static boolean isDue(EntryDraft draft, long offset) {
        Delivery job = draft.view().delivery(offset, Delivery.State.UNLEASED);
        return job != null
                && draft.view().waitsForWorkflow(job)
                && Math.abs(draft.logOriginMs + draft.nowMs - job.enqueuedMs()) >= AGE_MS_MIN
                && offset < draft.queue.machine().lastStableOffset();
    }

    /** Returns a batch with only the record at the offset, or null if there is none. */
    private static @Nullable ByteBuffer alone(BatchCache log, long offset) {
        ByteBuffer stored = log.batch(offset);
        if (stored == null || BatchCache.header(stored).lastOffsetDelta() == 0) {
            return stored;
        }
        Record record = log.record(offset);
        if (record == null) {
            return null;
        }
        RecordBatch header = BatchCache.header(stored);
        RecordBatchBuilder builder = new RecordBatchBuilder(header.compression(), RecordBatch.HEADER_BYTES);
        builder.append(Math.max(0, record.timestampMs()), record.key(), record.value(), record.headers());
        ByteBuffer batch = builder.build();
        RecordBatch.at(batch, 0).assign(offset, header.leaderEpoch());
        return batch;
    }
}
