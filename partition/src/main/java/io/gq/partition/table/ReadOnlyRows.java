package io.gq.partition.table;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Lookups in rows that do not change. */
record ReadOnlyRows(RowSource source) implements Rows {

    @Override
    public byte @Nullable [] get(byte[] key) {
        Row row = first(key, Keys.next(key));
        return row == null ? null : row.value();
    }

    @Override
    public List<Row> scan(byte[] from, byte[] to, int max) {
        byte[] limit = Keys.min(to, Keys.END);
        List<Row> found = new ArrayList<>();
        for (byte[] at = from; found.size() < max && Keys.below(at, limit); ) {
            Chunk chunk = source.read(at, limit, Math.min(max - found.size(), RowCache.PAGE_ROWS));
            found.addAll(chunk.rows());
            at = chunk.end();
        }
        return found.subList(0, Math.min(max, found.size()));
    }

    @Override
    public void put(byte[] key, byte[] value) {
        throw readOnly();
    }

    @Override
    public void insert(byte[] key, byte[] value) {
        throw readOnly();
    }

    @Override
    public void delete(byte[] key) {
        throw readOnly();
    }

    @Override
    public void deleteRange(byte[] from, byte[] to) {
        throw readOnly();
    }

    private static UnsupportedOperationException readOnly() {
        return new UnsupportedOperationException("The rows are frozen.");
    }
}
