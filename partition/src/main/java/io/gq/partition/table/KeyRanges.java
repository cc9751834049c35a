package io.gq.partition.table;

import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** A set of keys, held as half-open ranges. Ranges that touch are merged. Not thread-safe. */
final class KeyRanges {

    private final TreeMap<byte[], byte[]> ends = new TreeMap<>(Keys.ORDER);

    /** Returns the end of the range that contains the key, or null if none does. */
    byte @Nullable [] endOf(byte[] key) {
        Map.Entry<byte[], byte[]> range = ends.floorEntry(key);
        return range != null && Keys.below(key, range.getValue()) ? range.getValue() : null;
    }

    boolean contains(byte[] key) {
        return endOf(key) != null;
    }

    /** Returns the next key at which a range starts or ends. */
    byte[] boundaryAfter(byte[] key) {
        byte[] end = endOf(key);
        return end != null ? end : Objects.requireNonNullElse(ends.higherKey(key), Keys.END);
    }

    void add(byte[] from, byte[] to) {
        if (!Keys.below(from, to)) {
            return;
        }
        byte[] start = from;
        byte[] end = to;
        for (var range = ends.floorEntry(to);
                range != null && !Keys.below(range.getValue(), from);
                range = ends.floorEntry(to)) {
            end = Keys.max(end, range.getValue());
            if (!Keys.below(from, range.getKey())) {
                start = range.getKey();
                break;
            }
            ends.remove(range.getKey());
        }
        ends.put(start, end);
    }

    void forEach(BiConsumer<byte[], byte[]> action) {
        ends.forEach(action);
    }
}
