package io.gq.cli.backup;

import io.gq.cli.store.extent.BackupExtentCursor;
import io.gq.cli.store.extent.BackupExtentWriter;
import io.gq.cli.store.extent.ObjectReader;
import io.gq.cli.store.format.BackupExtent;
import io.gq.cli.store.format.BackupLayout;
import io.gq.cli.store.format.Manifest;
import io.gq.cli.store.format.ManifestCodec;
import io.gq.cli.store.format.ObjectRef;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatches;
import io.gq.objects.DirectoryStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/**
 * Rewrites the first restore point in a directory with an object for each batch, so that a few megabytes have as many objects as
 * terabytes would. {@code tests/backup/check-memory.sh} runs it.
 */
public final class BackupInflater {

    private final Path directory;
    private final ObjectReader reader;
    private long objects;

    private BackupInflater(Path directory) {
        this.directory = directory;
        this.reader = ObjectReader.of(new DirectoryStore(directory));
    }

    public static void main(String[] arguments) throws IOException {
        new BackupInflater(Path.of(arguments[0])).run();
    }

    private void run() throws IOException {
        Path file = directory.resolve(BackupLayout.manifest(1));
        Manifest manifest = ManifestCodec.decode(BackupLayout.manifest(1), Files.readAllBytes(file));
        List<Manifest.Topic> topics = new ArrayList<>();
        for (Manifest.Topic topic : manifest.topics()) {
            List<Manifest.Partition> partitions = new ArrayList<>();
            for (Manifest.Partition partition : topic.partitions()) {
                partitions.add(partition.withExtents(inflate(partition.records()), partition.rows()));
            }
            topics.add(new Manifest.Topic(topic.name(), topic.id(), partitions));
        }
        Files.write(
                file,
                ManifestCodec.encode(new Manifest(
                        1,
                        manifest.timeMs(),
                        manifest.clusterId(),
                        manifest.featureLevel(),
                        manifest.metadata(),
                        manifest.offsets(),
                        topics)));
    }

    private List<BackupExtent> inflate(List<BackupExtent> records) throws IOException {
        BackupExtentWriter writer =
                new BackupExtentWriter(content -> put("page", content), BackupExtentWriter.Limits.DEFAULT, List.of());
        BackupExtentCursor cursor = new BackupExtentCursor(reader, records);
        for (BackupExtent extent = cursor.nextData(); extent != null; extent = cursor.nextData()) {
            for (RecordBatch batch : RecordBatches.in(ByteBuffer.wrap(reader.read(extent.object())))) {
                writer.add(BackupExtent.ofRecords(
                        put("records", batch.bytes()),
                        batch.baseOffset(),
                        batch.nextOffset(),
                        batch.leaderEpoch(),
                        batch.crc()));
            }
        }
        return writer.finish();
    }

    /** Bypasses the store, whose syncs would take hours. */
    private ObjectRef put(String kind, ByteBuffer content) throws IOException {
        ObjectRef object = ObjectRef.of(BackupLayout.data(1, "0123456789abcdef", objects++, kind), content);
        try (FileChannel file = FileChannel.open(
                directory.resolve(object.name()), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            while (content.hasRemaining()) {
                file.write(content);
            }
        }
        return object;
    }
}
