package io.gq.console.api;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.core.type.TypeReference;
import io.gq.console.cluster.Async;
import io.gq.console.cluster.Call;
import io.gq.console.cluster.Cluster;
import io.gq.console.http.Failures;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.NodeId;
import io.gq.core.queue.JobEncoding;
import io.gq.core.queue.LeaseRequest;
import io.gq.core.queue.Leased;
import io.gq.core.queue.Settlement;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.Record;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatches;
import io.gq.core.service.Principal;
import io.gq.core.service.QueueService;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Leases and settles records on a leader. Thread-safe. */
final class Leases {

    private static final Logger LOG = LoggerFactory.getLogger(Leases.class);
    private static final int BATCH_BYTES = 1 << 20;
    private static final int RESPONSE_LENGTH = 4 << 20;

    /** @param call a random number that identifies the poll */
    record Poll(String queue, long call, String worker, int max, long waitMs, Set<String> tags, Set<String> types) {}

    record Item(
            String lease,
            long leaseMs,
            int attempt,
            String isolation,
            @Nullable String jobId,
            @Nullable String type,
            @Nullable Long timeoutMs,
            RecordView record) {}

    private record Settle(String queue, LeaseId lease, Settlement.Kind kind, long delayMs, String text) {}

    private record PollKey(Principal principal, long call) {}

    private final Cluster cluster;
    private final Call<Poll, List<Item>> poll;
    private final Call<Long, Void> endPoll;
    private final Call<Settle, Void> settle;
    private final Map<PollKey, CompletableFuture<QueueService.Lease>> waiting = new ConcurrentHashMap<>();

    Leases(Cluster cluster) {
        this.cluster = cluster;
        poll = cluster.defineWrite("leases.poll", Poll.class, new TypeReference<>() {}, this::localPoll);
        endPoll = cluster.defineWrite("leases.end-poll", Long.class, new TypeReference<>() {}, this::localEndPoll);
        settle = cluster.defineWrite("leases.settle", Settle.class, new TypeReference<>() {}, this::localSettle);
    }

    CompletableFuture<List<Item>> poll(NodeId leader, Principal principal, Poll request) {
        return cluster.at(leader, principal, poll, request, Duration.ofMillis(request.waitMs()));
    }

    /** Makes a poll return early. Unlike cancelling the remote call, this cannot lose a lease that is on its way. */
    void endPoll(NodeId leader, Principal principal, long call) {
        logFailure(cluster.at(leader, principal, endPoll, call));
    }

    CompletableFuture<Void> settle(
            Principal principal,
            QueueService.Queue queue,
            LeaseId lease,
            Settlement.Kind kind,
            long delayMs,
            String text) {
        if (lease.queue() != LeaseId.hash(queue)) {
            throw new BrokerException(
                    ErrorCode.LEASE_LOST, "The lease belongs to another queue, or the queue was recreated.");
        }
        return cluster.atLeader(
                principal,
                queue.topic(),
                lease.partition(),
                settle,
                new Settle(queue.name(), lease, kind, delayMs, text));
    }

    /** Returns items that no worker has received. If that fails, their leases expire. */
    void release(Principal principal, QueueService.Queue queue, List<Item> items) {
        logFailure(Async.map(
                items, item -> settle(principal, queue, LeaseId.parse(item.lease()), Settlement.Kind.RELEASE, 0, "")));
    }

    private CompletableFuture<List<Item>> localPoll(Principal principal, Poll request) {
        QueueService.Queue queue = cluster.queue(principal, request.queue());
        CompletableFuture<QueueService.Lease> granted = cluster.local()
                .queues()
                .lease(
                        principal,
                        queue.name(),
                        new LeaseRequest(
                                request.worker(),
                                request.call(),
                                request.max(),
                                BATCH_BYTES,
                                request.tags(),
                                request.types(),
                                false),
                        Duration.ofMillis(request.waitMs()));
        PollKey key = new PollKey(principal, request.call());
        waiting.put(key, granted);
        CompletableFuture<List<Item>> result = new CompletableFuture<>();
        Async.onDone(
                cluster.onWorker(granted).thenApply(lease -> decode(principal, queue, lease)), (items, failure) -> {
                    waiting.remove(key);
                    if (granted.isCancelled()) {
                        result.complete(List.of());
                    } else if (failure != null) {
                        result.completeExceptionally(failure);
                    } else if (!result.complete(items)) {
                        release(principal, queue, items);
                    }
                });
        // The result is cancelled if the broker that forwarded the poll disconnects.
        Async.onDone(result, (items, failure) -> granted.cancel(false));
        return result;
    }

