package io.gq.partition.leader.delay;

import io.gq.core.Features;
import io.gq.core.record.Compression;
import io.gq.core.record.DelayedRecords;
import io.gq.core.record.DelayedRecords.Delayed;
import io.gq.core.record.Record;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatchBuilder;
import io.gq.partition.machine.PartitionMetrics;
import io.gq.partition.state.content.KnownIds;
import io.gq.partition.state.content.RecordIds;
import io.gq.partition.state.delay.DelayChanges;
import io.gq.partition.state.delay.DelayEntry;
import io.gq.partition.state.queue.Mark;
import io.gq.partition.table.Encoder;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Collects the changes and the payload of one entry. The payload is either delivered records or a container of copies. */
final class DelayDraft {

    static final int RECORDS_MAX = 3_000;
    /** Uncompressed. A larger record gets an entry of its own. */
    static final int PAYLOAD_BYTES_MAX = 512 << 10;
    /** Leaves room, in the 256 KB that Raft allows, for the ids of delivered jobs or for one more consumed batch. */
    private static final int COMMAND_BYTES_MAX = 120 << 10;

    private static final int CONSUMED_BYTES = 33;
    /** Compressing a smaller record by itself costs time and saves little. */
    private static final int COMPRESSED_BYTES_MIN = 1 << 10;

    private final long version;
    private final List<DelayChanges.Consumed> consumed = new ArrayList<>();
    private final List<DelayEntry> put = new ArrayList<>();
    private final List<Long> removed = new ArrayList<>();
    private final List<DelayChanges.CancelledJob> cancelledJobs = new ArrayList<>();
    private final List<Long> received = new ArrayList<>();
    private final List<ByteBuffer> copies = new ArrayList<>();
    private final List<RecordIds.Id> ids = new ArrayList<>();
    private final List<Runnable> afterCommit = new ArrayList<>();
    private @Nullable RecordBatchBuilder delivered;
    private long firstDueMs = Long.MAX_VALUE;
    private long confirmedBelow;
    private int copiedBytes;
    private int commandBytes;

    DelayDraft(long version) {
        this.version = version;
    }

    /** Returns the first entries whose payloads fit into one draft, and at least one. */
    static List<DelayEntry> fitting(List<DelayEntry> entries) {
        long bytes = 0;
        for (int i = 0; i < entries.size(); i++) {
            bytes += entries.get(i).bytes();
            if (i > 0 && bytes > PAYLOAD_BYTES_MAX) {
                return entries.subList(0, i);
            }
        }
        return entries;
    }

    static int bytesOf(Record record) {
        return (int) RecordBatchBuilder.recordBytesMax(record.key(), record.value(), record.headers());
    }

    boolean isEmpty() {
        return commandBytes == 0;
    }

    boolean isFull() {
        return commandBytes >= COMMAND_BYTES_MAX;
    }

    /** Whether a record of this size can still be delivered. The first one always can. */
    boolean canDeliver(int bytes) {
        return !isFull()
                && (delivered == null
                        || (delivered.recordsCount() < RECORDS_MAX
                                && delivered.sizeInBytes() + bytes <= PAYLOAD_BYTES_MAX));
    }

    void consumed(DelayChanges.Consumed batch) {
        consumed.add(batch);
        commandBytes += CONSUMED_BYTES;
    }

    void put(DelayEntry entry) {
        put.add(entry);
        commandBytes += entry.encode(new Encoder()).size();
    }

    /** Copies the payload into the container, and points the entry at it. */
    void putCopy(DelayEntry entry, Record record) {
        RecordBatchBuilder builder = new RecordBatchBuilder(
                entry.bytes() < COMPRESSED_BYTES_MIN ? Compression.NONE : entry.compression(),
                RecordBatch.HEADER_BYTES + entry.bytes());
        builder.append(Math.max(0, record.timestampMs()), record.key(), record.value(), record.headers());
        ByteBuffer batch = builder.build();
        put(entry.copiedTo(new DelayEntry.Copy(
                DelayEntry.UNASSIGNED, DelayedRecords.WRAPPING_BYTES + copiedBytes, batch.remaining())));
        copies.add(batch);
        copiedBytes += batch.remaining();
    }

    void remove(long id) {
        removed.add(id);
        commandBytes += Long.BYTES;
    }

    void cancel(Delayed delayed, Features features) {
        Record record = delayed.record();
        remove(record.offset());
        if (delayed.repeat().isEmpty() && !identities(0, record).isEmpty()) {
            Mark mark = Mark.ofJob(record).storable(features);
            cancelledJobs.add(new DelayChanges.CancelledJob(record.offset(), mark));
            Encoder encoded = new Encoder().i64(record.offset());
            mark.encode(encoded);
            commandBytes += encoded.size();
        }
    }

    /** Delivers a delayed record. A job's identity moves with it, unless another record has taken that over. */
    void deliver(Record record, long timestampMs, Compression compression, KnownIds known) {
        for (RecordIds.Id id : identities(append(record, timestampMs, compression), record)) {
            KnownIds.Holder holder = known.holder(id);
            if (holder == null || holder.offset() == record.offset()) {
                ids.add(id.withMode(RecordIds.Mode.MOVE));
            }
        }
    }

    /** Delivers one firing of a schedule. */
    void fire(Record firing, Compression compression) {
        RecordIds.add(append(firing, firing.timestampMs(), compression), firing, ids);
    }

    void received(long sequence, long confirmed) {
        received.add(sequence);
        confirmedBelow = confirmed;
        commandBytes += Long.BYTES;
    }

    private int append(Record record, long timestampMs, Compression compression) {
        if (delivered == null) {
            delivered = new RecordBatchBuilder(compression, RecordBatch.HEADER_BYTES + bytesOf(record));
        }
        firstDueMs = Math.min(firstDueMs, timestampMs);
        return delivered.append(timestampMs, record.key(), record.value(), record.headers());
    }

    private static List<RecordIds.Id> identities(int index, Record record) {
        List<RecordIds.Id> own = new ArrayList<>(1);
        RecordIds.add(index, record, own);
        return own;
    }

    void afterCommit(Runnable action) {
        afterCommit.add(action);
    }

    void committed(PartitionMetrics metrics, OptionalLong now) {
        if (delivered != null) {
            metrics.delivered(delivered.recordsCount(), Math.max(0, now.orElse(firstDueMs) - firstDueMs));
        }
        afterCommit.forEach(Runnable::run);
    }

    int copiedBytes() {
        return copiedBytes;
    }

    DelayChanges changes() {
        return new DelayChanges(version, consumed, put, removed, cancelledJobs, received, confirmedBelow);
    }

    List<RecordIds.Id> ids() {
        return ids;
    }

    /** Builds the batch to append, once; null if the entry needs none. */
    @Nullable
    ByteBuffer payload() {
        if (delivered != null) {
            return delivered.build();
        }
        return copies.isEmpty() ? null : DelayedRecords.container(copies);
    }
}
