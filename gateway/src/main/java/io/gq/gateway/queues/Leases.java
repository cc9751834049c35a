package io.gq.gateway.queues;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.core.type.TypeReference;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.NodeId;
import io.gq.core.queue.BatchResult;
import io.gq.core.queue.JobResult;
import io.gq.core.queue.LeaseRequest;
import io.gq.core.queue.Leased;
import io.gq.core.queue.Settlement;
import io.gq.core.service.LargeCharge;
import io.gq.core.service.Principal;
import io.gq.core.service.QueueService;
import io.gq.gateway.cluster.Async;
import io.gq.gateway.cluster.Call;
import io.gq.gateway.cluster.Cluster;
import io.gq.gateway.cluster.Deadline;
import io.gq.gateway.cluster.Failures;
import io.gq.gateway.cluster.Problem;
import io.gq.gateway.cluster.Texts;
import io.gq.gateway.records.Bytes;
import io.gq.gateway.records.RecordView;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Leases and settles records on a leader. Thread-safe. */
public final class Leases {

    private static final Logger LOG = LoggerFactory.getLogger(Leases.class);
    private static final int BATCH_BYTES = 1 << 20;
    private static final Duration DISCLAIM_PAUSE = Duration.ofMillis(200);

    /** @param call a random number that identifies the poll */
    public record Poll(
            String queue, long call, String worker, int max, long waitMs, Set<String> tags, Set<String> types) {}

    public record Item(
            String lease,
            long leaseMs,
            int attempt,
            String isolation,
            @Nullable String jobId,
            @Nullable String type,
            @Nullable Long timeoutMs,
            @Nullable String batch,
            @Nullable BatchResult batchResult,
            RecordView record,
            @Nullable List<StepView> steps) {}

    private record Settle(
            String queue,
            LeaseId lease,
            Settlement.Kind kind,
            long delayMs,
            String text,
            boolean textResult,
            @Nullable String droppedReason) {}

    /** What a worker reports about one lease. */
    public record Report(
            LeaseId lease,
            Settlement.Kind kind,
            long delayMs,
            String text,
            boolean textResult,
            @Nullable String droppedReason) {

        public Report(LeaseId lease, Settlement.Kind kind, long delayMs, String text) {
            this(lease, kind, delayMs, text, false, null);
        }

        public static Report completion(LeaseId lease, JobResult result) {
            return new Report(
                    lease,
                    Settlement.Kind.ACKNOWLEDGE,
                    0,
                    result.plainText(),
                    result.kind() == JobResult.Kind.TEXT,
                    Texts.orNull(result.droppedReason()));
        }

        Settlement settlement() {
            JobResult result = JobResult.of(text, textResult, droppedReason == null ? "" : droppedReason);
            return new Settlement(
                    kind,
                    lease.partition(),
                    lease.offset(),
                    lease.offset() + 1,
                    lease.token(),
                    Duration.ofMillis(delayMs),
                    result.text(),
                    result.kind());
        }
    }

    /** @param error null if the report took effect */
    public record Outcome(@Nullable Problem error) {}

    private record SettleAll(String queue, List<Report> reports) {}

    private record PollKey(Principal principal, long call) {}

    private final Cluster cluster;
    private final Call<Poll, List<Item>> poll;
    private final Call<Long, Void> endPoll;
    private final Call<Settle, Void> settle;
    private final Call<SettleAll, List<Outcome>> settleAll;
    private final Map<PollKey, CompletableFuture<QueueService.Lease>> waiting = new ConcurrentHashMap<>();

    public Leases(Cluster cluster) {
        this.cluster = cluster;
        poll = cluster.defineWrite("leases.poll", Poll.class, new TypeReference<>() {}, this::localPoll);
        endPoll = cluster.defineWrite("leases.end-poll", Long.class, new TypeReference<>() {}, this::localEndPoll);
        settle = cluster.defineWrite("leases.settle", Settle.class, new TypeReference<>() {}, this::localSettle);
        settleAll = cluster.defineWrite(
                "leases.settle-all", SettleAll.class, new TypeReference<>() {}, this::localSettleAll);
    }

    /** Leases from whichever leader has records first, and returns none after the poll's wait or once {@code abandoned} completes. */
    public CompletableFuture<List<Item>> await(
            Principal principal, QueueService.Queue queue, Poll wanted, CompletableFuture<Void> abandoned) {
        return new LeaseWait(cluster, this, principal, queue, wanted).start(abandoned);
    }

    CompletableFuture<List<Item>> poll(NodeId leader, Principal principal, Poll request) {
        return cluster.at(leader, principal, poll, request, Duration.ofMillis(request.waitMs()));
    }

    /** Makes a poll return early. Unlike cancelling the remote call, this cannot lose a lease that is on its way. */
    void endPoll(NodeId leader, Principal principal, long call) {
        logFailure(cluster.at(leader, principal, endPoll, call));
    }

    public CompletableFuture<Void> settle(Principal principal, QueueService.Queue queue, Report report) {
        LeaseId lease = report.lease();
        if (lease.queue() != LeaseId.hash(queue)) {
            throw otherQueue();
        }
        return cluster.atLeader(
                principal,
                queue.topic(),
                lease.partition(),
                settle,
                new Settle(
                        queue.name(),
                        lease,
                        report.kind(),
                        report.delayMs(),
                        report.text(),
                        report.textResult(),
                        report.droppedReason()));
    }

    /** Returns an outcome for each report, in order. The partitions succeed or fail separately. */
    public CompletableFuture<List<Outcome>> settleAll(
            Principal principal, QueueService.Queue queue, List<Report> reports) {
        return byPartition(
                queue,
                reports,
                Report::lease,
                (partition, part) -> cluster.atLeader(
                        principal, queue.topic(), partition, settleAll, new SettleAll(queue.name(), part)),
                Outcome::new);
    }

