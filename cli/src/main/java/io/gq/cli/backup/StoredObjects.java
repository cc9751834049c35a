package io.gq.cli.backup;

import io.gq.cli.backup.extent.Inventory;
import io.gq.cli.backup.format.Extent;
import io.gq.cli.store.ObjectStore;
import io.gq.cli.support.IoConsumer;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** Which of the extents that a new restore point may reuse are complete. Without this check, one lost object would ruin every later point. */
final class StoredObjects {

    /** The first offset of each incomplete extent whose object is lost. */
    private final Map<Extent, Long> gaps = new ConcurrentHashMap<>();

    private StoredObjects() {}

    static StoredObjects check(ObjectStore store, Stream<Extent> extents) throws IOException {
        StoredObjects stored = new StoredObjects();
        List<Extent> roots = extents.distinct().toList();
        IoConsumer<Inventory.Need> lost =
                need -> stored.gaps.merge(roots.get(need.root()), need.firstOffset(), Math::min);
        try (Inventory inventory = new Inventory(store)) {
            inventory.need(roots, (page, problem) -> lost.accept(page));
            inventory.forEachMissing(lost);
        }
        return stored;
    }

    boolean has(Extent extent) {
        return !gaps.containsKey(extent);
    }

    /** Returns the offset of the first lost object, or {@code Long.MAX_VALUE}. */
    long firstGap(List<Extent> extents) {
        return extents.stream()
                .mapToLong(extent -> gaps.getOrDefault(extent, Long.MAX_VALUE))
                .reduce(Long.MAX_VALUE, Math::min);
    }
}
