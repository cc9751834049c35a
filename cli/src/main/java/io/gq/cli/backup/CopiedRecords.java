package io.gq.cli.backup;

import io.gq.cli.store.extent.ObjectReader;
import io.gq.cli.store.format.BackupExtent;
import io.gq.cli.store.format.BackupLayout;
import io.gq.cli.store.format.CorruptBackupException;
import io.gq.cli.store.format.Manifest;
import io.gq.cli.store.format.ManifestCodec;
import io.gq.core.objects.ObjectStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The records that the store holds for each Raft group. An attempt that fails or is killed leaves them to the next one, which
 * continues from there with a new restore point. Thread-safe.
 */
final class CopiedRecords {

    private static final long NO_BASE = 0;

    /** @param usableTo objects that end above this offset hold open transactions, or follow a lost object */
    record Copy(List<BackupExtent> extents, long usableTo) {

        static final Copy NONE = new Copy(List.of(), 0);

        long endOffset() {
            return Math.min(usableTo, BackupExtent.endOf(extents, 0));
        }
    }

    /** @param baseTimeMs identifies the restore point whose objects the copies may include */
    record Stored(long baseTimeMs, Map<String, Copy> groups) {}

    private final ObjectStore store;
    private final String name;
    private final long baseTimeMs;
    private final Map<String, Copy> groups = new HashMap<>();
    private final Set<String> fromAttempts = new HashSet<>();
    private long added;
    private long addedWhenSaved;

    private CopiedRecords(ObjectStore store, long sequence, long baseTimeMs) {
        this.store = store;
        this.name = BackupLayout.progress(sequence);
        this.baseTimeMs = baseTimeMs;
    }

    /** @param base the previous restore point, unless nothing of it may be reused */
    static CopiedRecords load(ObjectStore store, long sequence, Optional<Manifest> base) throws IOException {
        CopiedRecords copied =
                new CopiedRecords(store, sequence, base.map(Manifest::timeMs).orElse(NO_BASE));
        base.stream()
                .flatMap(Manifest::partitions)
                .forEach(partition -> copied.groups.put(
                        partition.source().group(),
                        new Copy(partition.records(), partition.source().stableOffset())));
        copied.readProgress()
                .filter(stored -> stored.baseTimeMs() == NO_BASE || stored.baseTimeMs() == copied.baseTimeMs)
                .ifPresent(stored -> stored.groups().forEach(copied::replace));
        return copied;
    }

    private Optional<Stored> readProgress() throws IOException {
        try {
            Optional<byte[]> bytes = ObjectReader.find(store, name);
            return bytes.isEmpty()
                    ? Optional.empty()
                    : Optional.of(ManifestCodec.decode(name, bytes.get(), Stored.class));
        } catch (CorruptBackupException e) {
            return Optional.empty(); // the records are copied again
        }
    }

    synchronized Stream<BackupExtent> extents() {
        return List.copyOf(groups.values()).stream().flatMap(copy -> copy.extents().stream());
    }

    /** Ends each copy before its first lost object. */
    synchronized void limitTo(StoredObjects stored) {
        groups.replaceAll(
                (group, copy) -> new Copy(copy.extents(), Math.min(copy.usableTo(), stored.firstGap(copy.extents()))));
    }

    synchronized Copy of(String group) {
        return groups.getOrDefault(group, Copy.NONE);
    }

    /** Whether an unfinished attempt has written the group's copy, as opposed to the previous restore point. */
    synchronized boolean isFromAttempt(String group) {
        return fromAttempts.contains(group);
    }

    /** Returns the usable extents that end above the offset. The last of them holds data. */
    List<BackupExtent> usable(String group, long startOffset) throws IOException {
        Copy copy = of(group);
        ObjectReader reader = ObjectReader.of(store);
        List<BackupExtent> usable = reader.splitAt(copy.extents(), copy.usableTo()).stream()
                .filter(extent -> extent.endOffset() <= copy.usableTo())
                .toList();
        return reader.openEnd(reader.splitAt(usable, startOffset).stream()
                .filter(extent -> extent.endOffset() > startOffset)
                .toList());
    }

    synchronized void replace(String group, Copy copy) {
        groups.put(group, copy);
        fromAttempts.add(group);
    }

    /** Replaces a copy with one that has another object. */
    synchronized void extend(String group, Copy copy) {
        if (BackupExtent.endOf(copy.extents(), 0) <= copy.usableTo()) {
            added++;
        }
        replace(group, copy);
    }

    /** Counts the usable objects added so far. */
    synchronized long added() {
        return added;
    }

    /** Stores the progress, if there is any. */
    void save() throws IOException {
        Stored progress;
        synchronized (this) {
            if (added == addedWhenSaved) {
                return;
            }
            addedWhenSaved = added;
            progress = new Stored(baseTimeMs, Map.copyOf(groups));
        }
        store.put(name, ByteBuffer.wrap(ManifestCodec.encode(progress)));
    }

    void delete() throws IOException {
        store.delete(name);
    }
}
