package io.gq.partition.leader.delay;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.record.BatchLimit;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.CorruptBatchException;
import io.gq.core.record.DecodedBatch;
import io.gq.core.record.DelayedRecords;
import io.gq.core.record.DelayedRecords.Delayed;
import io.gq.core.record.Record;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatchBuilder;
import io.gq.core.record.RecordHeader;
import io.gq.core.record.RecordHeaders;
import io.gq.core.record.RecordLimits;
import io.gq.partition.machine.PartitionView;
import io.gq.partition.state.delay.DelayEntry;
import io.gq.partition.state.delay.DelayTable;
import io.gq.partition.state.delay.DelayedBatch;
import io.gq.partition.state.delay.Substitutes;
import io.gq.partition.state.level2.BatchDelays;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Reads waiting records from the log. Reads in offset order decode each producer's batch once. Not thread-safe. */
final class PayloadReader implements BatchDelays.Reader {

    /** A reader stays reachable while an entry is in flight, in every partition at once. */
    private static final int KEPT_BYTES_MAX = 256 << 10;

    /** The largest batch that may be stored without its records having been recompressed on arrival. */
    private static final int UNCHECKED_BYTES_MAX = BatchLimit.STANDARD.producedBytesMax();

    /** More than any valid time has. */
    private static final int DIGITS_MAX = 20;

    private final PartitionView log;
    private @Nullable RecordBatch wrapper;
    /** The records of the wrapper by their index; null until one is read. */
    private @Nullable IntFunction<Record> records;

    private long recordsBytes;
    private long decodedBytes;

    PayloadReader(PartitionView log) {
        this.log = log;
    }

    /** Returns the records in the order of the entries. They do not keep their batches in memory. */
    List<Delayed> read(List<DelayEntry> entries) {
        Delayed[] read = new Delayed[entries.size()];
        IntStream.range(0, read.length)
                .boxed()
                .sorted(Comparator.comparingLong(i -> entries.get(i).storedAt()))
                .forEachOrdered(i -> read[i] = read(entries.get(i)));
        return List.of(read);
    }

    Delayed read(DelayEntry entry) {
        DelayEntry.Copy copy = entry.copy();
        Record record = copy == null
                ? original(entry.id(), entry.dueMs()).record()
                : decode(log.readNested(copy.offset(), copy.position(), copy.length()), 1)
                        .apply(0);
        return new Delayed(
                entry.dueMs(),
                detached(new Record(entry.id(), record.timestampMs(), record.key(), record.value(), record.headers())),
                entry.recurring() ? BrokerHeaders.orNone(record.headers()).repeat() : Optional.empty());
    }

    /** As {@link WaitingRecords#stored}. */
    Optional<Record> stored(long offset) {
        return DelayedRecords.isContainer(wrapper(offset)) || !decodes(offset)
                ? Optional.empty()
                : Optional.of(original(offset, 0).record());
    }

    /** Drops the decoded batch if it is too large to keep between two entries. */
    void trim() {
        if (recordsBytes > KEPT_BYTES_MAX) {
            records = null;
        }
    }

    @Override
    public long decodedBytes() {
        return decodedBytes;
    }

    @Override
    public boolean visit(DelayedBatch batch, DelayTable table, Predicate<Delayed> visitor) {
        long end = wrapper(batch.offset()).nextOffset();
        // Only their due times tell which records of a level-2 batch still wait. Without those, the last substitutes
        // stand for them, because the very last carries the batch.
        boolean countsFromEnd = !decodes(batch.offset()) && table.isLevel2(batch);
        int remaining = batch.records();
        for (long offset = countsFromEnd ? Math.max(batch.offset(), end - remaining) : batch.offset();
                offset < end && remaining > 0;
                offset++) {
            Delayed delayed = original(offset, batch.dueMs());
            if (delayed.dueMs() >= batch.dueMs() && (countsFromEnd || !table.cancelled(offset))) {
                remaining--;
                if (!visitor.test(delayed)) {
                    return false;
                }
            }
        }
        return true;
    }

    @Override
    public RecordBatch wrapper(long offset) {
        if (wrapper == null || offset < wrapper.baseOffset() || offset >= wrapper.nextOffset()) {
            ByteBuffer bytes = log.read(offset, 1).batches();
            RecordBatch batch = RecordBatch.at(bytes, bytes.position());
            if (!bytes.hasRemaining() || !batch.delayed()) {
                throw new BrokerException(
                        ErrorCode.NOT_READY, "The delayed record at offset " + offset + " is not readable yet.");
            }
            wrapper = batch;
            records = null;
        }
        return wrapper;
    }

