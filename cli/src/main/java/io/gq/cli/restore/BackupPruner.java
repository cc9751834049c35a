package io.gq.cli.restore;

import io.gq.cli.backup.extent.Inventory;
import io.gq.cli.backup.format.BackupLayout;
import io.gq.cli.backup.format.CorruptBackupException;
import io.gq.cli.backup.format.Manifest;
import io.gq.cli.store.ObjectStore;
import io.gq.cli.support.Batcher;
import io.gq.cli.support.Parallel;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.LongSummaryStatistics;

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
    private static final int BATCH_OBJECTS = 1_000;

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
        reader.checkPresent(newest.clusterObjects(), newest.extents());
        try (Inventory inventory = new Inventory(store)) {
            // A corrupt manifest or page does not say what it needs, so an earlier point is kept until this one expires
            // too.
            while (!declareNeeds(points.get(firstKept), inventory)) {
                if (firstKept-- == 0) {
                    return new Result(List.of(), points.size(), 0, 0);
                }
            }
            if (firstKept < points.size() - 1) {
                inventory.need(newest.clusterObjects(), newest.extents());
            }
            List<Long> expired = List.copyOf(points.subList(0, firstKept));
            for (long point : expired) {
                delete(BackupLayout.manifest(point));
            }
            LongSummaryStatistics deleted = deleteUnneeded(inventory, points.get(firstKept));
            return new Result(expired, points.size() - firstKept, deleted.getCount(), deleted.getSum());
        }
    }

    /** Returns false if they are not all known. */
    private boolean declareNeeds(long point, Inventory inventory) throws IOException {
        try {
            Manifest manifest = reader.manifest(point);
            inventory.need(manifest.clusterObjects(), manifest.extents());
            return true;
        } catch (CorruptBackupException e) {
            return false;
        }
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
