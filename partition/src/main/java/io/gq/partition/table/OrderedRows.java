package io.gq.partition.table;

import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The rows under one prefix, for indexes that are consumed from the front. It remembers where the first row is, so that
 * scans do not step over the tombstones before it. Guarded by the monitor of the rows.
 */
public final class OrderedRows {

    private final Rows rows;
    private final byte[] prefix;
    private final byte[] end;
    /** No row has a smaller key. */
    private byte[] floor;

    public OrderedRows(Rows rows, byte[] prefix) {
        this.rows = rows;
        this.prefix = prefix;
        this.end = Rows.after(prefix);
        this.floor = prefix;
    }

    public Encoder key() {
        return new Encoder(prefix);
    }

    /** Returns the number that follows the prefix in the first key; {@code Long.MAX_VALUE} if there are no rows. */
    public long first() {
        List<Row> first = scan(key(), 1);
        return first.isEmpty() ? Long.MAX_VALUE : new Decoder(first.get(0).key(), prefix.length).i64();
    }

    public byte @Nullable [] get(Encoder key) {
        return rows.get(key.toArray());
    }

    public void insert(Encoder key, byte[] value) {
        byte[] bytes = key.toArray();
        rows.insert(bytes, value);
        if (Arrays.compareUnsigned(bytes, floor) < 0) {
            floor = bytes;
        }
    }

    public void delete(Encoder key) {
        rows.delete(key.toArray());
    }

    public List<Row> scan(Encoder from, int max) {
        return scan(from.toArray(), end, max);
    }

    /** Returns the first rows whose number after the prefix is below the limit. */
    public List<Row> below(long limit, int max) {
        return scan(prefix, key().i64(Math.max(0, limit)).toArray(), max);
    }

    private List<Row> scan(byte[] from, byte[] to, int max) {
        if (Arrays.compareUnsigned(floor, to) >= 0) {
            return List.of();
        }
        if (Arrays.compareUnsigned(from, floor) > 0) {
            return rows.scan(from, to, max);
        }
        List<Row> found = rows.scan(floor, to, max);
        floor = found.isEmpty() ? to : found.get(0).key();
        return found;
    }

    public void reload() {
        floor = prefix;
    }
}
