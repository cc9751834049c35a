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
import org.jspecify.annotations.Nullable;

/**
 * Sends settlements to the partition leaders. One request is in flight to each broker, and settlements submitted
 * meanwhile share the next one. Transient failures are retried for the duration of the lease. Thread-safe.
 */
final class Settlements {

    /** The largest range of failed records that a broker accepts. */
    private static final int RANGE_MAX = 500;
    /** Keeps a request below the broker's size limit. The last text may exceed it. */
    private static final int TEXTS_MAX = 256 << 10;
    /** The length at which brokers truncate a cause. */
    private static final int CAUSE_MAX = 500;

    private static final int RESULT_MAX = 4_000;

    private final QueueSource source;
    private final QueueCalls calls;
    private final Retry retry;

    @GuardedBy("this")
    private final List<Pending> waiting = new ArrayList<>();

    @GuardedBy("this")
    private final Set<BrokerAddress> busy = new HashSet<>();

    @GuardedBy("this")
    private boolean sending;

    /** The number of settlements without a final response. */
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
                    && next.partition == partition
                    && next.from == to
                    && to - from < RANGE_MAX
                    && next.token == token
                    && next.delayMs == delayMs
                    && next.cause.equals(cause);
        }

        Settlement toProto() {
            return Settlement.newBuilder()
                    .setKind(kind)
                    .setPartition(partition)
                    .setFromOffset(from)
                    .setToOffset(to)
                    .setToken(token)
                    .setDelayMs(delayMs)
                    .setCause(cause)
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

    Settlements(QueueSource source, QueueCalls calls) {
        this.source = source;
        this.calls = calls;
        this.retry = new Retry(source.runtime().loop(), source.runtime().newBackoff(), this::sendAll);
    }

    /** Returns a future that fails with LEASE_LOST if the worker no longer holds the record. */
    CompletableFuture<Void> submit(SettlementKind kind, QueueRecord record, Duration delay, String cause) {
        return submit(
                kind,
                record.record().partition(),
                record.record().offset(),
                record.token(),
                delay,
                cause,
                record.lease().duration);
    }

    /** Submits a settlement whose failure is harmless, because the expiry of the lease redelivers the record. */
    void submitQuietly(SettlementKind kind, int partition, long offset, long token, String cause) {
        var unused = submit(kind, partition, offset, token, Duration.ZERO, cause, source.lease());
    }

    private CompletableFuture<Void> submit(
            SettlementKind kind, int partition, long offset, long token, Duration delay, String cause, Duration lease) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        long deadline = source.now() + lease.toNanos();
        String text = kind == SettlementKind.SETTLEMENT_KIND_ACKNOWLEDGE
                ? Causes.truncate(cause, RESULT_MAX)
                : Causes.abbreviate(cause, CAUSE_MAX);
        Pending pending = new Pending(kind, partition, offset, token, delay.toMillis(), text, deadline);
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
        Futures.whenDone(done, (responded, failure) -> responded());
        sendSoon();
        return done;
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
        open--;
        notifyAll();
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
        Map<BrokerAddress, List<Pending>> byBroker = new HashMap<>();
        Map<BrokerAddress, Integer> texts = new HashMap<>();
        List<Pending> late = new ArrayList<>();
        boolean leaderless = false;
        synchronized (this) {
            sending = false;
            List<Pending> left = new ArrayList<>();
            for (Pending pending : waiting) {
                BrokerAddress leader = source.leader(pending.partition).orElse(null);
                if (leader == null && pending.deadline - source.now() <= 0) {
                    late.add(pending);
                } else if (leader == null
                        || pending.backingOff
                        || busy.contains(leader)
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
            busy.addAll(byBroker.keySet());
        }
        byBroker.forEach(this::send);
        late.forEach(pending -> pending.complete(
                new GqException(
                        ErrorCode.LEADER_NOT_AVAILABLE,
                        source.topic() + "-" + pending.partition + ": no leader is known, and the lease has expired"),
                List.of()));
        if (leaderless) {
            backOff();
        }
    }

    private void backOff() {
        source.runtime().metadata().requestRefresh();
        retry.later();
    }

    private void send(BrokerAddress leader, List<Pending> pending) {
        SettleRequest.Builder request = SettleRequest.newBuilder().setQueue(source.queue());
        pending.forEach(one -> request.addSettlements(one.toProto()));
        Futures.whenDone(
                calls.settle(leader, request.build(), source.runtime().config().requestTimeout()),
                (response, failure) ->
                        source.runtime().loop().execute(() -> responded(leader, pending, response, failure)));
    }

    private static List<LostRecords> lost(SettleResponse response, int settlement) {
        return response.getLostList().stream()
                .filter(one -> one.getSettlement() == settlement)
                .toList();
    }

    private void responded(
            BrokerAddress leader,
            List<Pending> pending,
            @Nullable SettleResponse response,
            @Nullable Throwable failure) {
        List<Pending> repeated = new ArrayList<>();
        for (int i = 0; i < pending.size(); i++) {
            Pending one = pending.get(i);
            GqException reason = failure == null ? null : Errors.fromCall("settle", failure);
            if (response != null && i < response.getErrorsCount()) {
                Error error = response.getErrors(i);
                reason = error.getName().isEmpty() ? null : Errors.fromWire(error);
            }
            boolean retriable = reason != null
                    && (reason.retriable()
                            || reason.outcomeUnknown()
                            || reason.code() == ErrorCode.BROKER_UNAVAILABLE
                            || reason.code() == ErrorCode.UNKNOWN_QUEUE) // by a broker that has just started
                    && one.deadline - source.now() > 0;
            if (retriable) {
                one.backingOff = true;
                repeated.add(one);
            } else {
                one.complete(reason, response == null ? List.of() : lost(response, i));
            }
        }
        synchronized (this) {
            busy.remove(leader);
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