    @Override
    public boolean decodes(long offset) {
        return !(records(wrapper(offset)) instanceof Substitutes);
    }

    /** @param dueMs applies if the record's own due time cannot be read */
    private Delayed original(long offset, long dueMs) {
        RecordBatch batch = wrapper(offset);
        Record record = records(batch).apply((int) (offset - batch.baseOffset()));
        BrokerHeaders options = BrokerHeaders.orNone(record.headers());
        BrokerHeaders timing = options.delayed() ? options : delayOf(record.headers());
        long timeMs = timing.delayed() ? timing.dueMs(batch.baseTimestamp()) : dueMs;
        RecordBatch produced = DelayedRecords.unwrap(batch);
        if (!(records instanceof Substitutes) && outgrows(record, produced)) {
            Record substitute = new Substitutes(produced, 1, "the record is too large when recompressed").apply(0);
            return new Delayed(timeMs, DelayedRecords.undelayed(offset, substitute), Optional.empty());
        }
        return new Delayed(timeMs, DelayedRecords.undelayed(offset, record), options.repeat());
    }

    /** Whether the producer compressed a record so much better than the broker does that no entry could deliver it. */
    private static boolean outgrows(Record record, RecordBatch produced) {
        if (produced.sizeInBytes() > UNCHECKED_BYTES_MAX || DelayDraft.bytesOf(record) <= UNCHECKED_BYTES_MAX) {
            return false;
        }
        RecordBatchBuilder alone = new RecordBatchBuilder(produced.compression(), RecordBatch.HEADER_BYTES);
        alone.append(0, record.key(), record.value(), record.headers());
        return alone.build().remaining() > UNCHECKED_BYTES_MAX;
    }

    /** Reads the delay alone. A stored record can have headers that would be rejected now, such as a time with 64 KB of leading zeros. */
    private static BrokerHeaders delayOf(List<RecordHeader> headers) {
        int index = Math.max(
                RecordHeaders.lastIndex(headers, BrokerHeaders.DELIVER_AT),
                RecordHeaders.lastIndex(headers, BrokerHeaders.DELIVER_AFTER));
        ByteBuffer time = index < 0 ? null : headers.get(index).value();
        if (time == null) {
            return BrokerHeaders.NONE;
        }
        int digits = Math.min(DIGITS_MAX, time.remaining());
        return BrokerHeaders.orNone(
                List.of(new RecordHeader(headers.get(index).key(), time.slice(time.limit() - digits, digits))));
    }

    private IntFunction<Record> records(RecordBatch wrapped) {
        if (records == null) {
            long before = decodedBytes;
            records = decode(DelayedRecords.unwrap(wrapped), wrapped.lastOffsetDelta() + 1);
            recordsBytes = decodedBytes - before;
        }
        return records;
    }

    /** Returns the records of a batch by their index, or substitutes if it cannot be decoded, which would stop every later delivery. */
    private IntFunction<Record> decode(RecordBatch batch, int count) {
        try {
            DecodedBatch decoded = DecodedBatch.of(batch);
            decodedBytes += decoded.bytes();
            return decoded::get;
        } catch (CorruptBatchException e) {
            batch.validate(Integer.MAX_VALUE); // a corrupt copy is repaired instead
            decodedBytes += RecordLimits.DEFAULT.decompressedBytesMax();
            return new Substitutes(batch, count, String.valueOf(e.getMessage()));
        }
    }

    /** Returns a copy that does not keep its batch in memory. */
    static Record detached(Record record) {
        return new Record(
                record.offset(),
                record.timestampMs(),
                copy(record.key(), Integer.MAX_VALUE),
                copy(record.value(), Integer.MAX_VALUE),
                RecordHeaders.detach(record.headers()));
    }

    /** Copies at most {@code max} bytes. */
    static @Nullable ByteBuffer copy(@Nullable ByteBuffer bytes, int max) {
        if (bytes == null) {
            return null;
        }
        byte[] copy = new byte[Math.min(max, bytes.remaining())];
        bytes.get(bytes.position(), copy);
        return ByteBuffer.wrap(copy);
    }
}
