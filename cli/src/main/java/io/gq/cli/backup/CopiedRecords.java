package io.gq.cli.backup;

import io.gq.cli.backup.format.BackupLayout;
import io.gq.cli.backup.format.CorruptBackupException;
import io.gq.cli.backup.format.Manifest;
import io.gq.cli.backup.format.Manifest.Records;
import io.gq.cli.backup.format.ManifestCodec;
import io.gq.cli.store.ObjectStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The stable records that the store holds for each Raft group. An attempt that fails or is killed leaves them to the next one, which
 * continues from there with a new restore point. Thread-safe.
 */
final class CopiedRecords {

    record Stored(Map<String, List<Records>> groups) {}

    private final ObjectStore store;
    private final String name;
    private final Map<String, List<Records>> groups = new HashMap<>();
    private long added;
    private long addedWhenSaved;

    private CopiedRecords(ObjectStore store, long sequence) {
        this.store = store;
        this.name = BackupLayout.progress(sequence);
    }

    /** @param intact the objects that exist; a copy ends before the first one that does not */
    static CopiedRecords load(ObjectStore store, long sequence, Optional<Manifest> previous, StoredObjects intact)
            throws IOException {
        CopiedRecords copied = new CopiedRecords(store, sequence);
        Map<String, List<Records>> known = new HashMap<>();
        previous.stream()
                .flatMap(manifest -> manifest.topics().stream())
                .flatMap(topic -> topic.partitions().stream())
                .forEach(partition -> known.put(
                        partition.source().group(),
                        partition.records().stream()
                                .takeWhile(object ->
                                        object.endOffset() <= partition.source().stableOffset())
                                .toList()));
        known.putAll(copied.readProgress());
        known.forEach((group, objects) -> copied.groups.put(
                group,
                new ArrayList<>(objects.stream()
                        .takeWhile(object -> intact.has(object.object()))
                        .toList())));
        return copied;
    }

    private Map<String, List<Records>> readProgress() throws IOException {
        Optional<byte[]> bytes = store.get(name);
        try {
            return bytes.isEmpty()
                    ? Map.of()
                    : ManifestCodec.decode(name, bytes.get(), Stored.class).groups();
        } catch (CorruptBackupException e) {
            return Map.of(); // the records are copied again
        }
    }

    synchronized List<Records> of(String group) {
        return List.copyOf(groups.getOrDefault(group, List.of()));
    }

    synchronized void replace(String group, List<Records> objects) {
        groups.put(group, new ArrayList<>(objects));
    }

    synchronized void add(String group, Records object) {
        groups.computeIfAbsent(group, absent -> new ArrayList<>()).add(object);
        added++;
    }

    /** Counts the objects added so far. */
    synchronized long added() {
        return added;
    }

    /** Stores the progress, if there is any. */
    void save() throws IOException {
        Map<String, List<Records>> copy = new HashMap<>();
        synchronized (this) {
            if (added == addedWhenSaved) {
                return;
            }
            addedWhenSaved = added;
            groups.forEach((group, objects) -> copy.put(group, List.copyOf(objects)));
        }
        store.put(name, ByteBuffer.wrap(ManifestCodec.encode(new Stored(copy))));
    }

    void delete() throws IOException {
        store.delete(name);
    }
}
