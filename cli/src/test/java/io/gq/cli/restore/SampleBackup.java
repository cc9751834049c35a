package io.gq.cli.restore;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gq.cli.backup.format.BackupLayout;
import io.gq.cli.backup.format.Manifest;
import io.gq.cli.backup.format.ManifestCodec;
import io.gq.cli.backup.format.ObjectRef;
import io.gq.cli.store.ObjectStore;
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

/** Writes restore points of one partition. Point n is taken at second n, adds ten records, and retains the last thirty. */
final class SampleBackup {

    static final Manifest.Source SOURCE = new Manifest.Source("group", 1, 1, 0);

    private final ObjectStore store;
    private final List<Manifest.Records> records = new ArrayList<>();
    private long sequence;
    private long objects;

    SampleBackup(ObjectStore store) {
        this.store = store;
    }

    /** Writes the data of the next point, but not its manifest. */
    Manifest begin() throws IOException {
        long first = 10 * sequence++;
        records.add(new Manifest.Records(put("records", batch(Compression.NONE, first, 10)), first, first + 10, 1, 0));
        records.removeIf(object -> object.endOffset() <= first - 20);
        ByteBuffer row =
                ByteBuffer.allocate(9).putInt(1).put((byte) 'Q').putInt(0).flip();
        ByteBuffer image = ClusterImageRecord.newBuilder()
                .addTopics(TopicRecord.newBuilder().setName("logs"))
                .build()
                .toByteString()
                .asReadOnlyByteBuffer();
        Manifest.Partition partition = new Manifest.Partition(
                0, records.get(0).firstOffset(), first + 10, 0, SOURCE, records, List.of(put("rows", row)));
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
}
