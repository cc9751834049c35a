package io.gq.partition.table;

import io.gq.core.store.StateStore;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Changes on top of other rows: first the deleted ranges, then the changes of single keys. Not thread-safe while it is modified. */
final class Overlay {

    /** A tree entry, a change and two array headers. */
    private static final int ENTRY_BYTES = 104;

    private static final Change DELETED = new Change(null, false);

    private final TreeMap<byte[], Change> changes = new TreeMap<>(Keys.ORDER);
    private final KeyRanges deleted = new KeyRanges();
    private long bytes;

    /**
     * @param value null if the row is deleted
     * @param inserted no row lies underneath, so deleting this one needs no tombstone
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Change(byte @Nullable [] value, boolean inserted) {}

    /** Returns the estimated heap size; 0 only if there are no changes. */
    long bytes() {
        return bytes;
    }

    /** Returns null if the rows underneath decide. */
    @Nullable
    Change find(byte[] key) {
        Change change = changes.get(key);
        return change == null && deleted.contains(key) ? DELETED : change;
    }

    /** @param absent whether the key is known to have no row */
    void put(byte[] key, byte[] value, boolean absent) {
        changes.compute(
                key, (same, old) -> replace(key, old, new Change(value, old == null ? absent : old.inserted())));
    }

    void delete(byte[] key) {
        changes.compute(key, (same, old) -> replace(key, old, old != null && old.inserted() ? null : DELETED));
    }

    void deleteRange(byte[] from, byte[] to) {
        Map<byte[], Change> covered = changes.subMap(from, to);
        covered.forEach((key, old) -> bytes -= size(key, old));
        covered.clear();
        deleted.add(from, to);
        bytes += ENTRY_BYTES + from.length + to.length;
    }

    private @Nullable Change replace(byte[] key, @Nullable Change old, @Nullable Change change) {
        bytes += size(key, change) - size(key, old);
        return change;
    }

    private static int size(byte[] key, @Nullable Change change) {
        if (change == null) {
            return 0;
        }
        byte[] value = change.value();
        return ENTRY_BYTES + key.length + (value == null ? 0 : value.length);
    }

    Overlay copy() {
        Overlay copy = new Overlay();
        copy.changes.putAll(changes);
        deleted.forEach(copy.deleted::add);
        copy.bytes = bytes;
        return copy;
    }

    /** Adds later changes. Their rows no longer count as inserted: a failed commit may have stored them. */
    void addAll(Overlay later) {
        later.deleted.forEach(this::deleteRange);
        later.changes.forEach((key, change) -> {
            Change merged = new Change(change.value(), false);
            bytes += size(key, merged) - size(key, changes.put(key, merged));
        });
    }

    void writeTo(StateStore.Batch batch, StoredRows target) {
        deleted.forEach((from, to) -> batch.deleteRange(target.key(from), target.key(to)));
        changes.forEach((key, change) -> {
            byte[] value = change.value();
            if (value == null) {
                batch.delete(target.key(key));
            } else {
                batch.put(target.key(key), value);
            }
        });
    }

    /** Returns the base with these changes applied. */
    RowSource over(RowSource base) {
        return bytes == 0 ? base : (from, to, max) -> read(base, from, to, max);
    }

    private Chunk read(RowSource base, byte[] from, byte[] to, int max) {
        byte[] end = Keys.min(deleted.boundaryAfter(from), to);
        int count = 0;
        for (byte[] key : changes.subMap(from, end).keySet()) {
            if (count++ == max) {
                end = key;
                break;
            }
        }
        Chunk under = deleted.contains(from) ? new Chunk(List.of(), end) : base.read(from, end, max);
        return count == 0 ? under : new Chunk(merge(under.rows(), changes.subMap(from, under.end())), under.end());
    }

    private static List<Row> merge(List<Row> under, Map<byte[], Change> above) {
        List<Row> merged = new ArrayList<>();
        int next = 0;
        for (Map.Entry<byte[], Change> change : above.entrySet()) {
            byte[] key = change.getKey();
            while (next < under.size() && Keys.below(under.get(next).key(), key)) {
                merged.add(under.get(next++));
            }
            if (next < under.size() && Arrays.equals(under.get(next).key(), key)) {
                next++;
            }
            byte[] value = change.getValue().value();
            if (value != null) {
                merged.add(new Row(key, value));
            }
        }
        merged.addAll(under.subList(next, under.size()));
        return merged;
    }
}
