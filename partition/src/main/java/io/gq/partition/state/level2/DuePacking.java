package io.gq.partition.state.level2;

import io.gq.core.record.BatchLimit;
import io.gq.core.record.Compression;
import io.gq.core.record.DelayedRecords;
import io.gq.core.record.DelayedRecords.Delayed;
import io.gq.core.record.Record;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatchBuilder;
import io.gq.core.record.RecordHeader;
import io.gq.core.record.Repeat;
import io.gq.partition.state.content.KnownIds;
import io.gq.partition.state.content.RecordIds;
import io.gq.partition.state.delay.DelayedBatch;
import io.gq.partition.state.delay.TimedBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Builds the payload of one delivery at feature level 2, without keeping the records that it is given. Used once. */
final class DuePacking {

    /** The payload and the command of an entry at feature level 2. */
    private static final int ENTRY_BYTES_MAX = BatchLimit.STANDARD.entryBytesMax();
    /** What an id or a wrapper adds to the command, at most. */
    private static final int COMMAND_ITEM_BYTES = 30;

    private static final int BATCH_BYTES = 256 << 10;
    /** Compressed in small pieces, records could take more room than they did. */
    private static final int COMPRESSED_BATCH_BYTES = 32 << 20;
    /** Recurring records get a batch each until they take this much. The rest share one, in which they compress as they did. */
    private static final int SEPARATE_BYTES_MAX = 256 << 10;

    private final Compression codec;
    private final long nowMs;
    private final Repeat.Calendar calendar;
    private final KnownIds known;

    private final List<ByteBuffer> batches = new ArrayList<>();
    private final List<ByteBuffer> wrappers = new ArrayList<>();
    /** Of the wrappers, with offsets counted from the first of them. */
    private final List<DelayedBatch> waits = new ArrayList<>();

    private final List<RecordIds.Id> ids = new ArrayList<>();
    private @Nullable RecordBatchBuilder due;
    private @Nullable RecordBatchBuilder recurring;
    private long recurringMs = Long.MAX_VALUE;
    private int count;
    private int recurringCount;
    private long batchBytes;
    private long wrapperBytes;

    DuePacking(Compression codec, long nowMs, Repeat.Calendar calendar, KnownIds known) {
        this.codec = codec;
        this.nowMs = nowMs;
        this.calendar = calendar;
        this.known = known;
    }

    void add(Delayed delayed) {
        Record record = delayed.record();
        List<RecordHeader> headers = delayed.headers();
        int bytesMax = codec == Compression.NONE ? BATCH_BYTES : COMPRESSED_BATCH_BYTES;
        if (due != null && !due.hasRoomFor(record.key(), record.value(), headers, bytesMax)) {
            sealDue();
        }
        if (due == null) {
            due = new RecordBatchBuilder(codec, BATCH_BYTES / 8);
        }
        due.append(delayed.dueMs(), record.key(), record.value(), headers);
        moveId(record);
        count++;
        next(delayed).ifPresent(nextMs -> recur(record, nextMs));
    }

    /** An id moves with the record that held it during the delay. Beyond the limit, the ids are not moved. */
    private void moveId(Record record) {
        if (ids.size() >= RecordIds.MAX) {
            return;
        }
        List<RecordIds.Id> own = new ArrayList<>(1);
        RecordIds.add(count, record, own);
        for (RecordIds.Id id : own) {
            KnownIds.Holder holder = known.holder(id);
            if (known.repeats(record.offset())) {
                ids.add(id.withMode(RecordIds.Mode.DUPLICATE));
            } else if (holder == null || holder.offset() == record.offset()) {
                ids.add(id.withMode(RecordIds.Mode.MOVE));
            }
        }
    }

    private OptionalLong next(Delayed delayed) {
        try {
            return delayed.repeat().isEmpty()
                    ? OptionalLong.empty()
                    : OptionalLong.of(delayed.repeat().get().nextMs(delayed.dueMs(), nowMs, calendar));
        } catch (IllegalArgumentException e) {
            return OptionalLong.empty(); // its calendar has ended
        }
    }

    private void recur(Record record, long nextMs) {
        List<RecordHeader> headers = DelayedRecords.until(nextMs, record.headers());
        if (recurring != null && !recurring.hasRoomFor(record.key(), record.value(), headers, COMPRESSED_BATCH_BYTES)) {
            sealRecurring();
        }
        if (recurring == null) {
            recurring = new RecordBatchBuilder(codec, RecordBatch.HEADER_BYTES);
        }
        recurring.append(Math.max(0, record.timestampMs()), record.key(), record.value(), headers);
        recurringMs = Math.min(recurringMs, nextMs);
        if (wrapperBytes < SEPARATE_BYTES_MAX) {
            sealRecurring();
        }
    }

    private void sealDue() {
        if (due != null) {
            ByteBuffer batch = due.build();
            batches.add(batch);
            batchBytes += batch.remaining();
            due = null;
        }
    }

    private void sealRecurring() {
        if (recurring != null) {
            waits.add(new DelayedBatch(recurringMs, recurringCount, recurring.recordsCount()));
            recurringCount += recurring.recordsCount();
            ByteBuffer wrapper = DelayedRecords.wrap(recurring.build(), nowMs);
            wrappers.add(wrapper);
            wrapperBytes += wrapper.remaining();
            recurring = null;
            recurringMs = Long.MAX_VALUE;
        }
    }

    int count() {
        return count;
    }

    /** Whether the finished batches already exceed an entry. */
    boolean isTooLarge() {
        return batchBytes + wrapperBytes + COMMAND_ITEM_BYTES * (ids.size() + waits.size() + 10L) > ENTRY_BYTES_MAX;
    }

    /** Finishes the open batches, and returns whether an entry can carry everything. */
    boolean fits() {
        sealDue();
        sealRecurring();
        return !isTooLarge();
    }

    TimedBatch finish() {
        sealDue();
        sealRecurring();
        ByteBuffer all = ByteBuffer.allocate((int) (batchBytes + wrapperBytes));
        batches.forEach(all::put);
        wrappers.forEach(all::put);
        List<DelayedBatch> placed = waits.stream()
                .map(wait -> new DelayedBatch(wait.dueMs(), count + wait.offset(), wait.records()))
                .toList();
        return new TimedBatch(all.flip(), placed, ids, TimedBatch.Recurring.NONE);
    }
}
