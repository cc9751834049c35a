package io.gq.client.queue;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.gq.client.BrokerAddress;
import io.gq.client.GqException;
import io.gq.client.internal.Causes;
import io.gq.client.internal.Errors;
import io.gq.client.internal.Futures;
import io.gq.client.internal.QueueCalls;
import io.gq.client.internal.Retry;
import io.gq.core.ErrorCode;
import io.gq.core.queue.JobResult;
import io.gq.proto.v1.Error;
import io.gq.proto.v1.LostRecords;
import io.gq.proto.v1.SettleRequest;
import io.gq.proto.v1.SettleResponse;
import io.gq.proto.v1.Settlement;
import io.gq.proto.v1.SettlementKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends settlements to the partition leaders, on the worker's stream if it has one. One request is in flight to each
 * broker, and settlements submitted meanwhile share the next one. Transient failures are retried for the duration of
 * the lease. Thread-safe.
 *
 * <p>If the application ignores the results of its acknowledgements, they are sent as deferrable: the broker commits
 * them with its next append. Such requests take longer, so several may be in flight.
 *
 * <p>While the worker's steps {@linkplain StepLinger linger}, settlements wait too, and then travel in the steps' requests.
 */
final class Settlements {

    /** The largest range of failed records that a broker accepts. */
    private static final int RANGE_MAX = 500;
    /** Keeps a request below the broker's size limit. The last text may exceed it. */
    private static final int TEXTS_MAX = 256 << 10;
    /** The length at which brokers truncate a cause. */
    private static final int CAUSE_MAX = 4_000;

    /** Brokers before 0.4.0 reject a longer result. */
    private static final int SHORT_RESULT_MAX = 4_000;

    /** The broker drops a larger result, which it recognizes by this much of it. */
    private static final int RESULT_MAX = (64 << 10) + 2;

    private static final int DEFERRED_MAX = 8;
    /** After this many responses whose acknowledgements had no observer, the application is assumed to ignore them. */
    private static final int UNOBSERVED_MIN = 4;

    private static final Logger LOG = LoggerFactory.getLogger(Settlements.class);

    private final QueueSource source;
    private final QueueCalls calls;
    private final BooleanSupplier stepsLinger;
    private final Retry retry;

    @GuardedBy("this")
    private final List<Pending> waiting = new ArrayList<>();

    @GuardedBy("this")
    private final Set<BrokerAddress> busy = new HashSet<>();

    /** The number of deferrable requests in flight to each broker. */
    @GuardedBy("this")
    private final Map<BrokerAddress, Integer> deferred = new HashMap<>();

    @GuardedBy("this")
    private final Map<BrokerAddress, CreditStream> streams = new HashMap<>();

    // Used only on the client's loop.
    private int unobserved;
    private boolean observed;

    @GuardedBy("this")
    private boolean sending;

    /** The number of settlements without a final response, and of streams that may still deliver records to release. */
    @GuardedBy("this")
    private int open;

    /** Offsets of one partition with the same outcome. */
    private static final class Pending {
        final SettlementKind kind;
        final int partition;
        final long from;
        long to;
        final long token;
        final long delayMs;
        final String cause;
        final long deadline;
        final List<CompletableFuture<Void>> done = new ArrayList<>();
        /** Whether it failed and waits for the next retry. */
        boolean backingOff;
        /** Whether the worker itself waits for the response. */
        boolean awaited;
        /** For an acknowledgement, what {@link #cause} is. */
        JobResult.Kind resultKind = JobResult.Kind.UNMARKED;

        Pending(
                SettlementKind kind,
                int partition,
                long offset,
                long token,
                long delayMs,
                String cause,
                long deadline) {
            this.kind = kind;
            this.partition = partition;
            this.from = offset;
            this.to = offset + 1;
            this.token = token;
            this.delayMs = delayMs;
            this.cause = cause;
            this.deadline = deadline;
        }

        boolean continuedBy(Pending next) {
            return !backingOff
                    && next.kind == kind
                    && next.awaited == awaited
                    && next.partition == partition
                    && next.from == to
                    && to - from < RANGE_MAX
                    && next.token == token
                    && next.delayMs == delayMs
                    && next.resultKind == resultKind
                    && next.cause.equals(cause)
                    && cause.length() <= SHORT_RESULT_MAX;
        }

