package io.gq.partition.leader.route;

import io.gq.core.ErrorCode;
import io.gq.core.QueueId;
import io.gq.core.TopicPartition;
import io.gq.core.record.BatchLimit;
import io.gq.core.record.Compression;
import io.gq.core.record.CorruptBatchException;
import io.gq.core.record.DecodeGate;
import io.gq.core.record.DecodedBatch;
import io.gq.core.record.Murmur2;
import io.gq.core.record.Record;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatchBuilder;
import io.gq.core.record.RecordBatches;
import io.gq.core.route.RouteId;
import io.gq.partition.log.Slice;
import io.gq.partition.state.content.KnownIds;
import io.gq.partition.state.route.RouteVersion;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Sorts the records of one read into batches for their target partitions. Used once, by one thread. */
final class RoundPlanner {
    /** A round ends with the record that takes its batches beyond this size, before compression. */
    private static final int ROUND_BYTES = 4 << 20;

    /** A round also ends after the batch that takes it beyond this, so that records that match no rule cannot hold a thread. */
    private static final int DECODED_BYTES = 64 << 20;

    private final RouteId route;
    private final int sourcePartition;
    private final RouteVersion version;
    private final RouteMatcher matcher;
    private final RoutedRecords records;
    private final Map<TopicPartition, Long> marks;
    private final Map<TopicPartition, Lane> lanes = new LinkedHashMap<>();
    private int laneBytes;
    private long bytes;
    private long unparsable;

    /**
     * @param lanes the batches of each target partition, which must be sent in order
     * @param nextOffset where the next round starts
     * @param bytes the heap that the batches occupy
     */
    record Round(RouteVersion version, List<List<Forward>> lanes, long nextOffset, long bytes, long unparsable) {}

    /** @param marks of the target partitions that are known to be ahead */
    RoundPlanner(
            RouteId route,
            int sourcePartition,
            RouteVersion version,
            RouteMatcher matcher,
            RoutedRecords records,
            Map<TopicPartition, Long> marks) {
        this.route = route;
        this.sourcePartition = sourcePartition;
        this.version = version;
        this.matcher = matcher;
        this.records = records;
        this.marks = marks;
    }

    /**
     * Plans the records from {@code fromOffset} to at most {@code endOffset}, which must be a batch boundary.
     *
     * @param ids tells which records are duplicates, or were redriven for one queue
     */
    Round plan(Slice slice, long fromOffset, long endOffset, KnownIds ids) {
        return DecodeGate.call(() -> sort(slice, fromOffset, endOffset, ids));
    }

    private Round sort(Slice slice, long fromOffset, long endOffset, KnownIds ids) {
        long decodedBytes = 0;
        laneBytes = slice.batches().remaining()
                / version.destinations().values().stream()
                        .mapToInt(RouteVersion.Destination::partitions)
                        .sum();
        QueueId reader = new QueueId(route.value());
        long wantedFrom = fromOffset;
        long skipFrom = ids.nextSkipped(fromOffset);
        for (RecordBatch batch : RecordBatches.in(slice.batches())) {
            if (batch.baseOffset() >= endOffset) {
                break;
            }
            if (decodedBytes >= DECODED_BYTES) {
                return finish(batch.baseOffset());
            }
            if (batch.control() || batch.recordsCount() == 0) {
                continue;
            }
            try {
                for (Record record : DecodedBatch.of(batch)) {
                    decodedBytes += RecordBatchBuilder.recordBytesMax(record.key(), record.value(), record.headers());
                    if (record.offset() >= skipFrom) {
                        wantedFrom = ids.nextDelivered(reader, record.offset());
                        skipFrom = ids.nextSkipped(wantedFrom);
                    }
                    if (record.offset() >= wantedFrom) {
                        if (!add(record, batch)) {
                            return finish(record.offset());
                        }
                        if (bytes >= ROUND_BYTES) {
                            return finish(record.offset() + 1);
                        }
                    }
                }
            } catch (CorruptBatchException e) {
                decodedBytes += e.code() == ErrorCode.MESSAGE_TOO_LARGE ? DECODED_BYTES : 0;
                // The log has verified the checksum, so the producer encoded these records incorrectly.
                Record whole = new Record(batch.lastOffset(), batch.maxTimestamp(), null, batch.bytes(), List.of());
                addDeadLetter(
                        whole,
                        Compression.NONE,
                        batch,
                        "The value is a batch that cannot be decoded: " + e.getMessage());
            }
        }
        return finish(Math.min(slice.nextOffset(), endOffset));
    }

    /**
     * Returns false if the round is full before all targets have their copy of a large record. The next round starts with the same record,
     * and the marks make it skip the targets of this one.
     */
    private boolean add(Record record, RecordBatch source) {
        RouteMatcher.Match match = matcher.match(record);
        boolean complete = match.targets().isEmpty() || copy(record, source, match.targets());
        unparsable += complete && match.unparsable() ? 1 : 0;
        return complete;
    }

    private boolean copy(Record record, RecordBatch source, Iterable<String> targets) {
        Compression codec = source.compression();
        long recordBytes = RecordBatchBuilder.recordBytesMax(record.key(), record.value(), record.headers());
        Record copy = records.copy(record);
        String error = null;
        for (String target : targets) {
            RouteVersion.Destination destination = version.destination(target);
            if (bytes >= ROUND_BYTES
                    && BatchLimit.fitting(Math.min(recordBytes, destination.batchBytesMax())) == BatchLimit.LARGE) {
                return false;
            }
            String rejection = RoutedRecords.rejection(record, codec, target, destination);
            if (rejection == null) {
                int partition = record.key() == null
                        ? sourcePartition % destination.partitions()
                        : Murmur2.partition(record.key(), destination.partitions());
                bytes += lane(target, partition).add(copy, codec);
            } else {
                error = error == null ? rejection : error + " " + rejection;
            }
        }
        if (error != null) {
            addDeadLetter(record, codec, source, error);
        }
        return true;
    }

    private void addDeadLetter(Record record, Compression codec, RecordBatch source, String error) {
        String topic = version.definition().deadLetterTopic();
        bytes += lane(topic, sourcePartition % version.destination(topic).partitions())
                .add(records.deadLetter(record, codec, BatchLimit.fitting(source.sizeInBytes()), error), codec);
    }

    private Lane lane(String topic, int partition) {
        return lanes.computeIfAbsent(
                new TopicPartition(topic, partition),
                target -> new Lane(
                        route,
                        sourcePartition,
                        target,
                        version.destination(topic).batchBytesMax(),
                        marks.getOrDefault(target, 0L),
                        laneBytes));
    }

    private Round finish(long nextOffset) {
        List<List<Forward>> all = lanes.values().stream().map(Lane::finish).toList();
        long heap = all.stream()
                .flatMap(List::stream)
                .mapToLong(forward -> forward.batch().array().length)
                .sum();
        return new Round(version, all, nextOffset, heap, unparsable);
    }
}
