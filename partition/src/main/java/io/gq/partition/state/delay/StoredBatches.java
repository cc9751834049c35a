package io.gq.partition.state.delay;

import io.gq.partition.table.Decoder;
import io.gq.partition.table.Encoder;
import io.gq.partition.table.OrderedRows;
import io.gq.partition.table.Row;
import io.gq.partition.table.RowPrefix;
import io.gq.partition.table.Rows;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/**
 * A set of delayed batches at feature level 3. Each is a range of consecutive offsets. Guarded by the monitor of the rows.
 *
 * <pre>
 *   D set 0                          records i64
 *   D set 1 dueMs i64, offset i64    dueMs i64, offset i64, records i32
 *   D set 2 lastOffset i64           the same
 * </pre>
 */
final class StoredBatches implements DelayedBatches {

    private final Rows rows;
    private final byte[] countKey;
    private final OrderedRows byDue;
    private final OrderedRows byOffset;
    private volatile long records;
    private volatile long nextDueMs = Long.MAX_VALUE;

    StoredBatches(Rows rows, byte set) {
        this.rows = rows;
        countKey = RowPrefix.DELAY_BATCHES.key(set, 0);
        byDue = new OrderedRows(rows, RowPrefix.DELAY_BATCHES.key(set, 1));
        byOffset = new OrderedRows(rows, RowPrefix.DELAY_BATCHES.key(set, 2));
    }

    void reload() {
        byDue.reload();
        byOffset.reload();
        byte[] count = rows.get(countKey);
        records = count == null ? 0 : Decoder.lastI64(count);
        nextDueMs = byDue.first();
    }

    @Override
    public void apply(Delays delays) {
        long count = records;
        for (DelayedBatch batch : delays.ended()) {
            byDue.delete(dueKey(batch));
            byOffset.delete(offsetKey(batch));
            count -= batch.records();
        }
        for (DelayedBatch batch : delays.begun()) {
            byte[] row = encode(batch);
            byDue.insert(dueKey(batch), row);
            byOffset.insert(offsetKey(batch), row);
            count += batch.records();
        }
        rows.put(countKey, new Encoder().i64(count).toArray());
        records = count;
        nextDueMs = byDue.first();
    }

    @Override
    public void trimmed(long logStart) {
        for (var first = byOffset(0, 1); !first.isEmpty() && first.get(0).offset() < logStart; first = byOffset(0, 1)) {
            apply(new Delays(first, List.of()));
        }
    }

    @Override
    public long records() {
        return records;
    }

    @Override
    public long nextDueMs() {
        return nextDueMs;
    }

    @Override
    public List<DelayedBatch> byDue(long dueMs, long offset, int max) {
        return decode(byDue.scan(byDue.key().i64(dueMs).i64(offset), max));
    }

    @Override
    public List<DelayedBatch> byOffset(long offset, int max) {
        return records == 0 ? List.of() : decode(byOffset.scan(byOffset.key().i64(offset), max));
    }

    @Override
    public boolean contains(DelayedBatch batch) {
        return records > 0 && Arrays.equals(byDue.get(dueKey(batch)), encode(batch));
    }

    @Override
    public boolean cancelled(long offset) {
        return false; // a record is indexed before it is cancelled
    }

    /** Returns the first batches that are due at the given time. */
    List<DelayedBatch> due(long nowMs, int max) {
        return decode(byDue.below(nowMs + 1, max));
    }

    boolean covers(long offset) {
        return byOffset(offset, 1).stream().anyMatch(batch -> batch.offset() <= offset);
    }

    private Encoder dueKey(DelayedBatch batch) {
        return byDue.key().i64(batch.dueMs()).i64(batch.offset());
    }

    private Encoder offsetKey(DelayedBatch batch) {
        return byOffset.key().i64(batch.offset() + batch.records() - 1);
    }

    private static byte[] encode(DelayedBatch batch) {
        return new Encoder()
                .i64(batch.dueMs())
                .i64(batch.offset())
                .i32(batch.records())
                .toArray();
    }

    private static List<DelayedBatch> decode(List<Row> found) {
        return found.stream()
                .map(row -> Delays.batch(ByteBuffer.wrap(row.value())))
                .toList();
    }
}