        boolean isPlainAcknowledgement() {
            return kind == SettlementKind.SETTLEMENT_KIND_ACKNOWLEDGE && !awaited;
        }

        /** Whether a thread or a callback waits for a result, beside the one callback of this class. */
        boolean isObserved() {
            return done.stream().anyMatch(future -> future.getNumberOfDependents() > 1);
        }

        Settlement toProto() {
            JobResult result = new JobResult(resultKind, cause);
            String text = result.plainText();
            return Settlement.newBuilder()
                    .setKind(kind)
                    .setPartition(partition)
                    .setFromOffset(from)
                    .setToOffset(to)
                    .setToken(token)
                    .setDelayMs(delayMs)
                    .setCause(Causes.truncate(text, SHORT_RESULT_MAX))
                    .setLongResult(text.length() > SHORT_RESULT_MAX ? text : "")
                    .setTextResult(resultKind == JobResult.Kind.TEXT)
                    .setDroppedReason(Causes.truncate(result.droppedReason(), SHORT_RESULT_MAX))
                    .build();
        }

        /** @param lost the offsets that the failure is about; none: all */
        void complete(@Nullable GqException failure, List<LostRecords> lost) {
            for (int i = 0; i < done.size(); i++) {
                long offset = from + i;
                boolean failed = lost.isEmpty()
                        || lost.stream().anyMatch(one -> one.getFromOffset() <= offset && offset < one.getToOffset());
                if (failure == null || !failed) {
                    done.get(i).complete(null);
                } else {
                    done.get(i).completeExceptionally(failure);
                }
            }
        }
    }

    /** Settlements that another request carries. Its sender passes on their result, or the request's failure, on the client's loop. */
    record Carried(List<Settlement> settlements, BiConsumer<@Nullable SettleResponse, @Nullable Throwable> responded) {
        static final Carried NONE = new Carried(List.of(), (response, failure) -> {});
    }

    /** @param stepsLinger whenever it is true, {@link #sendWithSteps} must follow */
    Settlements(QueueSource source, QueueCalls calls, BooleanSupplier stepsLinger) {
        this.stepsLinger = stepsLinger;
        this.source = source;
        this.calls = calls;
        this.retry = new Retry(source.runtime().loop(), source.runtime().newBackoff(), this::sendAll);
    }

    /** Returns a future that fails with LEASE_LOST if the worker no longer holds the record. */
    CompletableFuture<Void> submit(SettlementKind kind, QueueRecord record, Duration delay, String cause) {
        return submit(kind, record, delay, cause, JobResult.Kind.UNMARKED, failure -> {});
    }

    CompletableFuture<Void> complete(QueueRecord record, JobResult result) {
        return submit(
                SettlementKind.SETTLEMENT_KIND_ACKNOWLEDGE,
                record,
                Duration.ZERO,
                result.text(),
                result.kind(),
                failure -> {});
    }

    /** Acknowledges a record and only logs a failure. Unlike a callback on the result, that lets the broker defer it. */
    CompletableFuture<Void> acknowledgeLogged(QueueRecord record) {
        return submit(
                SettlementKind.SETTLEMENT_KIND_ACKNOWLEDGE,
                record,
                Duration.ZERO,
                "",
                JobResult.Kind.UNMARKED,
                failure -> logFailure(record, failure));
    }

    static void logFailure(QueueRecord record, Throwable failure) {
        LOG.warn("settlement failed, record may be redelivered record={} cause={}", record, failure.toString());
    }

    private CompletableFuture<Void> submit(
            SettlementKind kind,
            QueueRecord record,
            Duration delay,
            String cause,
            JobResult.Kind resultKind,
            Consumer<Throwable> onFailure) {
        return submit(
                kind,
                record.record().partition(),
                record.record().offset(),
                record.token(),
                delay,
                cause,
                resultKind,
                record.lease().duration,
                record.lease().suspect(),
                onFailure);
    }

