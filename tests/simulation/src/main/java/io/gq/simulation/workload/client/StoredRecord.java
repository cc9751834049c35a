package io.gq.simulation.workload.client;

import static io.gq.simulation.workload.client.Checks.require;

import com.google.protobuf.ByteString;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.Record;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatches;
import io.gq.core.record.RecordHeader;
import io.gq.proto.v1.LeasedRecords;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A record that a broker has returned.
 *
 * @param nullableValue null for a tombstone
 */
public record StoredRecord(
        long offset,
        long timestampMs,
        @Nullable String key,
        @Nullable String nullableValue,
        SortedMap<String, String> headers) {

    /** Checks the CRCs of the batches, and decodes their records within {@code [fromOffset, toOffset)}. */
    public static List<StoredRecord> in(ByteString batches, long fromOffset, long toOffset) {
        List<StoredRecord> records = new ArrayList<>();
        for (RecordBatch batch : RecordBatches.in(ByteBuffer.wrap(batches.toByteArray()))) {
            require(
                    batch.crc() == batch.computeCrc(),
                    "A broker returned a corrupt batch at offset %s.",
                    batch.baseOffset());
            if (batch.control()) {
                continue;
            }
            for (Record record : batch.records()) {
                if (record.offset() >= fromOffset && record.offset() < toOffset) {
                    records.add(of(record));
                }
            }
        }
        return records;
    }

    /** The records of one range of a lease response. */
    public static List<StoredRecord> leased(List<LeasedRecords> response, LeasedRecords range) {
        LeasedRecords holder = range.getBatchesOf() > 0 ? response.get(range.getBatchesOf() - 1) : range;
        return in(holder.getBatches(), range.getFromOffset(), range.getToOffset());
    }

    private static StoredRecord of(Record record) {
        SortedMap<String, String> headers = new TreeMap<>();
        for (RecordHeader header : record.headers()) {
            if (!header.key().equals(NewRecord.PADDING)) {
                headers.put(header.key(), BrokerHeaders.text(header.value()));
            }
        }
        return new StoredRecord(
                record.offset(), record.timestampMs(), text(record.key()), text(record.value()), headers);
    }

    private static @Nullable String text(@Nullable ByteBuffer bytes) {
        return bytes == null ? null : BrokerHeaders.text(bytes);
    }

    public String value() {
        return Objects.requireNonNull(nullableValue, () -> this + " has no value.");
    }

    public String header(String name) {
        return Objects.requireNonNull(headers.get(name), () -> this + " lacks the header " + name + ".");
    }
}
