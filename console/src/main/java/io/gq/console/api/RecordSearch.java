package io.gq.console.api;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.gq.core.TopicPartition;
import io.gq.core.record.RecordFilter;
import io.gq.core.service.Principal;
import io.gq.core.service.TopicDescription;
import io.gq.gateway.cluster.Async;
import io.gq.gateway.cluster.Cluster;
import io.gq.gateway.cluster.Deadline;
import io.gq.gateway.cluster.Failures;
import io.gq.gateway.cluster.Problem;
import io.gq.gateway.records.Bytes;
import io.gq.gateway.records.RecordView;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Collects one page of records, merging the partitions by timestamp. Used once. */
final class RecordSearch {

    private static final long BYTES_MAX = 64 << 20;
    private static final Duration TIME_MAX = Duration.ofSeconds(5);
    private static final int PAGE_LENGTH = 4 << 20;

    /** {@code partition}, {@code offset} and {@code timestampMs} are -1 if they were not given. */
    record Query(
            boolean backward,
            int partition,
            long offset,
            long timestampMs,
            @Nullable String after,
            RecordFilter filter,
            int limit) {}

    record Result(
            List<RecordView> items,
            @Nullable String next,
            String tail,
            long scannedRecords,
            long scannedBytes,
            long remaining,
            long undecodableBatches,
            List<Waiting> waiting,
            List<Integer> unavailablePartitions,
            List<ReadError> readErrors) {}

    /** Why a partition that had been located could not be read. */
    record ReadError(int partition, Problem error) {}

    /** The offsets of a partition from its oldest open transaction on, which a search does not read. */
    record Waiting(int partition, long records, @Nullable String transaction) {}

    private final Logs logs;
    private final RecordScanner scanner;
    private final Principal principal;
    private final TopicDescription topic;
    private final Query query;
    private final Deadline deadline;
    private final List<PartitionReader> readers = new ArrayList<>();
    private final List<RecordView> items = new ArrayList<>();
    private final AtomicLong scannedRecords = new AtomicLong();
    private final AtomicLong scannedBytes = new AtomicLong();
    private final AtomicLong undecodableBatches = new AtomicLong();
    private long length;

    RecordSearch(
            Cluster cluster,
            Logs logs,
            RecordScanner scanner,
            Principal principal,
            TopicDescription topic,
            Query query) {
        this.logs = logs;
        this.scanner = scanner;
        this.principal = principal;
        this.topic = topic;
        this.query = query;
        this.deadline = cluster.deadline(TIME_MAX);
    }

    CompletableFuture<Result> run() {
        if (query.partition() >= 0) {
            Cluster.partition(topic, query.partition());
        }
        long[] positions = query.after() == null ? null : RecordCursor.decode(topic, query.after());
        return logs.of(principal, List.of(topic.name()))
                .thenCompose(found -> {
                    for (int partition = 0; partition < topic.partitions().size(); partition++) {
                        readers.add(new PartitionReader(
                                partition,
                                found.get(new TopicPartition(topic.name(), partition)),
                                positions == null ? RecordCursor.UNKNOWN : positions[partition]));
                    }
                    return Async.map(readers, PartitionReader::seek);
                })
                .thenCompose(sought -> Async.repeat(this::advance))
                .thenApply(done -> result());
    }

    /** The position after the returned records. */
    String cursor() {
        return RecordCursor.encode(topic, readers.stream().map(PartitionReader::resumeAt));
    }

    private CompletableFuture<Boolean> advance() {
        if (items.size() >= query.limit() || length >= PAGE_LENGTH) {
            return completedFuture(false);
        }
        List<PartitionReader> empty = readers.stream()
                .filter(reader -> reader.matches.isEmpty() && reader.remaining() > 0)
                .toList();
        if (!empty.isEmpty() && withinBudget()) {
            return Async.map(empty, PartitionReader::read).thenApply(done -> true);
        }
        Comparator<PartitionReader> oldest =
                Comparator.comparingLong(reader -> reader.matches.element().timestampMs());
        Optional<PartitionReader> next = readers.stream()
                .filter(reader -> !reader.matches.isEmpty())
                .min(query.backward() ? oldest.reversed() : oldest);
        next.ifPresent(reader -> {
            length += reader.matches.element().length();
            items.add(reader.matches.remove());
        });
        return completedFuture(next.isPresent());
    }

