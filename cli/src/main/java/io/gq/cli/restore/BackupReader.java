package io.gq.cli.restore;

import io.gq.cli.store.extent.Inventory;
import io.gq.cli.store.extent.ObjectReader;
import io.gq.cli.store.format.BackupExtent;
import io.gq.cli.store.format.BackupLayout;
import io.gq.cli.store.format.CorruptBackupException;
import io.gq.cli.store.format.GroupOffset;
import io.gq.cli.store.format.Manifest;
import io.gq.cli.store.format.ManifestCodec;
import io.gq.cli.store.format.ObjectRef;
import io.gq.client.load.BackupMetadata;
import io.gq.core.objects.ArchivedObjectException;
import io.gq.core.objects.ObjectStore;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** Reads the objects of a backup, and checks each against its manifest. Thread-safe. */
final class BackupReader implements ObjectReader {

    private final ObjectStore store;

    BackupReader(ObjectStore store) {
        this.store = store;
    }

    /** Returns the numbers of the restore points, oldest first. There is at least one. */
    List<Long> points() throws IOException {
        List<Long> points = new ArrayList<>();
        store.list(
                BackupLayout.POINTS,
                entry -> BackupLayout.sequenceOfManifest(entry.name()).ifPresent(points::add));
        if (points.isEmpty()) {
            throw new IOException("There is no restore point in " + store.locationOf("")
                    + ". Check the location, and whether the first backup has finished.");
        }
        Collections.sort(points);
        return points;
    }

    Manifest manifest(long point) throws IOException {
        String name = BackupLayout.manifest(point);
        return ManifestCodec.decode(
                name, ObjectReader.find(store, name).orElseThrow(() -> new CorruptBackupException(name, "is missing")));
    }

    /** Whether the manifest of a listed point has been deleted since. */
    boolean wasPruned(long point) throws IOException {
        try {
            return store.get(BackupLayout.manifest(point)).isEmpty();
        } catch (ArchivedObjectException e) {
            return false;
        }
    }

    /** Returns empty if the point's manifest is missing or corrupt. */
    Optional<Manifest> intactManifest(long point) throws IOException {
        try {
            return Optional.of(manifest(point));
        } catch (CorruptBackupException e) {
            return Optional.empty();
        }
    }

    /** Returns the index of the last of the points with an intact manifest that was taken at or before the time, or -1. */
    int lastIndexAt(List<Long> points, long timeMs) throws IOException {
        int low = 0;
        int high = points.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            int next = middle;
            Optional<Manifest> found = Optional.empty();
            while (found.isEmpty() && next < high) {
                found = intactManifest(points.get(next++));
            }
            if (found.isPresent() && found.get().timeMs() <= timeMs) {
                low = next;
            } else {
                high = middle;
            }
        }
        return low - 1;
    }

    @Override
    public byte[] read(ObjectRef object) throws IOException {
        return ObjectReader.of(store).read(object);
    }

    List<GroupOffset> offsets(ObjectRef object) throws IOException {
        return GroupOffset.decode(object.name(), read(object));
    }

    BackupMetadata metadata(Manifest manifest) throws IOException {
        ByteArrayOutputStream image = new ByteArrayOutputStream();
        for (ObjectRef object : manifest.metadata()) {
            image.writeBytes(read(object));
        }
        String name = BackupLayout.manifest(manifest.sequence());
        BackupMetadata metadata;
        try {
            metadata = BackupMetadata.decode(ByteBuffer.wrap(image.toByteArray()));
        } catch (IllegalArgumentException e) {
            throw new CorruptBackupException(name, "refers to invalid cluster metadata");
        }
        for (Manifest.Topic topic : manifest.topics()) {
            if (!metadata.topics().containsKey(topic.name())) {
                throw new CorruptBackupException(name, "refers to cluster metadata without topic " + topic.name());
            }
        }
        return metadata;
    }

    /** Checks that the objects exist, are readable and have the right sizes. Only pages are read. */
    void checkPresent(List<ObjectRef> objects, List<BackupExtent> extents) throws IOException {
        try (Inventory inventory = new Inventory(store)) {
            inventory.need(objects, extents);
            // Reading names the exact problem, and tolerates a listing that is not up to date.
            inventory.forEachMissing(suspect -> read(suspect.object()));
        }
    }
}