    private CompletableFuture<Void> localEndPoll(Principal principal, long call) {
        CompletableFuture<QueueService.Lease> granted = waiting.get(new PollKey(principal, call));
        if (granted != null) {
            granted.cancel(false);
        }
        return completedFuture(null);
    }

    private CompletableFuture<Void> localSettle(Principal principal, Settle request) {
        LeaseId lease = request.lease();
        Settlement settlement = new Settlement(
                request.kind(),
                lease.partition(),
                lease.offset(),
                lease.offset() + 1,
                lease.token(),
                Duration.ofMillis(request.delayMs()),
                request.text());
        return cluster.local()
                .queues()
                .settle(principal, request.queue(), List.of(settlement))
                .thenAccept(Failures::throwFirst);
    }

    /** Acknowledges the leased offsets that hold no record, and releases the records that do not fit into the response. */
    private List<Item> decode(Principal principal, QueueService.Queue queue, QueueService.Lease lease) {
        List<Item> items = new ArrayList<>();
        List<Settlement> rest = new ArrayList<>();
        long length = 0;
        for (Leased range : lease.records()) {
            long next = range.from();
            for (RecordBatch batch : RecordBatches.in(range.batches())) {
                if (length >= RESPONSE_LENGTH || batch.nextOffset() <= next || batch.baseOffset() >= range.to()) {
                    continue;
                }
                long end = Math.min(batch.nextOffset(), range.to());
                for (Record record : batch.control() ? List.<Record>of() : RecordScanner.records(batch, next, end)) {
                    if (length >= RESPONSE_LENGTH) {
                        end = record.offset();
                        break;
                    }
                    add(rest, Settlement.Kind.ACKNOWLEDGE, range, next, record.offset());
                    Item item = item(queue, lease.duration(), range, record);
                    items.add(item);
                    length += item.record().length();
                    next = record.offset() + 1;
                }
                add(rest, Settlement.Kind.ACKNOWLEDGE, range, next, end);
                next = end;
            }
            add(rest, Settlement.Kind.RELEASE, range, next, range.to());
        }
        if (!rest.isEmpty()) {
            logFailure(cluster.local().queues().settle(principal, queue.name(), rest));
        }
        return items;
    }

    private static void add(List<Settlement> settlements, Settlement.Kind kind, Leased range, long from, long to) {
        if (from < to) {
            settlements.add(new Settlement(kind, range.partition(), from, to, range.token(), Duration.ZERO, ""));
        }
    }

    private static Item item(QueueService.Queue queue, Duration duration, Leased range, Record record) {
        long timeoutMs = JobEncoding.timeoutOf(record.headers()).toMillis();
        return new Item(
                new LeaseId(LeaseId.hash(queue), range.partition(), record.offset(), range.token()).toString(),
                duration.toMillis(),
                range.attempts() + 1,
                Texts.label(range.isolation()),
                JobEncoding.header(record.headers(), BrokerHeaders.ID).orElse(null),
                JobEncoding.header(record.headers(), BrokerHeaders.JOB_TYPE).orElse(null),
                timeoutMs > 0 ? timeoutMs : null,
                RecordView.of(range.partition(), record, Bytes.COMPLETE));
    }

    private static void logFailure(CompletableFuture<?> call) {
        Async.onDone(call, (done, failure) -> {
            if (failure != null) {
                LOG.debug("lease cleanup failed error={}", failure.toString());
            }
        });
    }
}
