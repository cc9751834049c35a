package io.gq.cli.backup;

import io.gq.cli.store.extent.ObjectReader;
import io.gq.cli.store.format.BackupLayout;
import io.gq.cli.store.format.CorruptBackupException;
import io.gq.cli.store.format.Manifest;
import io.gq.cli.store.format.ManifestCodec;
import io.gq.client.backup.RestorePoint;
import io.gq.core.objects.ObjectStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Finds the last copy of each topic that a new restore point omits, so that pruning keeps it and a restore can name it. */
final class Omissions {

    private Omissions() {}

    /** Goes by id, because an earlier topic with the same name holds other data. */
    static List<Manifest.Omitted> of(List<RestorePoint.Omitted> topics, ObjectStore store) throws IOException {
        Map<String, Long> lastPoints = topics.isEmpty() ? Map.of() : lastPoints(store);
        return topics.stream()
                .map(topic -> new Manifest.Omitted(
                        topic.name(),
                        topic.id().toString(),
                        topic.unavailable(),
                        lastPoints.getOrDefault(topic.id().toString(), 0L)))
                .toList();
    }

    private static Map<String, Long> lastPoints(ObjectStore store) throws IOException {
        Map<String, Long> lastPoints = new HashMap<>();
        List<Long> points = new ArrayList<>();
        store.list(
                BackupLayout.POINTS,
                entry -> BackupLayout.sequenceOfManifest(entry.name()).ifPresent(points::add));
        points.sort(Comparator.reverseOrder());
        newestIntact(store, points).ifPresent(manifest -> {
            manifest.topics().forEach(topic -> lastPoints.put(topic.id(), manifest.sequence()));
            manifest.omitted().forEach(topic -> lastPoints.put(topic.id(), topic.lastPoint()));
        });
        lastPoints.values().retainAll(Set.copyOf(points)); // pruning can drop a last copy on request
        return lastPoints;
    }

    private static Optional<Manifest> newestIntact(ObjectStore store, List<Long> newestFirst) throws IOException {
        for (long point : newestFirst) {
            String name = BackupLayout.manifest(point);
            try {
                Optional<byte[]> bytes = ObjectReader.find(store, name);
                if (bytes.isPresent()) {
                    return Optional.of(ManifestCodec.decode(name, bytes.get()));
                }
            } catch (CorruptBackupException e) {
                // A full backup may follow a corrupt or archived manifest.
            }
        }
        return Optional.empty();
    }
}
