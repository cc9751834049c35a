package io.gq.cli.restore;

import io.gq.cli.backup.format.BackupLayout;
import io.gq.cli.backup.format.Manifest;
import io.gq.cli.backup.format.ObjectRef;
import io.gq.cli.store.ObjectStore;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Deletes old restore points, and then the data that only they needed. Manifests go first, so a kill leaves no incomplete point, and the
 * next run deletes the rest.
 *
 * <p>A point refers only to its own objects and to those of its predecessor. An older object that the oldest kept point does not need is
 * therefore not needed by a later one either, including one that is still being written. That is why pruning needs no lock, and reads
 * only a few manifests.
 */
public final class BackupPruner {

    private static final int THREADS = 8;

    /** @param points the deleted restore points */
    public record Result(List<Long> points, int kept, long objects, long bytes) {}

    private final ObjectStore store;
    private final BackupReader reader;
    private final boolean dryRun;

    public BackupPruner(ObjectStore store, boolean dryRun) {
        this.store = store;
        this.reader = new BackupReader(store);
        this.dryRun = dryRun;
    }

    /** Deletes nothing if the newest point lacks an object, because an older point may then be the last usable one. */
    public Result prune(PruneOptions options, Instant now) throws IOException {
        List<Long> points = reader.points();
        int firstKept = firstKept(points, options, now);
        Manifest newest = reader.manifest(points.get(points.size() - 1));
        reader.checkPresent(newest.objects());
        // A corrupt manifest does not say what it needs, so an earlier point is kept until this one expires too.
        Optional<Manifest> intact = reader.intactManifest(points.get(firstKept));
        while (intact.isEmpty() && firstKept > 0) {
            intact = reader.intactManifest(points.get(--firstKept));
        }
        if (intact.isEmpty()) {
            return new Result(List.of(), points.size(), 0, 0);
        }
        Manifest oldest = intact.get();
        Set<String> needed = Stream.concat(oldest.objects(), newest.objects())
                .map(ObjectRef::name)
                .collect(Collectors.toSet());
        List<ObjectStore.Entry> unneeded = new ArrayList<>();
        store.list(BackupLayout.DATA, entry -> {
            if (BackupLayout.sequenceOfData(entry.name()).orElse(Long.MAX_VALUE) <= oldest.sequence()
                    && !needed.contains(entry.name())) {
                unneeded.add(entry);
            }
        });
        List<Long> expired = List.copyOf(points.subList(0, firstKept));
        if (!dryRun) {
            for (long point : expired) {
                store.delete(BackupLayout.manifest(point));
            }
            Parallel.forEach(unneeded, THREADS, entry -> store.delete(entry.name()));
        }
        return new Result(
                expired,
                points.size() - firstKept,
                unneeded.size(),
                unneeded.stream().mapToLong(ObjectStore.Entry::bytes).sum());
    }

    private int firstKept(List<Long> points, PruneOptions options, Instant now) throws IOException {
        if (!options.given()) {
            return 0;
        }
        int first = points.size() - (options.keep == null ? 1 : options.keep);
        if (options.keepFor != null) {
            first = Math.min(
                    first, reader.lastIndexAt(points, now.minus(options.keepFor).toEpochMilli()));
        }
        return Math.max(0, first);
    }
}
