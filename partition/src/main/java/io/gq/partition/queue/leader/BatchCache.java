package io.gq.partition.queue.leader;

import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.CorruptBatchException;
import io.gq.core.record.Record;
import io.gq.core.record.RecordBatch;
import io.gq.partition.PartitionView;
import io.gq.partition.append.AppendCompanion.Tail;
import io.gq.partition.queue.Mark;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Reads the log for one entry or one lookup. A batch is returned as the same buffer while it is cached, so a response carries it once. */
final class BatchCache {

    private static final int READ_AHEAD_BYTES = 16 << 10;
    private static final int CACHED_BYTES_MAX = 8 << 20;

    private final PartitionView log;
    private final @Nullable Tail tail;
    private final NavigableMap<Long, ByteBuffer> byBaseOffset = new TreeMap<>();

    /** The rest of the latest read. */
    private ByteBuffer chunk = ByteBuffer.allocate(0);

    private long bytesRead;
    private long clearedAt;

    /** Only one batch is kept decoded, because a compressed one can expand to many megabytes. */
    private Map<Long, Record> decoded = Map.of();

    private long decodedBase = -1;

    BatchCache(PartitionView log) {
        this(log, null);
    }

    /** @param tail the records that the same entry appends */
    BatchCache(PartitionView log, @Nullable Tail tail) {
        this.log = log;
        this.tail = tail;
    }

    long bytesRead() {
        return bytesRead;
    }

    static RecordBatch header(ByteBuffer bytes) {
        return RecordBatch.at(bytes, bytes.position());
    }

    static boolean hasRecords(RecordBatch batch) {
        return !batch.control() && batch.recordsCount() > 0;
    }

    /** Returns consecutive batches, starting with the one that holds the offset; empty if the log cannot serve it now. */
    ByteBuffer from(long offset, int bytesMax) {
        if (tail != null && offset >= tail.baseOffset()) {
            if (!chunk.hasRemaining()
                    || header(chunk).baseOffset() < tail.baseOffset()
                    || header(chunk).baseOffset() > offset) {
                chunk = tail.batches().duplicate();
            }
            skipTo(offset);
            return chunk.duplicate();
        }
        skipTo(offset);
        if (!chunk.hasRemaining() || header(chunk).baseOffset() > offset) {
            if (bytesRead - clearedAt > CACHED_BYTES_MAX) {
                byBaseOffset.clear();
                clearedAt = bytesRead;
            }
            chunk = offset < log.logStartOffset()
                    ? ByteBuffer.allocate(0)
                    : log.readCommitted(offset, bytesMax).batches().duplicate();
            bytesRead += chunk.remaining();
        }
        return chunk.duplicate();
    }

    private void skipTo(long offset) {
        while (chunk.hasRemaining() && header(chunk).nextOffset() <= offset) {
            chunk.position(chunk.position() + header(chunk).sizeInBytes());
        }
    }

    /** Returns the batch that holds the offset; null if the log cannot serve it now. */
    @Nullable
    ByteBuffer batch(long offset) {
        Map.Entry<Long, ByteBuffer> cached = byBaseOffset.floorEntry(offset);
        if (cached != null && header(cached.getValue()).nextOffset() > offset) {
            return cached.getValue();
        }
        ByteBuffer bytes = from(offset, READ_AHEAD_BYTES);
        if (!bytes.hasRemaining()) {
            return null;
        }
        bytes.limit(bytes.position() + header(bytes).sizeInBytes());
        byBaseOffset.put(header(bytes).baseOffset(), bytes);
        return bytes;
    }

    /** Returns null if the offset holds no record, or none that can be decoded. */
    @Nullable
    Record record(long offset) {
        ByteBuffer bytes = batch(offset);
        if (bytes == null || !hasRecords(header(bytes))) {
            return null;
        }
        if (header(bytes).baseOffset() != decodedBase) {
            decodedBase = header(bytes).baseOffset();
            decoded = decode(header(bytes));
        }
        return decoded.get(offset);
    }

    private static Map<Long, Record> decode(RecordBatch batch) {
        Map<Long, Record> records = new HashMap<>();
        try {
            batch.records().forEach(record -> records.put(record.offset(), record));
            return records;
        } catch (CorruptBatchException e) {
            return Map.of(); // the worker that receives the batch reports it
        }
    }

    RecordOptions options(long offset, Mark mark) {
        ByteBuffer bytes = mark.hasOptions() ? batch(offset) : null;
        Record record = bytes != null && header(bytes).asks() ? record(offset) : null;
        return record == null
                ? RecordOptions.NONE
                : new RecordOptions(record.timestampMs(), BrokerHeaders.orNone(record.headers()));
    }
}
