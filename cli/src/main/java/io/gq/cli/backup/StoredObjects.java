package io.gq.cli.backup;

import io.gq.cli.store.extent.Inventory;
import io.gq.cli.store.format.BackupExtent;
import io.gq.core.io.IoConsumer;
import io.gq.core.objects.ObjectStore;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;

/** Which of the extents that a new restore point may reuse are complete. Without this check, one lost object would ruin every later point. */
final class StoredObjects {

    /** The first lost object of each incomplete extent. */
    private final Map<BackupExtent, Inventory.Need> gaps = new ConcurrentHashMap<>();

    private StoredObjects() {}

    static StoredObjects check(ObjectStore store, Stream<BackupExtent> extents) throws IOException {
        StoredObjects stored = new StoredObjects();
        List<BackupExtent> roots = extents.distinct().toList();
        IoConsumer<Inventory.Need> lost = need -> stored.gaps.merge(
                roots.get(need.root()),
                need,
                BinaryOperator.minBy(Comparator.comparingLong(Inventory.Need::firstOffset)));
        try (Inventory inventory = new Inventory(store)) {
            inventory.need(roots, (page, problem) -> lost.accept(page));
            inventory.forEachMissingOrArchived(lost);
        }
        return stored;
    }

    Optional<String> anyLost() {
        return gaps.values().stream().map(need -> need.object().name()).min(Comparator.naturalOrder());
    }

    boolean has(BackupExtent extent) {
        return !gaps.containsKey(extent);
    }

    /** Returns the offset of the first lost object, or {@code Long.MAX_VALUE}. */
    long firstGap(List<BackupExtent> extents) {
        return extents.stream()
                .map(gaps::get)
                .filter(Objects::nonNull)
                .mapToLong(Inventory.Need::firstOffset)
                .reduce(Long.MAX_VALUE, Math::min);
    }
}