    /** Submits a settlement whose failure is harmless, because the expiry of the lease redelivers the record. */
    void submitQuietly(SettlementKind kind, int partition, long offset, long token, String cause) {
        var unused = submit(
                kind,
                partition,
                offset,
                token,
                Duration.ZERO,
                cause,
                JobResult.Kind.UNMARKED,
                source.lease(),
                false,
                failure -> {});
    }

    private CompletableFuture<Void> submit(
            SettlementKind kind,
            int partition,
            long offset,
            long token,
            Duration delay,
            String cause,
            JobResult.Kind resultKind,
            Duration lease,
            boolean awaited,
            Consumer<Throwable> onFailure) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        long deadline = source.now() + lease.toNanos();
        String text = kind == SettlementKind.SETTLEMENT_KIND_ACKNOWLEDGE
                ? Causes.truncate(cause, RESULT_MAX)
                : Causes.abbreviate(cause, CAUSE_MAX);
        Pending pending = new Pending(kind, partition, offset, token, delay.toMillis(), text, deadline);
        pending.awaited = awaited;
        pending.resultKind = resultKind;
        synchronized (this) {
            open++;
            Pending last = waiting.isEmpty() ? null : waiting.get(waiting.size() - 1);
            if (last != null && last.continuedBy(pending)) {
                last.to = pending.to;
                last.done.add(done);
            } else {
                pending.done.add(done);
                waiting.add(pending);
            }
        }
        Futures.whenDone(done, (responded, failure) -> {
            responded();
            if (failure != null) {
                onFailure.accept(failure);
            }
        });
        sendSoon();
        return done;
    }

    /** Uses the stream for its broker's settlements, and makes {@link #await} wait until it is {@link #closed}. */
    synchronized void opened(CreditStream stream) {
        streams.put(stream.address, stream);
        open++;
    }

    synchronized void closed(CreditStream stream) {
        streams.remove(stream.address, stream);
        responded();
    }

    /** Defers sending to the loop, so that settlements submitted meanwhile share the request. */
    private void sendSoon() {
        synchronized (this) {
            if (sending) {
                return;
            }
            sending = true;
        }
        source.runtime().loop().execute(this::send);
    }

    private synchronized void responded() {
        if (--open == 0) {
            notifyAll();
        }
    }

    /** Waits until every settlement has a response or the timeout expires. */
    synchronized void await(Duration timeout) throws InterruptedException {
        long deadline = source.now() + timeout.toNanos();
        while (open > 0 && deadline - source.now() > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, deadline - source.now());
        }
    }

    private void sendAll() {
        synchronized (this) {
            waiting.forEach(pending -> pending.backingOff = false);
        }
        send();
    }

    private void send() {
        synchronized (this) {
            sending = false;
        }
        if (!stepsLinger.getAsBoolean()) {
            take().forEach(this::send);
        }
    }

    /** Returns the settlements for the brokers that are about to receive steps, and sends those for the others. */
    Map<BrokerAddress, Carried> sendWithSteps(Set<BrokerAddress> brokers) {
        Map<BrokerAddress, Carried> carried = new HashMap<>();
        take().forEach((leader, pending) -> {
            if (brokers.contains(leader)) {
                carried.put(leader, carry(leader, pending));
            } else {
                send(leader, pending);
            }
        });
        return carried;
    }

    private synchronized Carried carry(BrokerAddress leader, List<Pending> pending) {
        busy.add(leader);
        return new Carried(
                pending.stream().map(Pending::toProto).toList(),
                (response, failure) -> responded(leader, pending, false, response, failure));
    }

    /** Removes the settlements that can be sent now, and fails those that have waited too long for a leader. */
    private Map<BrokerAddress, List<Pending>> take() {
        Map<BrokerAddress, List<Pending>> byBroker = new HashMap<>();
        Map<BrokerAddress, Integer> texts = new HashMap<>();
        List<Pending> late = new ArrayList<>();
        boolean leaderless = false;
        synchronized (this) {
            List<Pending> left = new ArrayList<>();
            boolean deferrable = waiting.stream().allMatch(this::isDeferrable);
            for (Pending pending : waiting) {
                BrokerAddress leader = source.leader(pending.partition).orElse(null);
                if (leader == null && pending.deadline - source.now() <= 0) {
                    late.add(pending);
                } else if (leader == null
                        || pending.backingOff
                        || busy.contains(leader)
                        || (deferrable && deferred.getOrDefault(leader, 0) >= DEFERRED_MAX)
                        || texts.getOrDefault(leader, 0) >= TEXTS_MAX) {
                    leaderless |= leader == null;
                    left.add(pending);
                } else {
                    byBroker.computeIfAbsent(leader, l -> new ArrayList<>()).add(pending);
                    texts.merge(leader, pending.cause.length(), Integer::sum);
                }
            }
            waiting.clear();
            waiting.addAll(left);
        }
        late.forEach(pending -> pending.complete(
                new GqException(
                        ErrorCode.LEADER_NOT_AVAILABLE,
                        source.topic() + "-" + pending.partition + ": no leader is known, and the lease has expired"),
                List.of()));
        if (leaderless) {
            backOff();
        }
        return byBroker;
    }

    private boolean isDeferrable(Pending pending) {
        return !observed && unobserved >= UNOBSERVED_MIN && pending.isPlainAcknowledgement();
    }

    private void backOff() {
        source.runtime().metadata().requestRefresh();
        retry.later();
    }

    private void send(BrokerAddress leader, List<Pending> pending) {
        List<Settlement> settlements = pending.stream().map(Pending::toProto).toList();
        CreditStream stream;
        synchronized (this) {
            stream = streams.get(leader);
        }
        boolean deferrable = pending.stream().allMatch(this::isDeferrable);
        CompletableFuture<SettleResponse> streamed = stream == null ? null : stream.settle(settlements, deferrable);
        boolean defers = deferrable && streamed != null;
        synchronized (this) {
            if (defers) {
                deferred.merge(leader, 1, Integer::sum);
            } else {
                busy.add(leader);
            }
        }
        if (streamed != null) {
            Futures.whenDone(streamed, (response, failure) -> responded(leader, pending, defers, response, failure));
            return;
        }
        SettleRequest request = SettleRequest.newBuilder()
                .setQueue(source.queue())
                .addAllSettlements(settlements)
                .build();
        Futures.whenDone(
                calls.settle(leader, request, source.runtime().config().requestTimeout()),
                (response, failure) ->
                        source.runtime().loop().execute(() -> responded(leader, pending, false, response, failure)));
    }

    /** Returns true if a request that is safe to repeat may succeed later. */
    static boolean isTransient(GqException reason) {
        return reason.retriable()
                || reason.outcomeUnknown()
                || reason.code() == ErrorCode.BROKER_UNAVAILABLE
                || reason.code() == ErrorCode.UNKNOWN_QUEUE; // by a broker that has just started
    }

    private static List<LostRecords> lost(SettleResponse response, int settlement) {
        return response.getLostList().stream()
                .filter(one -> one.getSettlement() == settlement)
                .toList();
    }

    private void responded(
            BrokerAddress leader,
            List<Pending> pending,
            boolean wasDeferred,
            @Nullable SettleResponse response,
            @Nullable Throwable failure) {
        if (!observed && pending.stream().anyMatch(Pending::isPlainAcknowledgement)) {
            observed = pending.stream().anyMatch(one -> one.isPlainAcknowledgement() && one.isObserved());
            unobserved = Math.min(UNOBSERVED_MIN, unobserved + 1);
        }
        List<Pending> repeated = new ArrayList<>();
        for (int i = 0; i < pending.size(); i++) {
            Pending one = pending.get(i);
            GqException reason = failure == null ? null : Errors.fromCall("settle", failure);
            if (response != null && i < response.getErrorsCount()) {
                Error error = response.getErrors(i);
                reason = error.getName().isEmpty() ? null : Errors.fromWire(error);
            }
            if (reason != null && isTransient(reason) && one.deadline - source.now() > 0) {
                one.backingOff = true;
                repeated.add(one);
            } else {
                one.complete(reason, response == null ? List.of() : lost(response, i));
            }
        }
        synchronized (this) {
            if (wasDeferred) {
                deferred.merge(leader, -1, Integer::sum);
            } else {
                busy.remove(leader);
            }
            waiting.addAll(0, repeated);
        }
        if (repeated.isEmpty()) {
            retry.succeeded();
        } else {
            backOff();
        }
        send();
    }
}
