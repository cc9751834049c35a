package io.gq.partition.table;

import io.gq.core.GroupId;
import io.gq.core.UnsupportedVersionException;
import io.gq.core.store.RangeReader;
import io.gq.core.store.StateStore;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * One of the two areas of the state store that can hold a partition's rows. A snapshot is staged in the area that is not current.
 *
 * <pre>
 *   r                 version u8 = 1, current area u8        absent: area 0
 *   r  area u8  key   value
 * </pre>
 */
record StoredRows(GroupId group, int area) {

    static final byte LETTER = 'r';

    private static final byte VERSION = 1;
    private static final int PREFIX_BYTES = 2;
    private static final int CHUNK_BYTES = 64 << 10;

    static StoredRows current(GroupId group, StateStore store) {
        byte[] row = store.get(group, new byte[] {LETTER});
        if (row == null) {
            return new StoredRows(group, 0);
        }
        if (row[0] != VERSION) {
            throw new UnsupportedVersionException("row table of version " + row[0] + " (expected: " + VERSION + ")");
        }
        if (row[1] != 0 && row[1] != 1) {
            throw new IllegalArgumentException("area of the row table: " + row[1] + " (expected: 0 or 1)");
        }
        return new StoredRows(group, row[1]);
    }

    StoredRows other() {
        return new StoredRows(group, 1 - area);
    }

    /** Makes this area the current one and empties the other. */
    void select(StateStore.Batch batch) {
        batch.put(new byte[] {LETTER}, new byte[] {VERSION, (byte) area});
        other().clear(batch);
    }

    void clear(StateStore.Batch batch) {
        batch.deleteRange(key(Keys.START), key(Keys.END));
    }

    /** Returns the state store's key for a row's key. */
    byte[] key(byte[] key) {
        byte[] stored = new byte[PREFIX_BYTES + key.length];
        stored[0] = LETTER;
        stored[1] = (byte) area;
        System.arraycopy(key, 0, stored, PREFIX_BYTES, key.length);
        return stored;
    }

    RowSource in(RangeReader store) {
        return (from, to, max) -> {
            List<Row> rows = new ArrayList<>();
            long[] bytes = {0};
            BooleanSupplier full = () -> rows.size() >= max || bytes[0] >= CHUNK_BYTES;
            store.scan(group, key(from), key(to), (key, value) -> {
                rows.add(new Row(Arrays.copyOfRange(key, PREFIX_BYTES, key.length), value));
                bytes[0] += key.length + value.length;
                return !full.getAsBoolean();
            });
            return new Chunk(
                    rows,
                    full.getAsBoolean() ? Keys.next(rows.get(rows.size() - 1).key()) : to);
        };
    }
}
