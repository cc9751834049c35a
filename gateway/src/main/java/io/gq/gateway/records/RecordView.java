package io.gq.gateway.records;

import io.gq.core.record.Record;
import io.gq.core.record.RecordHeader;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A stored record. */
public record RecordView(
        int partition,
        long offset,
        long timestampMs,
        @Nullable Bytes key,
        @Nullable Bytes value,
        List<Header> headers) {

    private static final int PREVIEW_HEADERS = 100;
    /** What an empty header counts for. A record that is small enough for a worker therefore keeps all of its headers. */
    private static final int HEADER_LENGTH = 10;

    public record Header(String name, @Nullable Bytes value) {}

    public static RecordView of(int partition, Record record, int bytesMax) {
        List<Header> headers = new ArrayList<>();
        long length = 0;
        for (RecordHeader header : record.headers()) {
            Bytes value = Bytes.of(header.value(), bytesMax);
            length += header.key().length() + (value == null ? 0L : Math.min(value.size(), bytesMax)) + HEADER_LENGTH;
            if (length > Math.max(bytesMax, Bytes.COMPLETE_MIN)
                    || (bytesMax < Bytes.COMPLETE_MIN && headers.size() == PREVIEW_HEADERS)) {
                break;
            }
            headers.add(new Header(header.key(), value));
        }
        return new RecordView(
                partition,
                record.offset(),
                record.timestampMs(),
                Bytes.of(record.key(), bytesMax),
                Bytes.of(record.value(), bytesMax),
                headers);
    }

    /** The approximate size in a response. */
    public long length() {
        return headers.stream()
                        .mapToLong(
                                header -> (long) HEADER_LENGTH + header.name().length() + Bytes.length(header.value()))
                        .sum()
                + Bytes.length(key)
                + Bytes.length(value);
    }
}
