package io.gq.cli.restore;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gq.cli.store.extent.BackupExtentCursor;
import io.gq.cli.store.extent.BackupExtentWriter;
import io.gq.cli.store.extent.ObjectReader;
import io.gq.cli.store.format.BackupExtent;
import io.gq.cli.store.format.BackupLayout;
import io.gq.cli.store.format.Manifest;
import io.gq.cli.store.format.ManifestCodec;
import io.gq.cli.store.format.ObjectRef;
import io.gq.core.objects.ObjectStore;
import io.gq.core.record.Compression;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatchBuilder;
import io.gq.proto.v1.ClusterImageRecord;
import io.gq.proto.v1.TopicRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** Writes restore points of one partition. Point n is taken at second n, adds ten records, and retains the last fifty, partly in pages. */
final class SampleBackup {

    static final Manifest.Source SOURCE = new Manifest.Source("group", 1, 1, 0);

    private static final BackupExtentWriter.Limits LIMITS = new BackupExtentWriter.Limits(2, 2);

    private final ObjectStore store;
    private List<BackupExtent> records = List.of();
    private long sequence;
    private long objects;

    SampleBackup(ObjectStore store) {
        this.store = store;
    }

    /** Writes the data of the next point, but not its manifest. */
    Manifest begin() throws IOException {
        long first = 10 * sequence++;
        long start = Math.max(0, first - 40);
        BackupExtentWriter writer = new BackupExtentWriter(
                content -> put("page", content),
                LIMITS,
                ObjectReader.of(store).splitAt(records, start).stream()
                        .filter(extent -> extent.endOffset() > start)
                        .toList());
        writer.add(BackupExtent.ofRecords(put("records", batch(Compression.NONE, first, 10)), first, first + 10, 1, 0));
        records = writer.finish();
        ByteBuffer row =
                ByteBuffer.allocate(9).putInt(1).put((byte) 'Q').putInt(0).flip();
        ByteBuffer image = ClusterImageRecord.newBuilder()
                .addTopics(TopicRecord.newBuilder().setName("logs"))
                .build()
                .toByteString()
                .asReadOnlyByteBuffer();
        Manifest.Partition partition = new Manifest.Partition(
                0,
                records.get(0).firstOffset(),
                first + 10,
                0,
                SOURCE,
                records,
                List.of(BackupExtent.ofRows(put("rows", row), 0)));
        return new Manifest(
                sequence,
                sequence * 1000,
                "cluster",
                3,
                List.of(put("metadata", image)),
                List.of(),
                List.of(new Manifest.Topic("logs", new UUID(0, 1).toString(), List.of(partition))));
    }

    Manifest finish(Manifest manifest) throws IOException {
        store.put(BackupLayout.manifest(manifest.sequence()), ByteBuffer.wrap(ManifestCodec.encode(manifest)));
        return manifest;
    }

    /** Returns the last of the new points. */
    Manifest add(int points) throws IOException {
        for (int i = 1; i < points; i++) {
            finish(begin());
        }
        return finish(begin());
    }

    /** Returns the names of all objects that the point needs, except its manifest. */
    List<String> objects(Manifest manifest) throws IOException {
        List<String> names = new ArrayList<>();
        manifest.clusterObjects().forEach(object -> names.add(object.name()));
        BackupExtentCursor cursor = new BackupExtentCursor(ObjectReader.of(store), manifest.extents());
        for (BackupExtent extent = cursor.next(); extent != null; extent = cursor.next()) {
            names.add(extent.object().name());
            if (extent.holdsPage()) {
                cursor.enter(extent);
            }
        }
        return names;
    }

    ObjectRef put(String kind, ByteBuffer content) throws IOException {
        ObjectRef object = ObjectRef.of(BackupLayout.data(sequence, "a", objects++, kind), content);
        store.put(object.name(), content);
        return object;
    }

    static ByteBuffer batch(Compression compression, long firstOffset, int count) {
        RecordBatchBuilder builder = new RecordBatchBuilder(compression, 256);
        for (int i = 0; i < count; i++) {
            builder.append(1, null, UTF_8.encode("record " + (firstOffset + i)), List.of());
        }
        ByteBuffer batch = builder.build();
        RecordBatch.at(batch, 0).assign(firstOffset, 1);
        return batch;
    }

    /** Writes a point that lacks the topic. */
    void addWithout(long lastPoint) throws IOException {
        Manifest next = begin();
        records = List.of();
        Manifest.Topic topic = next.topics().get(0);
        finish(new Manifest(
                next.sequence(),
                next.timeMs(),
                next.clusterId(),
                next.featureLevel(),
                next.metadata(),
                next.offsets(),
                List.of(),
                List.of(new Manifest.Omitted(topic.name(), topic.id(), true, lastPoint))));
    }
}
