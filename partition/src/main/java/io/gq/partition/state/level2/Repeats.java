package io.gq.partition.state.level2;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * Offsets of records that repeat others with their ids, as ranges. They came in one batch with new ones, so they lie in the log, but no queue gives them
 * out, whatever became of the others since.
 */
final class Repeats {

    /** Whoever sends a file again repeats many that follow each other. Of more ranges the oldest are forgotten. */
    private static final int RANGES_MAX = 100_000;

    private final NavigableMap<Long, Long> ranges = new TreeMap<>();
    private final Set<Long> changed = new HashSet<>();

    /** The first offset of each range, and the one after its last. */
    NavigableMap<Long, Long> ranges() {
        return Collections.unmodifiableNavigableMap(ranges);
    }

    /** @param offset above all before it */
    void add(long offset) {
        Map.Entry<Long, Long> last = ranges.lastEntry();
        boolean goesOn = last != null && last.getValue() == offset;
        put(goesOn ? last.getKey() : offset, offset + 1);
        if (ranges.size() > RANGES_MAX) {
            remove(ranges.firstKey());
        }
    }

    void put(long from, long to) {
        ranges.put(from, to);
        changed.add(from);
    }

    private void remove(long from) {
        ranges.remove(from);
        changed.add(from);
    }

    boolean has(long offset) {
        Map.Entry<Long, Long> range = ranges.floorEntry(offset);
        return range != null && offset < range.getValue();
    }

    void trimmed(long logStart) {
        while (!ranges.isEmpty() && ranges.firstEntry().getValue() <= logStart) {
            remove(ranges.firstKey());
        }
    }

    void clear() {
        List<Long> all = new ArrayList<>(ranges.keySet());
        all.forEach(this::remove);
    }

    /** The first offsets of ranges that changed since the last call. */
    Set<Long> takeChanges() {
        Set<Long> taken = Set.copyOf(changed);
        changed.clear();
        return taken;
    }

    void putBack(Set<Long> changes) {
        changed.addAll(changes);
    }
}
