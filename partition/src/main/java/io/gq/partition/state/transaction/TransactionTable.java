package io.gq.partition.state.transaction;

import io.gq.core.record.RecordBatch;
import io.gq.partition.table.Decoder;
import io.gq.partition.table.Encoder;
import io.gq.partition.table.FeatureTable;
import io.gq.partition.table.Row;
import io.gq.partition.table.RowPrefix;
import io.gq.partition.table.Rows;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The open and aborted transactions of a partition. A committed transaction leaves nothing behind. Any thread may read; the caller of a
 * changing method holds the monitor of the rows.
 *
 * <pre>
 *   T 0                                  abortedEnd i64, forgottenEnd i64, abortedRecords i64
 *   T 1 producerId i64                   {@link OpenTransaction}
 *   T 2 producerId i64, marker i64       firstOffset i64
 *   T 3 marker i64                       producerId i64, abortedRecords before it i64
 * </pre>
 */
public final class TransactionTable implements FeatureTable {

    // The second byte of a key.
    public static final int HEAD_ROW = 0;
    public static final int OPEN_ROW = 1;
    public static final int ABORTED_BY_PRODUCER_ROW = 2;
    public static final int ABORTED_BY_MARKER_ROW = 3;

    private static final byte[] HEAD = RowPrefix.TRANSACTIONS.key(HEAD_ROW);
    private static final byte[] OPEN = RowPrefix.TRANSACTIONS.key(OPEN_ROW);
    private static final byte[] ABORTED_BY_PRODUCER = RowPrefix.TRANSACTIONS.key(ABORTED_BY_PRODUCER_ROW);
    private static final byte[] ABORTED_BY_MARKER = RowPrefix.TRANSACTIONS.key(ABORTED_BY_MARKER_ROW);

    /** Bounds the work of one entry. Later trims and aborts delete the rest. */
    private static final int FORGET_MAX = 2_000;

    /** Bounds the work of one count. */
    private static final int INSPECT_MAX = 100;

    private final Rows rows;
    private final NavigableSet<Long> firstOffsets = new TreeSet<>();
    private volatile Map<Long, OpenTransaction> open = new ConcurrentHashMap<>();
    private volatile long firstOpenOffset = Long.MAX_VALUE;
    private volatile long abortedEnd;
    private volatile long forgottenEnd;
    private long abortedRecords;

    public TransactionTable(Rows rows) {
        this.rows = rows;
    }

    /** Whether the row is that of an open transaction. */
    public static boolean describesOpen(Row row) {
        return row.key().length > OPEN.length && Arrays.equals(row.key(), 0, OPEN.length, OPEN, 0, OPEN.length);
    }

    @Override
    public void reload() {
        byte[] head = rows.get(HEAD);
        Decoder in = new Decoder(head == null ? new byte[3 * Long.BYTES] : head);
        abortedEnd = in.i64();
        forgottenEnd = in.i64();
        abortedRecords = in.i64();
        Map<Long, OpenTransaction> loaded = new ConcurrentHashMap<>();
        firstOffsets.clear();
        for (Row row : rows.scan(OPEN, Integer.MAX_VALUE)) {
            OpenTransaction transaction = OpenTransaction.decode(row.value());
            loaded.put(transaction.producerId(), transaction);
            firstOffsets.add(transaction.firstOffset());
        }
        open = loaded;
        publishFirstOffset();
    }

    /** Records a committed batch that starts at {@code offset}. */
    public void apply(TransactionTag tag, short epoch, long offset, int offsets, long logStart) {
        OpenTransaction current = open.get(tag.producerId());
        if (!tag.isMarker()) {
            if (current == null) {
                current = new OpenTransaction(tag.transactionalId(), tag.producerId(), epoch, tag.number(), offset, 0);
                firstOffsets.add(offset);
                publishFirstOffset();
            }
            OpenTransaction grown = current.plus(offsets);
            rows.put(key(OPEN, tag.producerId()), grown.encode());
            open.put(tag.producerId(), grown);
        } else if (current != null && tag.ends(current.number())) {
            // An older transaction is still open only if a recovery lost its marker, so its outcome is unknown.
            if (tag.kind() == TransactionTag.Kind.ABORT || current.number() < tag.number()) {
                abort(current, offset);
                forgetAborted(logStart);
            }
            rows.delete(key(OPEN, tag.producerId()));
            open.remove(tag.producerId());
            firstOffsets.remove(current.firstOffset());
            publishFirstOffset(); // last, so that a reader who passes the records finds that they were aborted
        }
    }

    private void abort(OpenTransaction transaction, long marker) {
        rows.insert(
                abortedKey(transaction.producerId(), marker),
                new Encoder().i64(transaction.firstOffset()).toArray());
        rows.insert(
                key(ABORTED_BY_MARKER, marker),
                new Encoder().i64(transaction.producerId()).i64(abortedRecords).toArray());
        abortedRecords += transaction.records();
        abortedEnd = marker;
        saveHead();
    }

