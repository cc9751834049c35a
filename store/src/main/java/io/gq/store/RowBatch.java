package io.gq.store;

import io.gq.core.GroupId;
import io.gq.core.store.StateStore;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/** A batch on the heap: one that is never written has nothing to release. */
final class RowBatch implements StateStore.Batch {

    private final GroupId group;
    private final List<Change> changes = new ArrayList<>();

    private interface Change {
        void addTo(WriteBatch batch) throws RocksDBException;
    }

    RowBatch(GroupId group) {
        this.group = group;
    }

    static RowBatch of(StateStore.Batch batch) {
        if (batch instanceof RowBatch own) {
            return own;
        }
        throw new IllegalArgumentException("batch: " + batch.getClass().getName() + " (expected: one of this store)");
    }

    GroupId group() {
        return group;
    }

    @Override
    public RowBatch put(byte[] key, byte[] value) {
        byte[] stored = GroupKeys.stored(group, key);
        byte[] copy = value.clone();
        changes.add(batch -> batch.put(stored, copy));
        return this;
    }

    @Override
    public RowBatch delete(byte[] key) {
        byte[] stored = GroupKeys.stored(group, key);
        changes.add(batch -> batch.delete(stored));
        return this;
    }

    @Override
    public RowBatch deleteRange(byte[] from, byte[] to) {
        if (Arrays.compareUnsigned(from, to) < 0) {
            byte[] start = GroupKeys.stored(group, from);
            byte[] end = GroupKeys.stored(group, to);
            changes.add(batch -> batch.deleteRange(start, end));
        }
        return this;
    }

    void addTo(WriteBatch batch) throws RocksDBException {
        for (Change change : changes) {
            change.addTo(batch);
        }
    }
}
