package io.gq.console.api;

import static java.util.Objects.requireNonNullElse;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.gq.console.http.Request;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.core.record.RecordFilter;
import io.gq.gateway.cluster.Async;
import io.gq.gateway.cluster.Deadline;
import io.gq.gateway.cluster.Failures;
import io.gq.gateway.cluster.Problem;
import io.gq.gateway.records.Bytes;
import io.gq.gateway.records.RecordView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Waits for records in the partitions of one group member, and collects a response. Used once. */
final class GroupPoll {

    private static final Duration IDLE_WAIT = Duration.ofMillis(250);
    private static final int RESPONSE_LENGTH = 4 << 20;

    /** @param latest whether a partition without a committed offset is read from its end */
    record Query(List<String> topics, int max, int waitMs, int sessionMs, boolean latest) {}

    record Item(
            String topic,
            int partition,
            long offset,
            long timestampMs,
            @Nullable Bytes key,
            @Nullable Bytes value,
            List<RecordView.Header> headers) {}

    record ReadError(String topic, int partition, Problem error) {}

    /** @param member with the progress that the items stand for */
    record Result(
            List<Item> items,
            Membership.Member member,
            boolean committed,
            int partitions,
            long undecodableBatches,
            List<ReadError> readErrors) {}

    private final ConsumersResource resource;
    private final Request request;
    private final Query query;
    private final Deadline deadline;
    private final List<Item> items = new ArrayList<>();
    /** The partitions whose stored records the latest attempt could not read. */
    private final Map<TopicPartition, BrokerException> unreadable = new LinkedHashMap<>();

    private Membership.Member member;
    private boolean committed = true;
    private int partitions;
    private long undecodableBatches;
    private long length;

    GroupPoll(ConsumersResource resource, Request request, Membership.Member member, Query query) {
        this.resource = resource;
        this.request = request;
        this.member = member;
        this.query = query;
        this.deadline = resource.cluster().deadline(Duration.ofMillis(query.waitMs()));
    }

    CompletableFuture<Result> run() {
        return Async.repeat(this::attempt).thenApply(done -> result());
    }

    /** An empty response would look like the end of the log. Progress over offsets without records is returned first. */
    private Result result() {
        List<ReadError> errors = new ArrayList<>();
        unreadable.forEach((partition, failure) -> {
            if (items.isEmpty() && member.progress().isEmpty()) {
                throw failure;
            }
            errors.add(new ReadError(partition.topic(), partition.partition(), Problem.of(failure)));
        });
        return new Result(items, member, committed, partitions, undecodableBatches, errors);
    }

    /** Returns whether to try again. Progress over offsets that hold no record is committed by the next attempt. */
    private CompletableFuture<Boolean> attempt() {
        return resource.membership()
                .sync(request.principal(), member, query.topics(), query.sessionMs())
                .thenCompose(assignment -> {
                    unreadable.clear();
                    committed &= assignment.committed();
                    partitions = assignment.partitions().size();
                    member = new Membership.Member(member.group(), member.id(), assignment.epoch(), new ArrayList<>());
                    return resource.logs()
                            .of(request.principal(), query.topics())
                            .thenCompose(logs -> readAll(assignment.partitions(), logs));
                })
                .thenCompose(done -> {
                    if (!items.isEmpty()
                            || deadline.passed()
                            || request.closed().isDone()) {
                        return completedFuture(false);
                    }
                    return member.progress().isEmpty()
                            ? resource.cluster().delay(IDLE_WAIT).thenApply(none -> true)
                            : completedFuture(true);
                });
    }

    /** Starts at a random partition, so that a busy one does not starve the others. */
    private CompletableFuture<Void> readAll(List<Membership.Owned> owned, Map<TopicPartition, Logs.Log> logs) {
        if (owned.isEmpty()) {
            return completedFuture(null);
        }
        List<Membership.Owned> order = new ArrayList<>(owned);
        Collections.rotate(order, resource.cluster().backend().random().nextInt(order.size()));
        Iterator<Membership.Owned> rest = order.iterator();
        return Async.repeat(() -> {
            Membership.Owned partition = rest.next();
            Logs.Log log = logs.get(new TopicPartition(partition.topic(), partition.partition()));
            return (log == null
                            ? CompletableFuture.<Void>completedFuture(null)
                            : read(partition, log).exceptionallyCompose(failure -> skip(log, failure)))
                    .thenApply(done -> rest.hasNext());
        });
    }

    /** The other partitions are still read. A failover ends by itself, but a missing object or store does not. */
    private CompletableFuture<Void> skip(Logs.Log log, Throwable failure) {
        Failures.tolerateOutage(failure);
        BrokerException cause = Failures.cause(failure);
        if (cause.code() == ErrorCode.STORAGE_ERROR || (cause.code() == ErrorCode.NOT_READY && log.remoteBytes() > 0)) {
            unreadable.put(new TopicPartition(log.topic(), log.partition()), cause);
        }
        return completedFuture(null);
    }

    private CompletableFuture<Void> read(Membership.Owned partition, Logs.Log log) {
        if (partition.committed() == null && query.latest() && !partition.added()) {
            advance(partition, log.readableEnd());
            return completedFuture(null);
        }
        long from = Math.max(log.start(), requireNonNullElse(partition.committed(), 0L));
        if (from > log.end()) {
            return rejectBeyondEnd(log, from);
        }
        if (from >= log.readableEnd() || items.size() >= query.max() || length >= RESPONSE_LENGTH) {
            return completedFuture(null);
        }
        RecordScanner.Range range = new RecordScanner.Range(
                log.topic(),
                log.partition(),
                from,
                Math.min(log.readableEnd(), from + RecordScanner.OFFSETS_MAX),
                false,
                RecordFilter.NONE,
                query.max() - items.size(),
                Bytes.complete(resource.cluster(), request.principal()));
        return resource.scanner().scan(request.principal(), log, range).thenAccept(step -> {
            for (RecordView record : step.matches()) {
                items.add(new Item(
                        log.topic(),
                        record.partition(),
                        record.offset(),
                        record.timestampMs(),
                        record.key(),
                        record.value(),
                        record.headers()));
                length += record.length();
            }
            undecodableBatches += step.undecodable();
            if (step.position() > from) {
                advance(partition, step.position());
            }
        });
    }

    /** Waiting for the log to reach the offset would skip the records before it. Only the leader knows that the log is not merely lagging. */
    private CompletableFuture<Void> rejectBeyondEnd(Logs.Log log, long offset) {
        return resource.logs()
                .offsets(request.principal(), log.topic(), log.partition(), null)
                .thenAccept(offsets -> {
                    if (offset > offsets.end()) {
                        throw new BrokerException(
                                ErrorCode.OFFSET_OUT_OF_RANGE,
                                "The group's offset " + offset + " is beyond the end of " + log.topic() + "-"
                                        + log.partition() + ", which is " + offsets.end()
                                        + ". Stop its consumers and reset its offsets.");
                    }
                });
    }

    private void advance(Membership.Owned partition, long to) {
        member.progress()
                .add(new Membership.Progress(
                        partition.topic(),
                        partition.topicId(),
                        partition.partition(),
                        requireNonNullElse(partition.committed(), 0L),
                        to));
    }
}
