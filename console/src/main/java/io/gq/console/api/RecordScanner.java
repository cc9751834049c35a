package io.gq.console.api;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.core.type.TypeReference;
import io.gq.core.NodeId;
import io.gq.core.record.CorruptBatchException;
import io.gq.core.record.DecodeGate;
import io.gq.core.record.DecodedBatch;
import io.gq.core.record.Record;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatchBuilder;
import io.gq.core.record.RecordBatches;
import io.gq.core.record.RecordFilter;
import io.gq.core.service.FetchService;
import io.gq.core.service.Principal;
import io.gq.core.service.ReadLevel;
import io.gq.core.service.TopicSpec;
import io.gq.gateway.cluster.Call;
import io.gq.gateway.cluster.Cluster;
import io.gq.gateway.records.RecordView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Reads and filters a range of records on the broker that stores them. Each step is one fetch. */
final class RecordScanner {

    /** Bounds the records that one step decodes. */
    static final int OFFSETS_MAX = 1 << 16;

    private static final int FETCH_BYTES = 1 << 20;
    private static final int PEEK_BYTES = 16 << 10;
    private static final int DECODED_BYTES = 4 << 20;
    private static final int RESULT_LENGTH = 128 << 10;

    /** @param backward whether the last matches of the range are wanted instead of the first */
    record Range(
            String topic,
            int partition,
            long from,
            long to,
            boolean backward,
            RecordFilter filter,
            int limit,
            int bytesMax) {}

    /**
     * @param matches in the direction of the scan
     * @param position where the scan continues; unchanged if a backward range was too large for one step. It can
     *     lie outside the range, behind offsets that hold no record
     * @param undecodable how many batches it skipped
     */
    record Step(List<RecordView> matches, long position, long logStart, long records, long bytes, int undecodable) {}

    private final Cluster cluster;
    private final Call<Range, Step> scan;

    RecordScanner(Cluster cluster) {
        this.cluster = cluster;
        scan = cluster.defineRead("records.scan", Range.class, new TypeReference<>() {}, this::localScan);
    }

    CompletableFuture<Step> scan(Principal principal, Logs.Log log, Range range) {
        return cluster.at(new NodeId(log.broker()), principal, scan, range);
    }

    /** The first record of a range, unless the range starts with a long run of offsets that hold none. */
    CompletableFuture<Optional<RecordView>> first(Principal principal, Logs.Log log, long from, long to, int bytesMax) {
        long start = Math.max(from, log.start());
        if (start >= Math.min(to, log.end())) {
            return completedFuture(Optional.empty());
        }
        return scan(
                        principal,
                        log,
                        new Range(
                                log.topic(),
                                log.partition(),
                                start,
                                Math.min(to, start + OFFSETS_MAX),
                                false,
                                RecordFilter.NONE,
                                1,
                                bytesMax))
                .thenApply(step -> step.matches().stream().findFirst());
    }

    private CompletableFuture<Step> localScan(Principal principal, Range range) {
        int bytes = range.limit() == 1 ? PEEK_BYTES : FETCH_BYTES;
        var partition = new FetchService.PartitionQuery(
                TopicSpec.named(range.topic()), range.partition(), range.from(), bytes, 0, 0);
        var query = new FetchService.FetchQuery(List.of(partition), Duration.ZERO, 0, bytes, ReadLevel.COMMITTED);
        return cluster.onWorker(cluster.local().fetch().fetch(principal, query))
                .thenApply(fetched -> DecodeGate.call(() -> step(range, fetched.get(0))));
    }

    private static Step step(Range range, FetchService.Fetched fetched) {
        long logStart = fetched.logStartOffset();
        if (range.from() < logStart) {
            return new Step(List.of(), range.backward() ? range.to() : logStart, logStart, 0, 0, 0);
        }
        if (fetched.error() != null) {
            throw fetched.error();
        }
        if (range.backward() && fetched.nextOffset() < range.to()) {
            return new Step(List.of(), range.to(), logStart, 0, 0, 0);
        }
        List<RecordBatch> batches = new ArrayList<>();
        for (RecordBatch batch : RecordBatches.in(fetched.batches())) {
            if (batch.nextOffset() > range.from() && batch.baseOffset() < range.to()) {
                batches.add(batch);
            }
        }
        List<RecordView> matches = new ArrayList<>();
        long records = 0;
        long bytes = 0;
        long length = 0;

        long position = range.backward() ? range.from() : Math.min(range.to(), fetched.nextOffset());
        for (int b = 0; b < batches.size(); b++) {
            RecordBatch batch = directed(range, batches, b);
            DecodedBatch decoded = decode(batch);
            List<Record> inRange = decoded == null ? List.of() : decoded.between(range.from(), range.to());
            for (int r = 0; r < inRange.size(); r++) {
                Record record = directed(range, inRange, r);
                records++;
                bytes += RecordBatchBuilder.recordBytesMax(record.key(), record.value(), record.headers());
                if (range.filter().matches(record)) {
                    RecordView match = RecordView.of(range.partition(), record, range.bytesMax());
                    matches.add(match);
                    length += match.length();
                }
                if (matches.size() == range.limit() || length >= RESULT_LENGTH || bytes >= DECODED_BYTES) {
                    return new Step(matches, record.offset() + (range.backward() ? 0 : 1), logStart, records, bytes, 0);
                }
            }
            position = beyond(range, batch, decoded);
            if (decoded == null && !batch.control()) {
                // It may have been decompressed up to the limit, so it ends the step.
                return new Step(matches, position, logStart, records, bytes + DECODED_BYTES, 1);
            }
        }
        return new Step(matches, position, logStart, records, bytes, 0);
    }

    /** Returns where a scan continues after its part of a batch: at the next record, since a gap may span billions of offsets. */
    private static long beyond(Range range, RecordBatch batch, @Nullable DecodedBatch decoded) {
        if (range.backward()) {
            int previous = decoded == null ? -1 : decoded.ceiling(range.from()) - 1;
            return decoded == null || previous < 0 ? batch.baseOffset() : decoded.offset(previous) + 1;
        }
        int next = decoded == null ? 0 : decoded.ceiling(range.to());
        return decoded == null || next == decoded.size() ? batch.nextOffset() : decoded.offset(next);
    }

    /** Verifies a batch. Returns null for a control batch, and for one that its producer encoded incorrectly. */
    private static @Nullable DecodedBatch decode(RecordBatch batch) {
        batch.validate(Integer.MAX_VALUE);
        try {
            return batch.control() ? null : DecodedBatch.of(batch);
        } catch (CorruptBatchException e) {
            return null;
        }
    }

    private static <T> T directed(Range range, List<T> ascending, int index) {
        return ascending.get(range.backward() ? ascending.size() - 1 - index : index);
    }
}