    /** Makes one call for the items of each partition, and returns an outcome for each item, in order. */
    public static <T, R> CompletableFuture<List<R>> byPartition(
            QueueService.Queue queue,
            List<T> items,
            Function<T, LeaseId> leaseOf,
            BiFunction<Integer, List<T>, CompletableFuture<List<R>>> call,
            Function<Problem, R> failed) {
        AtomicReferenceArray<R> outcomes = new AtomicReferenceArray<>(items.size());
        Map<Integer, List<Integer>> byPartition = new TreeMap<>();
        for (int i = 0; i < items.size(); i++) {
            LeaseId lease = leaseOf.apply(items.get(i));
            if (lease.queue() == LeaseId.hash(queue)) {
                byPartition
                        .computeIfAbsent(lease.partition(), partition -> new ArrayList<>())
                        .add(i);
            } else {
                outcomes.set(i, failed.apply(Problem.of(otherQueue())));
            }
        }
        return Async.map(List.copyOf(byPartition.entrySet()), part -> {
                    List<Integer> indexes = part.getValue();
                    return call.apply(
                                    part.getKey(),
                                    indexes.stream().map(items::get).toList())
                            .handle((results, failure) -> {
                                if (failure != null && Failures.cause(failure).code() == ErrorCode.UNAUTHORIZED) {
                                    throw Failures.cause(failure);
                                }
                                for (int i = 0; i < indexes.size(); i++) {
                                    outcomes.set(
                                            indexes.get(i),
                                            failure == null ? results.get(i) : failed.apply(Problem.of(failure)));
                                }
                                return part;
                            });
                })
                .thenApply(done ->
                        IntStream.range(0, items.size()).mapToObj(outcomes::get).toList());
    }

    private static BrokerException otherQueue() {
        return new BrokerException(
                ErrorCode.LEASE_LOST, "The lease belongs to another queue, or the queue was recreated.");
    }

    /** Returns items that no worker has received. If that fails, their leases expire. */
    void release(Principal principal, QueueService.Queue queue, List<Item> items) {
        logFailure(Async.map(
                items,
                item -> settle(
                        principal, queue, new Report(LeaseId.parse(item.lease()), Settlement.Kind.RELEASE, 0, ""))));
    }

    /**
     * Releases whatever a poll with an unknown outcome was granted. The partitions take turns, because the failure of a leader ends the polls
     * of all its workers at once.
     */
    void disclaim(Principal principal, QueueService.Queue queue, List<Integer> partitions, long call) {
        Deque<Integer> remaining = new ArrayDeque<>(partitions);
        Deadline deadline = cluster.deadline(Cluster.COMMIT_TIMEOUT);
        logFailure(Async.repeat(() -> {
            if (remaining.isEmpty() || deadline.passed()) {
                return completedFuture(false);
            }
            int partition = remaining.remove();
            var report =
                    new Report(new LeaseId(LeaseId.hash(queue), partition, 0, call), Settlement.Kind.UNRECEIVED, 0, "");
            return settle(principal, queue, report).thenApply(done -> true).exceptionallyCompose(failure -> {
                Failures.tolerateOutage(failure);
                remaining.add(partition);
                return cluster.delay(DISCLAIM_PAUSE).thenApply(later -> true);
            });
        }));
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
        LargeCharge charge = new LargeCharge(cluster.local().budgets().fetch());
        CompletableFuture<QueueService.Lease> charged = granted.thenApply(lease -> {
            charge.add(Leased.largeBytes(lease.records()));
            return lease;
        });
        Async.onDone(
                cluster.onWorker(charged).thenApply(lease -> decode(principal, queue, lease)), (items, failure) -> {
                    waiting.remove(key);
                    if (granted.isCancelled()) {
                        result.complete(List.of());
                    } else if (failure != null) {
                        result.completeExceptionally(failure);
                    } else if (!result.complete(items)) {
                        release(principal, queue, items);
                    }
                    charge.close();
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
        Settlement settlement = new Report(
                        request.lease(),
                        request.kind(),
                        request.delayMs(),
                        request.text(),
                        request.textResult(),
                        request.droppedReason())
                .settlement();
        return cluster.local()
                .queues()
                .settle(principal, request.queue(), List.of(settlement))
                .thenAccept(Failures::throwFirst);
    }

    private CompletableFuture<List<Outcome>> localSettleAll(Principal principal, SettleAll request) {
        List<Settlement> settlements =
                request.reports().stream().map(Report::settlement).toList();
        return cluster.local()
                .queues()
                .settle(principal, request.queue(), settlements)
                .thenApply(failures -> {
                    if (failures.stream()
                            .allMatch(
                                    failure -> failure != null && failure.code().retriable())) {
                        Failures.throwFirst(failures); // so that the caller waits for the next leader
                    }
                    return failures.stream()
                            .map(failure -> new Outcome(failure == null ? null : Problem.of(failure)))
                            .toList();
                });
    }

    private List<Item> decode(Principal principal, QueueService.Queue queue, QueueService.Lease lease) {
        LeaseDecoder decoder = new LeaseDecoder(
                queue,
                lease.duration(),
                Bytes.complete(cluster, principal),
                queue.policy().jobs() && cluster.has(Feature.WORKFLOWS));
        lease.records().forEach(decoder::add);
        if (!decoder.settlements().isEmpty()) {
            logFailure(cluster.local().queues().settle(principal, queue.name(), decoder.settlements()));
        }
        return decoder.items();
    }

    private static void logFailure(CompletableFuture<?> call) {
        Async.onDone(call, (done, failure) -> {
            if (failure != null) {
                LOG.debug("lease cleanup failed error={}", failure.toString());
            }
        });
    }
}