    @Override
    public void trimmed(long logStart, long entryMs) {
        forgetAborted(logStart);
    }

    /** Forgets the aborted transactions whose records were all deleted. */
    private void forgetAborted(long logStart) {
        if (forgottenEnd == abortedEnd) {
            return;
        }
        for (Row row : rows.scan(ABORTED_BY_MARKER, key(ABORTED_BY_MARKER, logStart + 1), FORGET_MAX)) {
            forgottenEnd = Decoder.lastI64(row.key());
            rows.delete(abortedKey(new Decoder(row.value()).i64(), forgottenEnd));
            rows.delete(row.key());
            saveHead();
        }
    }

    private void publishFirstOffset() {
        firstOpenOffset = firstOffsets.isEmpty() ? Long.MAX_VALUE : firstOffsets.first();
    }

    private void saveHead() {
        rows.put(
                HEAD,
                new Encoder()
                        .i64(abortedEnd)
                        .i64(forgottenEnd)
                        .i64(abortedRecords)
                        .toArray());
    }

    /** Returns the first offset of the oldest open transaction, or {@code Long.MAX_VALUE} if none is open. Takes no lock. */
    public long firstOpenOffset() {
        return firstOpenOffset;
    }

    @Override
    public OptionalLong firstHeldOffset() {
        long first = firstOpenOffset;
        return first == Long.MAX_VALUE ? OptionalLong.empty() : OptionalLong.of(first);
    }

    /** Takes no lock. */
    public @Nullable OpenTransaction open(long producerId) {
        return open.get(producerId);
    }

    public List<OpenTransaction> open() {
        return List.copyOf(open.values());
    }

    /** Whether a batch between the log start and the last stable offset was aborted. May read the disk. */
    public boolean isAborted(RecordBatch batch) {
        return batch.transactional() && isAborted(batch.producerId(), batch.baseOffset());
    }

    /** Whether the producer's transaction that includes the offset was aborted. May read the disk. */
    public boolean isAborted(long producerId, long offset) {
        if (offset >= abortedEnd) {
            return false;
        }
        Row next = rows.first(abortedKey(producerId, offset), abortedKey(producerId, Long.MAX_VALUE));
        return next != null && new Decoder(next.value()).i64() <= offset;
    }

    /** Whether an aborted transaction ends at this offset. Reads the disk only below {@link #abortedEnd}. */
    public boolean isAbortMarker(long offset) {
        long last = abortedEnd;
        // A marker follows a record, so none has offset 0.
        return offset > 0
                && (offset == last
                        || (offset < last
                                && rows.first(key(ABORTED_BY_MARKER, offset), key(ABORTED_BY_MARKER, offset + 1))
                                        != null));
    }

    /**
     * Subtracts the aborted records from those in a range. The result is an estimate if a transaction spans an end of the range, but is
     * zero only if all were aborted. May read the disk.
     */
    public long withoutAborted(long records, long from, long to) {
        if (records <= 0 || from > abortedEnd || forgottenEnd == abortedEnd) {
            return Math.max(0, records);
        }
        synchronized (rows) {
            long left = records - (abortedRecordsBefore(to) - abortedRecordsBefore(from));
            List<Row> aborted = rows.scan(key(ABORTED_BY_MARKER, from), key(ABORTED_BY_MARKER, to), INSPECT_MAX);
            for (Row row : aborted) {
                long marker = Decoder.lastI64(row.key());
                byte[] firstOffset = rows.get(abortedKey(new Decoder(row.value()).i64(), marker));
                if (firstOffset != null && Decoder.lastI64(firstOffset) < from) {
                    // Its records may all precede the range, so subtracting them could hide committed ones.
                    left += abortedRecordsBefore(marker + 1) - Decoder.lastI64(row.value());
                }
            }
            return Math.max(aborted.size() < INSPECT_MAX ? 0 : 1, left);
        }
    }

    private long abortedRecordsBefore(long offset) {
        Row next = rows.first(key(ABORTED_BY_MARKER, offset), Rows.after(ABORTED_BY_MARKER));
        return next == null ? abortedRecords : Decoder.lastI64(next.value());
    }

    /** No record at or above this offset is known to be aborted. */
    public long abortedEnd() {
        return abortedEnd;
    }

    /** Below this offset, {@link #isAborted} may miss an aborted batch. */
    long forgottenEnd() {
        return forgottenEnd;
    }

    private static byte[] key(byte[] prefix, long value) {
        return new Encoder(prefix).i64(value).toArray();
    }

    private static byte[] abortedKey(long producerId, long marker) {
        return new Encoder(ABORTED_BY_PRODUCER).i64(producerId).i64(marker).toArray();
    }
}
