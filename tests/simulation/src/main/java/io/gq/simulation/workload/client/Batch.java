package io.gq.simulation.workload.client;

import io.gq.core.record.Compression;
import io.gq.core.record.RecordBatchBuilder;
import io.gq.core.record.RecordHeader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The records of one record batch. */
public record Batch(List<NewRecord> records, Compression compression) {

    private static final int INITIAL_BYTES = 256;

    public Batch {
        records = List.copyOf(records);
    }

    public static Batch of(NewRecord record) {
        return of(List.of(record));
    }

    public static Batch of(List<NewRecord> records) {
        return new Batch(records, Compression.NONE);
    }

    /** Encodes it without a producer id. */
    public ByteBuffer encode(long timestampMs) {
        RecordBatchBuilder builder = new RecordBatchBuilder(compression, INITIAL_BYTES);
        for (NewRecord record : records) {
            List<RecordHeader> headers = new ArrayList<>();
            record.headers().forEach((name, value) -> headers.add(new RecordHeader(name, bytes(value))));
            builder.append(timestampMs, bytes(record.key()), bytes(record.value()), headers);
        }
        return builder.build();
    }

    private static @Nullable ByteBuffer bytes(@Nullable String text) {
        return text == null ? null : ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public String toString() {
        NewRecord first = records.get(0);
        String name = (first.key() == null ? "" : first.key() + "=") + first.value();
        return records.size() == 1 ? name : name + " and " + (records.size() - 1) + " more";
    }
}
