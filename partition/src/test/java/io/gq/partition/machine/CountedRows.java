package io.gq.partition.machine;

import io.gq.partition.table.Row;
import io.gq.partition.table.Rows;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Counts the rows that are read from a table. A read that finds nothing counts as one. */
final class CountedRows implements Rows {

    private final Rows rows;
    private long read;

    private CountedRows(Rows rows) {
        this.rows = rows;
    }

    static CountedRows ofQueues(DirectGroup group) {
        CountedRows counted = new CountedRows(group.tables.rows());
        group.tables.queues().reload(counted);
        return counted;
    }

    long read() {
        return read;
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        read++;
        return rows.get(key);
    }

    @Override
    public List<Row> scan(byte[] from, byte[] to, int max) {
        List<Row> found = rows.scan(from, to, max);
        read += Math.max(1, found.size());
        return found;
    }

    @Override
    public void put(byte[] key, byte[] value) {
        rows.put(key, value);
    }

    @Override
    public void insert(byte[] key, byte[] value) {
        rows.insert(key, value);
    }

    @Override
    public void delete(byte[] key) {
        rows.delete(key);
    }

    @Override
    public void deleteRange(byte[] from, byte[] to) {
        rows.deleteRange(from, to);
    }
}