    private boolean withinBudget() {
        return scannedBytes.get() < BYTES_MAX && !deadline.passed();
    }

    private Result result() {
        long remaining = readers.stream().mapToLong(PartitionReader::remaining).sum();
        return new Result(
                items,
                remaining > 0 ? cursor() : null,
                RecordCursor.encode(
                        topic,
                        readers.stream()
                                .map(reader -> reader.log == null ? RecordCursor.UNKNOWN : reader.log.readableEnd())),
                scannedRecords.get(),
                scannedBytes.get(),
                remaining,
                undecodableBatches.get(),
                readers.stream()
                        .filter(PartitionReader::selected)
                        .flatMap(reader -> Stream.ofNullable(reader.log))
                        .filter(log -> log.waiting() > 0)
                        .map(log -> new Waiting(log.partition(), log.waiting(), log.transaction()))
                        .toList(),
                readers.stream()
                        .filter(reader -> reader.selected() && reader.log == null)
                        .map(reader -> reader.partition)
                        .toList(),
                readers.stream()
                        .flatMap(reader -> Stream.ofNullable(reader.error))
                        .toList());
    }

    private final class PartitionReader {
        private final int partition;
        private final Deque<RecordView> matches = new ArrayDeque<>();
        /** Null if the partition is unavailable. */
        private Logs.@Nullable Log log;

        private @Nullable ReadError error;
        private long start;
        private long position;
        /** The log can only be read forward, so a backward step reads this many offsets. It adapts to the records' size. */
        private long window = query.limit();

        PartitionReader(int partition, Logs.@Nullable Log log, long position) {
            this.partition = partition;
            this.log = log;
            this.position = position;
            this.start = log == null ? 0 : log.start();
        }

        boolean selected() {
            return query.partition() < 0 || query.partition() == partition;
        }

        CompletableFuture<Void> seek() {
            if (log == null || !selected() || position >= 0) {
                return completedFuture(null);
            }
            int inclusive = query.backward() ? 1 : 0;
            if (query.timestampMs() >= 0) {
                return guarded(logs.offsets(principal, topic.name(), partition, query.timestampMs() + inclusive)
                        .thenAccept(offsets -> position = offsets.found()));
            }
            long edge = query.backward() ? log.readableEnd() : start;
            position = query.offset() < 0 ? edge : Math.min(query.offset() + inclusive, log.readableEnd());
            return completedFuture(null);
        }

        long resumeAt() {
            return matches.isEmpty() ? position : matches.element().offset() + (query.backward() ? 1 : 0);
        }

        long remaining() {
            if (log == null || !selected()) {
                return 0;
            }
            return Math.max(
                    0,
                    query.backward()
                            ? Math.min(resumeAt(), log.readableEnd()) - start
                            : log.readableEnd() - Math.max(resumeAt(), start));
        }

        CompletableFuture<Void> read() {
            if (log == null || !withinBudget()) {
                return completedFuture(null);
            }
            long to = Math.min(
                    log.readableEnd(),
                    query.backward() ? position : Math.max(start, position) + RecordScanner.OFFSETS_MAX);
            long from = Math.max(start, query.backward() ? to - window : position);
            long active = readers.stream().filter(PartitionReader::selected).count();
            int share = (int) Math.max(4, Math.min(query.limit(), 2L * query.limit() / active));
            var range = new RecordScanner.Range(
                    topic.name(), partition, from, to, query.backward(), query.filter(), share, Bytes.PREVIEW);
            return guarded(scanner.scan(principal, log, range).thenAccept(step -> {
                if (step.position() == to) {
                    window = Math.max(1, (to - from) / 4);
                } else if (step.position() <= from) {
                    window = Math.min(RecordScanner.OFFSETS_MAX, window * 2);
                }
                position = step.position();
                start = Math.max(start, step.logStart());
                matches.addAll(step.matches());
                scannedRecords.addAndGet(step.records());
                scannedBytes.addAndGet(step.bytes());
                undecodableBatches.addAndGet(step.undecodable());
            }));
        }

        private CompletableFuture<Void> guarded(CompletableFuture<Void> call) {
            return call.exceptionally(failure -> {
                Failures.tolerateOutage(failure);
                log = null;
                error = new ReadError(partition, Problem.of(failure));
                return null;
            });
        }
    }
}
