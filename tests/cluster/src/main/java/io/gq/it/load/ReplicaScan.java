package io.gq.it.load;

import io.gq.core.TopicPartition;
import io.gq.core.record.Record;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatches;
import io.gq.it.cluster.RawClient;
import io.gq.proto.v1.FetchedPartition;
import io.gq.proto.v1.ReadLevel;
import io.gq.testing.history.CompactionHistory.Row;
import io.gq.testing.history.CompactionHistory.Scan;
import io.grpc.StatusRuntimeException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Reads one replica of a compacted partition from its first record. */
public final class ReplicaScan {

    private ReplicaScan() {}

    /**
     * Empty if the replica does not serve, or was compacted meanwhile. A slow read may miss a tombstone without any fault of the broker,
     * so a scan counts only if a second read confirms it.
     */
    public static Optional<Scan> of(RawClient broker, String source, TopicPartition partition) {
        return read(broker, source, partition)
                .filter(first -> read(broker, source, partition)
                        .filter(second -> second.rows().stream()
                                .filter(row -> row.offset() < first.endOffset())
                                .toList()
                                .equals(first.rows()))
                        .isPresent());
    }

    private static Optional<Scan> read(RawClient broker, String source, TopicPartition partition) {
        List<Row> rows = new ArrayList<>();
        long offset = 0;
        while (true) {
            FetchedPartition fetched;
            try {
                fetched =
                        broker.fetch(partition.topic(), partition.partition(), offset, ReadLevel.READ_LEVEL_COMMITTED);
            } catch (StatusRuntimeException e) {
                return Optional.empty();
            }
            if (fetched.hasError() || fetched.getHighWatermark() < offset) {
                return Optional.empty();
            }
            for (RecordBatch batch : RecordBatches.in(fetched.getBatches().asReadOnlyByteBuffer())) {
                batch.validate(Integer.MAX_VALUE);
                for (Record record : batch.records()) {
                    if (record.offset() >= offset) {
                        rows.add(row(record));
                    }
                }
            }
            if (fetched.getNextOffset() >= fetched.getHighWatermark()) {
                return Optional.of(new Scan(source, partition, fetched.getHighWatermark(), rows));
            }
            if (fetched.getNextOffset() <= offset) {
                return Optional.empty();
            }
            offset = fetched.getNextOffset();
        }
    }

    private static Row row(Record record) {
        ByteBuffer value = record.value();
        return new Row(record.offset(), text(Objects.requireNonNull(record.key())), value == null ? null : text(value));
    }

    private static String text(ByteBuffer bytes) {
        return StandardCharsets.UTF_8.decode(bytes.duplicate()).toString();
    }
}
