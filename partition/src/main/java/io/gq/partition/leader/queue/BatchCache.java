package io.gq.partition.leader.queue;

import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.CorruptBatchException;
import io.gq.core.record.DecodeGate;
import io.gq.core.record.DecodedBatch;
import io.gq.core.record.Record;
import io.gq.core.record.RecordBatch;
import io.gq.partition.leader.append.AppendCompanion.Tail;
import io.gq.partition.machine.PartitionView;
import io.gq.partition.state.queue.Mark;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Reads the log for one entry or one lookup. A batch is returned as the same buffer while it is cached, so a response carries it once. */
final class BatchCache {

    private static final int READ_AHEAD_BYTES = 16 << 10;
    private static final int CACHED_BYTES_MAX = 8 << 20;

    /** A draft stays reachable while its entry is in flight, in every partition at once. */
    private static final int KEPT_BYTES_MAX = 256 << 10;

    private static final int EARLIER_BYTES_MAX = 2 << 20;
    private static final int DECODED_OVERHEAD_BYTES = 256;

    private final QueueContext queue;
    private final PartitionView log;
    private final long copiedTo;
    private final boolean uncommitted;
    private final @Nullable Tail tail;
    private final NavigableMap<Long, ByteBuffer> byBaseOffset = new TreeMap<>();

    /** The rest of the latest read. */
    private ByteBuffer chunk = ByteBuffer.allocate(0);

    private long bytesRead;
    private long clearedAt;

    /** Small batches that the current task has decoded, by {@link #identity}. A task checks a run of batches first, and then reads their records. */
    private final Map<Long, DecodedBatch> earlier = new HashMap<>();

    private int earlierBytes;
    /** Only one large batch is kept decoded, because a compressed one can expand to many megabytes. */
    private @Nullable DecodedBatch decoded;

    private long decodedId = -1;
    /** Why the batch at {@link #decodedId} cannot be decoded, if it cannot. */
    private @Nullable CorruptBatchException failure;

    private long discardedBytes;

    /**
     * @param uncommitted whether it returns the records of open and aborted transactions
     * @param tail the records that the same entry appends
     */
    BatchCache(QueueContext queue, boolean uncommitted, @Nullable Tail tail) {
        this.queue = queue;
        this.log = queue.machine();
        this.copiedTo = queue.read(view -> view.head().copiedTo()).orElse(0L);
        this.uncommitted = uncommitted;
        this.tail = tail;
    }

    /** The bytes that it has read, and those that it has decompressed apart from the current batch. */
    long bytesRead() {
        return bytesRead + discardedBytes;
    }

    /** Runs a task that decodes records, which it must not keep. */
    <T> T decoding(Supplier<T> task) {
        return DecodeGate.call(() -> {
            try {
                return task.get();
            } finally {
                earlier.clear();
                earlierBytes = 0;
                if (decoded != null && decoded.bytes() > KEPT_BYTES_MAX) {
                    discard();
                }
            }
        });
    }

    /** Drops the batches that it has read, which no budget covers. */
    void evict() {
        byBaseOffset.clear();
        chunk = ByteBuffer.allocate(0);
    }

    static RecordBatch header(ByteBuffer bytes) {
        return RecordBatch.at(bytes, bytes.position());
    }

    static boolean hasRecords(RecordBatch batch) {
        return !batch.control() && batch.recordsCount() > 0;
    }

    /** Returns consecutive batches, starting with the one that holds the offset; empty if the log cannot serve it now. A {@link NotLocalException} is passed on, because null and empty also mean that there is no record. */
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
            evictIfFull();
            chunk = offset < log.logStartOffset()
                    ? ByteBuffer.allocate(0)
                    : (uncommitted ? log.read(offset, bytesMax) : log.readCommitted(offset, bytesMax))
                            .batches()
                            .duplicate();
            bytesRead += chunk.remaining();
        }
        return chunk.duplicate();
    }

    private void evictIfFull() {
        if (bytesRead - clearedAt > CACHED_BYTES_MAX) {
            byBaseOffset.clear();
            clearedAt = bytesRead;
        }
    }

    private void skipTo(long offset) {
        while (chunk.hasRemaining() && header(chunk).nextOffset() <= offset) {
            chunk.position(chunk.position() + header(chunk).sizeInBytes());
        }
    }

    /** Returns the batch that holds the offset, or the queue's copy of that record; null if the log cannot serve it now. */
    @Nullable
    ByteBuffer batch(long offset) {
        Map.Entry<Long, ByteBuffer> cached = byBaseOffset.floorEntry(offset);
        if (cached != null && header(cached.getValue()).nextOffset() > offset) {
            return cached.getValue();
        }
        ByteBuffer copy =
                offset < copiedTo ? queue.read(view -> view.recordCopy(offset)).orElse(null) : null;
        if (copy != null) {
            bytesRead += copy.remaining();
            evictIfFull();
        }
        ByteBuffer bytes = copy != null ? copy : from(offset, READ_AHEAD_BYTES);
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
        DecodedBatch records = bytes == null ? null : decode(header(bytes));
        return records == null ? null : records.at(offset);
    }

    /** Returns the first offset from {@code offset} on that holds a record of the batch, or else the batch's end. */
    long nextRecord(RecordBatch batch, long offset) {
        DecodedBatch records = decode(batch);
        int index = records == null ? 0 : records.ceiling(offset);
        return records == null || index == records.size() ? batch.nextOffset() : records.offset(index);
    }

    /** Returns why the batch cannot be decoded, or null if it can. */
    @Nullable
    String failure(RecordBatch batch) {
        return decode(batch) == null && hasRecords(batch) && failure != null ? failure.getMessage() : null;
    }

    /** Returns null if the batch has no records, or cannot be decoded. */
    private @Nullable DecodedBatch decode(RecordBatch batch) {
        if (!hasRecords(batch)) {
            return null;
        }
        DecodedBatch known = earlier.get(identity(batch));
        if (known != null) {
            return known;
        }
        if (identity(batch) != decodedId) {
            if (decoded != null && earlierBytes + decoded.bytes() <= EARLIER_BYTES_MAX) {
                earlier.put(decodedId, decoded);
                earlierBytes += decoded.bytes() + DECODED_OVERHEAD_BYTES;
            }
            discard();
            try {
                decoded = DecodedBatch.of(batch);
            } catch (CorruptBatchException e) {
                batch.validate(Integer.MAX_VALUE); // a corrupt copy is not the producer's fault, and is repaired
                failure = e;
            }
            decodedId = identity(batch);
        }
        return decoded;
    }

    /** The copy of a batch's first record has the same base offset as the batch. */
    private static long identity(RecordBatch batch) {
        return 2 * batch.baseOffset() + (batch.lastOffsetDelta() == 0 ? 0 : 1);
    }

    private void discard() {
        // A failure does not tell how much was decompressed before it.
        discardedBytes += decoded != null ? decoded.bytes() : failure != null ? DecodeGate.LARGE_BYTES : 0;
        decoded = null;
        failure = null;
        decodedId = -1;
    }

    RecordOptions options(long offset, Mark mark) {
        ByteBuffer bytes = mark.hasOptions() ? batch(offset) : null;
        Record record = bytes != null && header(bytes).asks() ? record(offset) : null;
        return record == null
                ? RecordOptions.NONE
                : new RecordOptions(record.timestampMs(), BrokerHeaders.orNone(record.headers()));
    }
}
