package io.gq.cli.restore;

import io.gq.cli.store.extent.Inventory;
import io.gq.cli.store.format.BackupLayout;
import io.gq.cli.store.format.CorruptBackupException;
import io.gq.cli.store.format.Manifest;
import io.gq.cli.support.Batcher;
import io.gq.cli.support.Parallel;
import io.gq.core.objects.ObjectStore;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.LongSummaryStatistics;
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
 *
 * <p>An older point is kept too while it holds the last copy of a topic that a kept point omits. Every point in between omits that topic,
 * so the oldest kept point names all such points.
 */
public final class BackupPruner {

    private static final int THREADS = 8;
    private static final int BATCH_OBJECTS = 1_000;

    /**
     * @param points the deleted restore points
     * @param notice says why more points are kept than requested, or which last copies were deleted
     */
    public record Result(List<Long> points, int kept, long objects, long bytes, Optional<String> notice) {}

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
        reader.checkPresent(newest.clusterObjects(), newest.extents());
        Optional<String> notice = Optional.empty();
        while (firstKept >= 0) {
            long oldest = points.get(firstKept);
            try (Inventory inventory = new Inventory(store)) {
                List<Long> older = points.subList(0, firstKept);
                List<Manifest.Omitted> lastCopies;
                Set<Long> held;
                try {
                    Manifest manifest = reader.manifest(oldest);
                    inventory.need(manifest.clusterObjects(), manifest.extents());
                    lastCopies = manifest.omitted().stream()
                            .filter(topic -> older.contains(topic.lastPoint()))
                            .toList();
                    held = options.dropLastCopies
                            ? Set.of()
                            : lastCopies.stream()
                                    .map(Manifest.Omitted::lastPoint)
                                    .collect(Collectors.toSet());
                    for (long point : held) {
                        Manifest copy = reader.manifest(point);
                        inventory.need(copy.clusterObjects(), copy.extents());
                    }
                } catch (CorruptBackupException e) {
                    // The needs of this point are unknown, so an earlier one is kept until this one expires too.
                    notice = Optional.of(
                            e.getMessage() + " Earlier restore points are kept until those that need it expire.");
                    firstKept = lastIndexWithout(e.object(), points, firstKept);
                    continue;
                }
                if (oldest != newest.sequence()) {
                    inventory.need(newest.clusterObjects(), newest.extents());
                }
                List<Long> expired =
                        older.stream().filter(point -> !held.contains(point)).toList();
                for (long point : expired) {
                    delete(BackupLayout.manifest(point));
                }
                LongSummaryStatistics deleted = deleteUnneeded(inventory, oldest);
                Optional<String> notices = Stream.concat(notice.stream(), notice(lastCopies, options).stream())
                        .reduce((first, second) -> first + " " + second);
                return new Result(
                        expired, points.size() - expired.size(), deleted.getCount(), deleted.getSum(), notices);
            }
        }
        return new Result(List.of(), points.size(), 0, 0, notice);
    }

    private static Optional<String> notice(List<Manifest.Omitted> lastCopies, PruneOptions options) {
        if (lastCopies.isEmpty()) {
            return Optional.empty();
        }
        String topics = OmittedTopics.text(lastCopies);
        return Optional.of(
                options.dropLastCopies
                        ? "Pruning removes the last copies of " + topics + "."
                        : "Pruning keeps the points with the last copies of " + topics
                                + ", unless you pass --drop-last-copies.");
    }

    /** A page that the point at the index needs is needed by every point since it was written. Returns -1 if no point is left. */
    private static int lastIndexWithout(String object, List<Long> points, int index) {
        long written = BackupLayout.sequenceOfData(object).orElse(Long.MAX_VALUE);
        int earlier = index - 1;
        while (earlier >= 0 && points.get(earlier) >= written) {
            earlier--;
        }
        return earlier;
    }

    /** Returns the sizes of the deleted objects. */
    private LongSummaryStatistics deleteUnneeded(Inventory inventory, long oldestKept) throws IOException {
        LongSummaryStatistics sizes = new LongSummaryStatistics();
        Batcher<String> deletions =
                new Batcher<>(BATCH_OBJECTS, names -> Parallel.forEach(names, THREADS, this::delete));
        inventory.forEachUnneeded(object -> {
            if (BackupLayout.sequenceOfData(object.name()).orElse(Long.MAX_VALUE) <= oldestKept) {
                sizes.accept(object.bytes());
                deletions.accept(object.name());
            }
        });
        deletions.flush();
        return sizes;
    }

    private void delete(String name) throws IOException {
        if (!dryRun) {
            store.delete(name);
        }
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
