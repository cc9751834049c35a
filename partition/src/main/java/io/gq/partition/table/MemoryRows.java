package io.gq.partition.table;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Rows that live on the heap and are never stored. */
public final class MemoryRows implements Rows {

    private final Object lock;
    private final TreeMap<byte[], byte[]> rows = new TreeMap<>(Keys.ORDER);

    /** @param lock every method synchronizes on it */
    public MemoryRows(Object lock) {
        this.lock = lock;
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        synchronized (lock) {
            return rows.get(key);
        }
    }

    @Override
    public List<Row> scan(byte[] from, byte[] to, int max) {
        List<Row> found = new ArrayList<>();
        synchronized (lock) {
            Iterator<Map.Entry<byte[], byte[]>> range =
                    rows.subMap(from, Keys.max(from, to)).entrySet().iterator();
            while (found.size() < max && range.hasNext()) {
                Map.Entry<byte[], byte[]> row = range.next();
                found.add(new Row(row.getKey(), row.getValue()));
            }
        }
        return found;
    }

    @Override
    public void put(byte[] key, byte[] value) {
        synchronized (lock) {
            rows.put(key, value);
        }
    }

    @Override
    public void insert(byte[] key, byte[] value) {
        put(key, value);
    }

    @Override
    public void delete(byte[] key) {
        synchronized (lock) {
            rows.remove(key);
        }
    }

    @Override
    public void deleteRange(byte[] from, byte[] to) {
        synchronized (lock) {
            rows.subMap(from, Keys.max(from, to)).clear();
        }
    }
}
