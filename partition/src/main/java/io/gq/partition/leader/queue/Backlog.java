package io.gq.partition.leader.queue;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.record.Record;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatches;
import io.gq.partition.state.content.KnownIds;
import io.gq.partition.state.level2.QueueCommands;
import io.gq.partition.state.queue.Delivery;
import io.gq.partition.state.queue.KeyLimits;
import io.gq.partition.state.queue.Mark;
import io.gq.partition.state.queue.OffsetRange;
import io.gq.partition.state.queue.QueueStep;
import io.gq.partition.table.Encoder;
import io.gq.partition.tier.RemoteReadException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import org.jspecify.annotations.Nullable;

/** Reads the records that a queue has not reached yet, and moves the queue past offsets that it does not deliver. */
final class Backlog {

    private static final int READ_BYTES = 256 << 10;

    /** Leaves part of the entry for leases and settlements. */
    private static final int MARKS_BYTES_MAX = EntryDraft.BYTES_MAX - (48 << 10);

    /** How much larger a mark can be at level 2. */
    private static final int LEVEL_2_EXTRA_BYTES = 3;

    private static final int REINDEX_MAX = 4_000;
    private static final int DISCARDED_MAX = 4_000;
    private static final String UNDECODABLE = "its batch cannot be decoded: ";

    private final EntryDraft draft;
    private final QueueContext queue;
    private final KnownIds ids;

    /** Consecutive deliverable records, and the batches that hold them. */
    record Run(long from, long to, ByteBuffer batches) {}

    Backlog(EntryDraft draft) {
        this.draft = draft;
        this.queue = draft.queue;
        this.ids = queue.machine().contents();
    }

    /** Skips what is not delivered, and returns up to {@code max} records from the start of the backlog; null if there are none now. */
    @Nullable
    Run peek(long max, int bytesMax) {
        while (max > 0 && draft.hasCapacity()) {
            long from = draft.view().head().next();
            long end = draft.view().head().backlogEnd(draft.endOffset);
            if (from >= end) {
                return null;
            }
            long delivered = Math.max(queue.machine().logStartOffset(), ids.nextDelivered(queue.id(), from));
            ByteBuffer batches = delivered > from ? null : read(from, Math.min(bytesMax, READ_BYTES));
            if (batches == null) {
                skip(from, delivered);
            } else if (!batches.hasRemaining()) {
                return null;
            } else if (!BatchCache.hasRecords(BatchCache.header(batches))) {
                skip(from, BatchCache.header(batches).nextOffset());
            } else {
                RecordBatch first = BatchCache.header(batches);
                long limit = Math.min(from + Math.min(max, end - from), ids.nextSkipped(from + 1));
                String failure = queue.verified().failure(first, draft);
                if (failure != null) {
                    passUndecodable(from, first, failure);
                } else if (!isThinned(first)) {
                    return run(from, limit, batches, bytesMax);
                } else if (draft.log.nextRecord(first, from) == from) {
                    return run(from, endOfRun(first, from, limit), batches, bytesMax);
                } else {
                    skip(from, draft.log.nextRecord(first, from));
                }
            }
        }
        return null;
    }

    private void skip(long from, long to) {
        draft.add(QueueStep.Enter.skip(from, Math.min(to, draft.view().head().backlogEnd(draft.endOffset))));
    }

    private ByteBuffer read(long from, int bytesMax) {
        try {
            return draft.log.from(from, bytesMax);
        } catch (RemoteReadException e) {
            draft.stopAt(e);
            return ByteBuffer.allocate(0);
        }
    }

    /** An undecodable batch is one dead letter, at its last offset. Its header's count is not to be trusted, so it creates no other row. */
    private void passUndecodable(long from, RecordBatch batch, String failure) {
        if (from < batch.lastOffset()) {
            skip(from, batch.lastOffset());
        } else {
            draft.add(new QueueStep.GiveUp(OffsetRange.of(from), UNDECODABLE + failure));
        }
    }

    /**
     * Removes a ready row and some that follow it if their batch cannot be decoded, and returns whether it did. A leader of an earlier
     * version creates such a row for every offset that the batch's header counts. The last offset becomes the dead letter.
     */
    boolean discardIfUndecodable(long offset, Delivery delivery, RecordBatch batch) {
        boolean phantom =
                queue.level3() && draft.layout.indexed() && delivery.mark().equals(Mark.NONE);
        String failure = phantom ? draft.log.failure(batch) : null;
        if (failure == null) {
            return false;
        }
        long last = batch.lastOffset();
        draft.add(
                offset < last
                        ? new QueueStep.Purge(new OffsetRange(offset, Math.min(last, offset + DISCARDED_MAX)))
                        : new QueueStep.GiveUp(OffsetRange.of(offset), UNDECODABLE + failure));
        return true;
    }

