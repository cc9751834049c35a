package io.gq.partition.table;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A copy-on-write view for trying out changes, which never reach the base. A range is copied from the base when it is first scanned, so
 * deleted rows are passed only once, and later changes to the base show only outside the ranges scanned so far. Not thread-safe.
 */
public final class DraftRows implements Rows {

    private final Rows base;
    private final TreeMap<byte[], byte[]> rows = new TreeMap<>(Keys.ORDER);
    /** Where the base is no longer consulted. */
    private final KeyRanges detached = new KeyRanges();

    public DraftRows(Rows base) {
        this.base = base;
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        byte[] value = rows.get(key);
        return value != null || detached.contains(key) ? value : base.get(key);
    }

    @Override
    public List<Row> scan(byte[] from, byte[] to, int max) {
        List<Row> found = new ArrayList<>();
        byte[] at = from;
        while (found.size() < max && Keys.below(at, to)) {
            byte[] end = detached.endOf(at);
            if (end == null) {
                end = copy(at, to, max - found.size());
            }
            Iterator<Map.Entry<byte[], byte[]>> range =
                    rows.subMap(at, Keys.min(end, to)).entrySet().iterator();
            while (found.size() < max && range.hasNext()) {
                Map.Entry<byte[], byte[]> row = range.next();
                found.add(new Row(row.getKey(), row.getValue()));
            }
            at = end;
        }
        return found;
    }

    /** Returns the end of the range that was copied. */
    private byte[] copy(byte[] from, byte[] to, int max) {
        List<Row> read = base.scan(from, to, max);
        for (Row row : read) {
            if (!detached.contains(row.key())) {
                rows.putIfAbsent(row.key(), row.value());
            }
        }
        byte[] end = read.size() < max ? to : Keys.next(read.get(max - 1).key());
        detached.add(from, end);
        return end;
    }

    @Override
    public void put(byte[] key, byte[] value) {
        rows.put(key, value);
    }

    @Override
    public void insert(byte[] key, byte[] value) {
        put(key, value);
    }

    @Override
    public void delete(byte[] key) {
        rows.remove(key);
        if (!detached.contains(key)) {
            detached.add(key, Keys.next(key));
        }
    }

    @Override
    public void deleteRange(byte[] from, byte[] to) {
        if (Keys.below(from, to)) {
            rows.subMap(from, to).clear();
            detached.add(from, to);
        }
    }
}
