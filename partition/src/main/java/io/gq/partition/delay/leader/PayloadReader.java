package io.gq.partition.delay.leader;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.DelayedRecords;
import io.gq.core.record.DelayedRecords.Delayed;
import io.gq.core.record.Record;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordHeader;
import io.gq.partition.PartitionView;
import io.gq.partition.delay.DelayEntry;
import io.gq.partition.delay.DelayTable;
import io.gq.partition.delay.DelayedBatch;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Reads waiting records from the log. Reads in offset order decode each producer's batch once. Not thread-safe. */
final class PayloadReader {

    private final PartitionView log;
    private @Nullable RecordBatch wrapper;
    private Iterator<Record> records = Collections.emptyIterator();
    private long nextOffset;
    /** A reader that stops at a limit asks for this record again, which must not decode the batch from its start. */
    private @Nullable Delayed last;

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
                ? detached(original(entry.id()).record())
                : log.readNested(copy.offset(), copy.position(), copy.length())
                        .records()
                        .iterator()
                        .next();
        return new Delayed(
                entry.dueMs(),
                new Record(entry.id(), record.timestampMs(), record.key(), record.value(), record.headers()),
                entry.recurring() ? BrokerHeaders.of(record.headers()).repeat() : Optional.empty());
    }

    /** Passes the waiting records of a batch to the visitor, in offset order, until it returns false. Returns its last result. */
    boolean visit(DelayedBatch batch, DelayTable table, Predicate<Delayed> visitor) {
        long end = wrapper(batch.offset()).nextOffset();
        int remaining = batch.records();
        for (long offset = batch.offset(); offset < end && remaining > 0; offset++) {
            Delayed delayed = original(offset);
            if (delayed.dueMs() >= batch.dueMs() && !table.cancelled(offset)) {
                remaining--;
                if (!visitor.test(delayed)) {
                    return false;
                }
            }
        }
        return true;
    }

    /** Returns the wrapped producer's batch that contains the offset. */
    RecordBatch wrapper(long offset) {
        if (wrapper == null || offset < wrapper.baseOffset() || offset >= wrapper.nextOffset()) {
            ByteBuffer bytes = log.read(offset, 1).batches();
            RecordBatch batch = RecordBatch.at(bytes, bytes.position());
            if (!bytes.hasRemaining() || !batch.delayed()) {
                throw new BrokerException(
                        ErrorCode.NOT_READY, "The delayed record at offset " + offset + " is not readable yet.");
            }
            wrapper = batch;
            nextOffset = Long.MAX_VALUE;
        }
        return wrapper;
    }

    private Delayed original(long offset) {
        if (last != null && last.record().offset() == offset) {
            return last;
        }
        RecordBatch batch = wrapper(offset);
        if (offset < nextOffset) {
            records = DelayedRecords.unwrap(batch).records().iterator();
            nextOffset = batch.baseOffset();
        }
        Record record;
        do {
            record = records.next();
        } while (nextOffset++ < offset);
        last = DelayedRecords.of(batch, offset, record);
        return last;
    }

    static Record detached(Record record) {
        return new Record(
                record.offset(),
                record.timestampMs(),
                copy(record.key(), Integer.MAX_VALUE),
                copy(record.value(), Integer.MAX_VALUE),
                record.headers().stream()
                        .map(header -> new RecordHeader(header.key(), copy(header.value(), Integer.MAX_VALUE)))
                        .toList());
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
