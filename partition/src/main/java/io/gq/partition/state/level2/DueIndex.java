package io.gq.partition.state.level2;

import io.gq.partition.state.delay.DelayedBatch;
import io.gq.partition.state.delay.DelayedBatches;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Batches by when they are due: there may be many millions, so they lie in leaves of packed numbers. A leaf is named by a batch that is not after
 * its first one, and is stored as a whole. Not thread-safe.
 */
final class DueIndex {

    private final NavigableMap<DelayedBatch, DueLeaf> leaves = new TreeMap<>();
    private final Set<DelayedBatch> changed = new HashSet<>();
    private long size;
    private long records;
    /** Of what is in it, in whatever leaves. */
    private long hash;

    long size() {
        return size;
    }

    long records() {
        return records;
    }

    long hash() {
        return hash;
    }

    @Nullable
    DelayedBatch first() {
        return leaves.isEmpty() ? null : leaves.firstEntry().getValue().get(0);
    }

    /** The batch as it stands, by when it is due and its offset. */
    @Nullable
    DelayedBatch find(DelayedBatch batch) {
        Map.Entry<DelayedBatch, DueLeaf> leaf = leaves.floorEntry(batch);
        int at = leaf == null ? -1 : leaf.getValue().find(batch);
        return leaf == null || at < 0 ? null : leaf.getValue().get(at);
    }

    /** Returns the first batches that do not precede the given one. */
    List<DelayedBatch> from(DelayedBatch first, int max) {
        List<DelayedBatch> found = new ArrayList<>();
        for (DueLeaf leaf : leaves.tailMap(Objects.requireNonNullElse(leaves.floorKey(first), first))
                .values()) {
            for (int i = 0; i < leaf.size(); i++) {
                if (found.size() == max) {
                    return found;
                }
                if (leaf.get(i).compareTo(first) >= 0) {
                    found.add(leaf.get(i));
                }
            }
        }
        return found;
    }

    /** As {@link DelayedBatches#byOffset}. Scans all batches. */
    List<DelayedBatch> byOffset(long offset, int max) {
        NavigableMap<Long, DelayedBatch> later = new TreeMap<>();
        DelayedBatch floor = null;
        for (DueLeaf leaf : leaves.values()) {
            for (int i = 0; i < leaf.size(); i++) {
                if (leaf.offset(i) <= offset) {
                    floor = floor == null || floor.offset() < leaf.offset(i) ? leaf.get(i) : floor;
                } else if (later.size() < max || leaf.offset(i) < later.lastKey()) {
                    later.put(leaf.offset(i), leaf.get(i));
                    if (later.size() > max) {
                        later.pollLastEntry();
                    }
                }
            }
        }
        return Stream.concat(Stream.ofNullable(floor), later.values().stream())
                .limit(max)
                .toList();
    }

    void add(DelayedBatch batch) {
        DelayedBatch name = leaves.floorKey(batch);
        if (name == null) {
            name = batch;
            Map.Entry<DelayedBatch, DueLeaf> first = leaves.pollFirstEntry();
            if (first != null) {
                changed.add(first.getKey());
            }
            leaves.put(name, first == null ? new DueLeaf() : first.getValue());
        }
        DueLeaf leaf = change(name);
        int at = leaf.find(batch);
        if (at >= 0) {
            return;
        }
        int place = -at - 1;
        if (leaf.size() == DueLeaf.BATCHES_MAX) {
            boolean last = place == leaf.size();
            DueLeaf upper = last ? new DueLeaf() : leaf.split(); // most come in their order: these leaves stay full
            DelayedBatch upperName = last ? batch : upper.get(0);
            leaves.put(upperName, upper);
            changed.add(upperName);
            if (last || batch.compareTo(upperName) >= 0) {
                leaf = upper;
                place = -leaf.find(batch) - 1;
            }
        }
        leaf.insert(place, batch);
        count(batch, 1);
    }

    boolean remove(DelayedBatch batch) {
        DelayedBatch name = leaves.floorKey(batch);
        if (name == null) {
            return false;
        }
        int at = leaves.get(name).find(batch);
        if (at < 0) {
            return false;
        }
        DueLeaf leaf = change(name);
        count(leaf.get(at), -1);
        leaf.remove(at);
        if (leaf.size() == 0) {
            leaves.remove(name);
        }
        return true;
    }

    private DueLeaf change(DelayedBatch name) {
        changed.add(name);
        return leaves.computeIfPresent(name, (n, leaf) -> leaf.own());
    }

    private void count(DelayedBatch batch, int sign) {
        size += sign;
        records += (long) sign * batch.records();
        long mixed = batch.dueMs() * 0x9E3779B97F4A7C15L + batch.offset();
        mixed = (mixed ^ (mixed >>> 32)) * 0xD6E8FEB86659FD93L + batch.records();
        hash += sign * (mixed ^ (mixed >>> 29));
    }

    /** Slow: looks at all. */
    List<DelayedBatch> matching(Predicate<DelayedBatch> condition) {
        List<DelayedBatch> matching = new ArrayList<>();
        for (DueLeaf leaf : leaves.values()) {
            for (int i = 0; i < leaf.size(); i++) {
                DelayedBatch batch = leaf.get(i);
                if (condition.test(batch)) {
                    matching.add(batch);
                }
            }
        }
        return matching;
    }

    /** Slow: looks at all. {@link Long#MAX_VALUE} if there is none. */
    long firstOffset() {
        long first = Long.MAX_VALUE;
        for (DueLeaf leaf : leaves.values()) {
            for (int i = 0; i < leaf.size(); i++) {
                first = Math.min(first, leaf.offset(i));
            }
        }
        return first;
    }

    /** The leaves as they are now, whatever happens to the index. */
    List<DueLeaf> frozen() {
        List<DueLeaf> frozen = new ArrayList<>(leaves.size());
        leaves.values().forEach(leaf -> frozen.add(leaf.share()));
        return frozen;
    }

    /** Names of leaves that changed since the last call, and of those that are gone. */
    Set<DelayedBatch> takeChanges() {
        Set<DelayedBatch> taken = Set.copyOf(changed);
        changed.clear();
        return taken;
    }

    void putBack(Set<DelayedBatch> changes) {
        changed.addAll(changes);
    }

    @Nullable
    DueLeaf leaf(DelayedBatch name) {
        return leaves.get(name);
    }

    /** A leaf as it was stored. */
    void load(DelayedBatch name, DueLeaf leaf) {
        leaves.put(name, leaf);
        for (int i = 0; i < leaf.size(); i++) {
            count(leaf.get(i), 1);
        }
    }

    /** Names of all leaves. */
    Set<DelayedBatch> names() {
        return Set.copyOf(leaves.keySet());
    }
}
