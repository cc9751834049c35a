package io.gq.partition.machine;

import io.gq.core.record.Compression;
import io.gq.core.record.Record;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatchBuilder;
import io.gq.core.record.RecordBatches;
import io.gq.partition.log.Slice;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Records as text: {@code k=v} is a value, {@code k} a tombstone, and {@code =v} has no key. */
final class KeyedLog {

    private KeyedLog() {}

    static ByteBuffer batch(Compression compression, List<String> records) {
        RecordBatchBuilder builder = new RecordBatchBuilder(compression, 256);
        for (String record : records) {
            String key = key(record);
            builder.append(
                    1000,
                    key.isEmpty() ? null : DirectQueue.bytes(key),
                    record.equals(key) ? null : DirectQueue.bytes(record.substring(key.length() + 1)),
                    List.of());
        }
        return builder.build();
    }

    static String key(String record) {
        return record.split("=", 2)[0];
    }

    /** Reads from the offset to the high watermark, and fails if the batches leave a gap. */
    static NavigableMap<Long, String> read(PartitionView log, long from) {
        NavigableMap<Long, String> records = new TreeMap<>();
        for (long offset = from; offset < log.highWatermark(); ) {
            Slice slice = log.read(offset, 500);
            for (RecordBatch batch : RecordBatches.in(slice.batches())) {
                if (batch.baseOffset() > offset || batch.nextOffset() <= offset) {
                    throw new AssertionError("offset " + offset + " is not in the batch at " + batch.baseOffset());
                }
                batch.records().forEach(record -> records.put(record.offset(), text(record)));
                offset = batch.nextOffset();
            }
        }
        records.headMap(from).clear();
        return records;
    }

    /** The table that a consumer builds from the records. */
    static Map<String, String> table(Collection<String> records) {
        Map<String, String> table = new TreeMap<>();
        for (String record : records) {
            table.compute(key(record), (key, before) -> record.equals(key) ? null : record);
        }
        return table;
    }

    private static String text(Record record) {
        return text(record.key()) + (record.value() == null ? "" : "=" + text(record.value()));
    }

    private static String text(@Nullable ByteBuffer bytes) {
        return bytes == null
                ? ""
                : StandardCharsets.UTF_8.decode(bytes.duplicate()).toString();
    }
}