    /** Whether compaction has removed some of the batch's records. */
    private static boolean isThinned(RecordBatch batch) {
        return batch.recordsCount() <= batch.lastOffsetDelta();
    }

    /** Returns the end of the consecutive records of a batch that start at {@code from}. */
    private long endOfRun(RecordBatch batch, long from, long limit) {
        long to = from + 1;
        while (to < Math.min(limit, batch.nextOffset()) && draft.log.nextRecord(batch, to) == to) {
            to++;
        }
        return to;
    }

    private Run run(long from, long limit, ByteBuffer batches, int bytesMax) {
        int bytes = 0;
        long to = from;
        for (RecordBatch batch : RecordBatches.in(batches)) {
            if (to >= limit
                    || !BatchCache.hasRecords(batch)
                    || (bytes > 0 && (bytes + batch.sizeInBytes() > bytesMax || !continuesRun(batch)))) {
                break;
            }
            bytes += batch.sizeInBytes();
            to = Math.min(limit, batch.nextOffset());
        }
        return new Run(from, to, batches.limit(batches.position() + bytes));
    }

    private boolean continuesRun(RecordBatch batch) {
        return !isThinned(batch) && draft.hasCapacity() && queue.verified().failure(batch, draft) == null;
    }

    /**
     * Indexes as many records as the entry takes; returns whether the queue advanced.
     *
     * @param demanded whether a worker is waiting for them
     */
    boolean enter(boolean demanded) {
        long start = draft.view().head().next();
        long capacity = queue.backlogCapacity(draft.view(), demanded);
        LaneCategories lanes = new LaneCategories(draft);
        while (draft.bytes() < MARKS_BYTES_MAX) {
            Run run = peek(capacity, READ_BYTES);
            if (run == null || draft.bytes() >= MARKS_BYTES_MAX) {
                break; // skipping may have filled the entry
            }
            List<Mark> marks = new ArrayList<>();
            Encoder size = new Encoder();
            boolean admitted = true;
            for (long offset = run.from();
                    admitted
                            && offset < run.to()
                            && draft.bytes() + size.size() + (queue.level3() ? 0 : LEVEL_2_EXTRA_BYTES * marks.size())
                                    < MARKS_BYTES_MAX
                            && (marks.isEmpty() || draft.hasCapacity());
                    offset++) {
                Mark mark = mark(offset);
                marks.add(mark);
                mark.encode(size);
                admitted = !queue.level3() || lanes.admit(mark);
            }
            draft.add(new QueueStep.Enter(
                    new OffsetRange(run.from(), run.from() + marks.size()),
                    marks,
                    queue.level3() ? KeyLimits.NONE : draft.layout.keys()));
            if (!admitted) {
                draft.add(new QueueStep.GiveUp(OffsetRange.of(run.from() + marks.size() - 1), LaneCategories.TOO_MANY));
            }
            capacity -= marks.size();
            if (draft.bytes() >= MARKS_BYTES_MAX || run.from() + marks.size() >= draft.endOffset) {
                return true;
            }
        }
        return draft.view().head().next() > start;
    }

    /** Gives open records the marks of the current layout, as many as the entry takes. */
    void reindex(OffsetRange outdated) {
        NavigableMap<Long, Delivery> open =
                draft.view().deliveries(Delivery.State.OPEN, outdated.from(), outdated.to(), REINDEX_MAX);
        long to = open.size() < REINDEX_MAX ? outdated.to() : open.lastKey() + 1;
        List<QueueStep.Marked> marks = new ArrayList<>();
        Encoder size = new Encoder();
        for (long offset : open.keySet()) {
            if (!marks.isEmpty() && (draft.bytes() + size.size() >= MARKS_BYTES_MAX || !draft.hasCapacity())) {
                to = offset;
                break;
            }
            Mark mark = draft.layout.indexed() ? mark(offset) : Mark.NONE;
            marks.add(new QueueStep.Marked(offset, mark));
            mark.encode(size.i64(offset));
        }
        draft.add(new QueueStep.Reindex(new OffsetRange(outdated.from(), to), draft.layout, marks));
    }

    private Mark mark(long offset) {
        if (draft.log.batch(offset) == null) {
            throw new BrokerException(ErrorCode.NOT_READY, "The record at offset " + offset + " cannot be read yet.");
        }
        Record record = draft.log.record(offset);
        Mark mark = record == null ? Mark.NONE : Mark.of(record, draft.layout);
        // Other readers of a job queue's topic receive every job.
        mark = queue.policy().jobs() ? mark : mark.withoutSeries();
        return queue.level3()
                ? mark.storable(queue.machine().features())
                : QueueCommands.mark(mark.key(), mark.priority(), draft.layout.keys(), mark.tags());
    }
}
