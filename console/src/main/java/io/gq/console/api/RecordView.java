package io.gq.console.api;

import io.gq.core.record.Record;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A stored record. */
record RecordView(
        int partition,
        long offset,
        long timestampMs,
        @Nullable Bytes key,
        @Nullable Bytes value,
        List<Header> headers) {

    private static final int PREVIEW_HEADERS = 100;

    record Header(String name, @Nullable Bytes value) {}

    static RecordView of(int partition, Record record, int bytesMax) {
        List<Header> headers = record.headers().stream()
                .limit(bytesMax == Bytes.COMPLETE ? Long.MAX_VALUE : PREVIEW_HEADERS)
                .map(header -> new Header(header.key(), Bytes.of(header.value(), bytesMax)))
                .toList();
        return new RecordView(
                partition,
                record.offset(),
                record.timestampMs(),
                Bytes.of(record.key(), bytesMax),
                Bytes.of(record.value(), bytesMax),
                headers);
    }

    /** The approximate size in a response. */
    long length() {
        return headers.stream()
                        .mapToLong(header -> (long) header.name().length() + Bytes.length(header.value()))
                        .sum()
                + Bytes.length(key)
                + Bytes.length(value);
    }
}
