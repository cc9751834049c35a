package io.gq.cli.store.format;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Reads the manifests of earlier versions. A partition of version 1 has no pages and lists rows as plain objects. */
final class ManifestUpgrade extends JsonDeserializer<Manifest.Partition> {

    /** A manifest of version 1 or 2, which cannot omit topics. */
    record Complete(
            long sequence,
            long timeMs,
            String clusterId,
            int featureLevel,
            List<ObjectRef> metadata,
            List<ObjectRef> offsets,
            List<Manifest.Topic> topics) {

        Complete {
            metadata = List.copyOf(metadata);
            offsets = List.copyOf(offsets);
            topics = List.copyOf(topics);
        }

        Manifest toManifest() {
            return new Manifest(sequence, timeMs, clusterId, featureLevel, metadata, offsets, topics);
        }
    }

    private record Records(ObjectRef object, long firstOffset, long endOffset, int lastTerm, int lastCrc) {

        BackupExtent toExtent() {
            return BackupExtent.ofRecords(object, firstOffset, endOffset, lastTerm, lastCrc);
        }
    }

    private record Partition(
            int partition,
            long startOffset,
            long endOffset,
            long timestampMs,
            Manifest.Source source,
            List<Records> records,
            List<ObjectRef> rows) {}

    private ManifestUpgrade() {}

    static SimpleModule fromVersionOne() {
        return new SimpleModule().addDeserializer(Manifest.Partition.class, new ManifestUpgrade());
    }

    @Override
    public Manifest.Partition deserialize(JsonParser json, DeserializationContext context) throws IOException {
        Partition old = context.readValue(json, Partition.class);
        List<BackupExtent> rows = new ArrayList<>();
        for (ObjectRef object : old.rows()) {
            rows.add(BackupExtent.ofRows(object, BackupExtent.endOf(rows, 0)));
        }
        return new Manifest.Partition(
                old.partition(),
                old.startOffset(),
                old.endOffset(),
                old.timestampMs(),
                old.source(),
                old.records().stream().map(Records::toExtent).toList(),
                rows);
    }
}
