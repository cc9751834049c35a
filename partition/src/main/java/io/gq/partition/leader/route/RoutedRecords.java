package io.gq.partition.leader.route;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gq.core.TopicPartition;
import io.gq.core.record.BatchLimit;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.Compression;
import io.gq.core.record.Record;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatchBuilder;
import io.gq.core.record.RecordHeader;
import io.gq.core.record.RecordHeaders;
import io.gq.core.record.RecordLimits;
import io.gq.partition.state.route.RouteVersion;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Builds the copies and dead letters of the records in one source partition. */
public final class RoutedRecords {
    /** The name of the route that wrote the record. */
    public static final String ROUTE = "gq-route";
    /** Where the record was read, as {@code topic/partition/offset}. */
    public static final String ORIGIN = "gq-route-origin";
    /** Why the record is a dead letter. */
    public static final String ERROR = "gq-route-error";

    /** Leaves room for the route's headers, so that consumers can still decompress a copy. */
    private static final int RECORD_BYTES_MAX = RecordLimits.DEFAULT.decompressedBytesMax() - 1024;

    private static final int HEADERS_MAX = RecordHeaders.COUNT_MAX - 2;

    private final RecordHeader route;
    private final String originPrefix;

    RoutedRecords(String route, TopicPartition source) {
        this.route = header(ROUTE, route);
        this.originPrefix = source.topic() + "/" + source.partition() + "/";
    }

    /** Returns why a topic can never accept the record, or null if it can. The headers that routes add do not count toward the size. */
    public static @Nullable String rejection(
            Record record, Compression codec, String topic, RouteVersion.Destination destination) {
        if (destination.needsKey() && record.key() == null) {
            return "Topic '" + topic + "' is compacted, but the record has no key.";
        }
        if (bytesMax(record) > RECORD_BYTES_MAX) {
            return "A copy for topic '" + topic + "' would exceed 64 MB before compression.";
        }
        if (record.headers().size() > HEADERS_MAX) {
            return "A copy for topic '" + topic + "' would have more than " + RecordHeaders.COUNT_MAX + " headers.";
        }
        return RecordBatch.HEADER_BYTES + bytesMax(record) <= destination.batchBytesMax()
                        || fits(with(record, List.of()), codec, destination.batchBytesMax())
                ? null
                : "The record exceeds the max_message_size of topic '" + topic + "', which is "
                        + destination.batchBytesMax() + " bytes.";
    }

    /** Returns the record with its origin, and without the headers that would delay it again or that an earlier route added. */
    Record copy(Record record) {
        return with(record, List.of(route, origin(record)));
    }

    /** Returns the dead letter of a record. If no topic could store it, it keeps only the origin and the error. */
    Record deadLetter(Record record, Compression codec, BatchLimit limit, String error) {
        Record letter = with(record, List.of(route, origin(record), header(ERROR, error)));
        return bytesMax(letter) <= RECORD_BYTES_MAX
                        && letter.headers().size() <= RecordHeaders.COUNT_MAX
                        && fits(letter, codec, limit.storedBytesMax())
                ? letter
                : deadLetter(
                        new Record(record.offset(), record.timestampMs(), null, null, List.of()),
                        codec,
                        limit,
                        error + " It is too large for a dead letter; read it in the source topic.");
    }

    private RecordHeader origin(Record record) {
        return header(ORIGIN, originPrefix + record.offset());
    }

    private static boolean isDropped(RecordHeader header) {
        return switch (header.key()) {
            case ROUTE,
                    ORIGIN,
                    ERROR,
                    BrokerHeaders.DELIVER_AT,
                    BrokerHeaders.DELIVER_AFTER,
                    BrokerHeaders.CRON,
                    BrokerHeaders.ZONE,
                    BrokerHeaders.EVERY -> true;
            default -> false;
        };
    }

    private static boolean fits(Record record, Compression codec, int batchBytesMax) {
        if (RecordBatch.HEADER_BYTES + bytesMax(record) <= batchBytesMax) {
            return true;
        }
        RecordBatchBuilder alone = new RecordBatchBuilder(codec, RecordBatch.HEADER_BYTES);
        alone.append(0, record.key(), record.value(), record.headers());
        return alone.build().remaining() <= batchBytesMax;
    }

    private static long bytesMax(Record record) {
        return RecordBatchBuilder.recordBytesMax(record.key(), record.value(), record.headers());
    }

    private static Record with(Record record, List<RecordHeader> added) {
        return new Record(
                record.offset(),
                Math.max(0, record.timestampMs()),
                record.key(),
                record.value(),
                RecordHeaders.edit(record.headers(), RoutedRecords::isDropped, added));
    }

    private static RecordHeader header(String key, String value) {
        return new RecordHeader(key, ByteBuffer.wrap(value.getBytes(UTF_8)));
    }
}
