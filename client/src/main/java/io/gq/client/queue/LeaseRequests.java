package io.gq.client.queue;

import io.gq.client.BrokerAddress;
import io.gq.client.GqException;
import io.gq.client.internal.Errors;
import io.gq.client.internal.Futures;
import io.gq.client.internal.QueueCalls;
import io.gq.client.internal.Retry;
import io.gq.core.ErrorCode;
import io.gq.proto.v1.LeaseRequest;
import io.gq.proto.v1.LeaseResponse;
import io.gq.proto.v1.SettlementKind;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Requests records from each partition leader, with backoff after failures: as credit on a stream, or with one lease call at a time if the
 * broker rejects streams. Thread-safe.
 */
final class LeaseRequests implements CreditStream.Listener {

    private static final Duration WAIT = Duration.ofSeconds(10);
    /** How long UNKNOWN_QUEUE is tolerated, because a broker that has just started may have stale metadata. */
    private static final Duration UNKNOWN_MAX = Duration.ofSeconds(10);

    /** How long lease calls are used before a stream is tried again, because the cluster may have been upgraded. */
    private static final Duration CALLS_FOR = Duration.ofMinutes(1);

    private static final int RECORDS_MAX = 10_000;
    private static final int BYTES_MAX = 4 << 20;
    private static final int NO_LEADER = 0;

    /** Called on the client's loop, without this object's monitor. */
    interface Listener {
        /** Reports that another request may be sent. The list is empty if nothing was leased. */
        void received(List<QueueRecord> records);

        /** As {@link CreditStream.Listener#unreadable}. */
        void unreadable(GqException cause);

        void failed(GqException permanent);
    }

    private record Request(
            int node, long number, List<Integer> partitions, long sentAt, CompletableFuture<LeaseResponse> call) {}

    private final QueueSource source;
    private final QueueCalls calls;
    private final Settlements settlements;
    private final LeaseDecoder decoder;
    private final Listener listener;
    private final Map<Integer, Request> inFlight = new HashMap<>();
    private final Map<Integer, CreditStream> streams = new HashMap<>();
    private final Map<Integer, Long> streamRejectedAt = new HashMap<>();
    private final Map<Integer, Retry> retries = new HashMap<>();
    /** For each broker, the priority of the last record that it returned, unless that was 0. */
    private final Map<Integer, Integer> lastPriority = new HashMap<>();

    private long unknownSince;

    LeaseRequests(QueueSource source, QueueCalls calls, Settlements settlements, Listener listener) {
        this.source = source;
        this.calls = calls;
        this.settlements = settlements;
        this.decoder = new LeaseDecoder(source, settlements, listener::failed);
        this.listener = listener;
    }

    /** Divides a number of records among the leaders, and requests a share from each one that is not busy. */
    synchronized void request(int records) {
        request(records, node -> true);
    }

    /** Requests records only from the leaders that probably have some above the given priority. */
    synchronized void requestAbove(int priority, int records) {
        if (!lastPriority.isEmpty()) {
            request(records, node -> lastPriority.getOrDefault(node, 0) > priority);
        }
    }

    private void request(int records, IntPredicate nodes) {
        Map<Integer, BrokerAddress> leaders = source.leaders();
        if (leaders.isEmpty()) {
            backOff(NO_LEADER);
            return;
        }
        retry(NO_LEADER).succeeded();
        int each = Math.min(RECORDS_MAX, Math.max(1, records / leaders.size()));
        leaders.forEach((node, address) -> {
            if (!inFlight.containsKey(node) && !retry(node).waiting() && nodes.test(node)) {
                Long rejectedAt = streamRejectedAt.get(node);
                if (rejectedAt != null && source.now() - rejectedAt < CALLS_FOR.toNanos()) {
                    send(node, address, each);
                } else if (streams.containsKey(node)) {
                    streams.get(node).grant(each);
                } else {
                    open(node, address, each);
                }
            }
        });
    }

    private void open(int node, BrokerAddress address, int records) {
        CreditStream stream = new CreditStream(source, node, address, message(RECORDS_MAX), this);
        settlements.opened(stream);
        streams.put(node, stream);
        stream.grant(records);
        stream.start();
    }

    @Override
    public void delivered(CreditStream stream, LeaseResponse lease, long leasedAt) {
        List<QueueRecord> records = decoder.records(lease, leasedAt);
        succeeded(stream.node, records);
        listener.received(records);
        stream.review();
    }

    @Override
    public void unreadable(GqException cause) {
        listener.unreadable(cause);
    }

    @Override
    public void lapsing(CreditStream stream) {
        listener.received(List.of());
        stream.review();
    }

    @Override
    public void ended(CreditStream stream, @Nullable GqException failure) {
        boolean rejected = failure != null && !stream.confirmed() && failure.code() == ErrorCode.UNSUPPORTED_VERSION;
        if (failure != null && (stream.confirmed() || isUncertain(failure))) {
            stream.lastTokens().forEach((partition, token) -> disclaim(stream.number(), partition, token));
        }
        settlements.closed(stream);
        synchronized (this) {
            if (!streams.remove(stream.node, stream) || failure == null) {
                return;
            }
            if (rejected) {
                streamRejectedAt.put(stream.node, source.now());
            } else if (stream.confirmed() || isTransient(failure)) { // a permanent failure rejects the next stream too
                if (stream.confirmed()) {
                    unknownSince = 0;
                }
                backOff(stream.node);
                return;
            }
        }
        if (rejected) {
            listener.received(List.of());
        } else {
            listener.failed(failure);
        }
    }

    private LeaseRequest message(int records) {
        return LeaseRequest.newBuilder()
                .setCall(source.runtime().outside().random().nextLong(1, Long.MAX_VALUE))
                .setQueue(source.queue())
                .setWorker(source.worker())
                .setRecordsMax(records)
                .setBytesMax(BYTES_MAX)
                .setWaitMs((int) WAIT.toMillis())
                .addAllTags(source.tags())
                .addAllTypes(source.types())
                .setConfirmsStart(true)
                .build();
    }

    private void send(int node, BrokerAddress address, int records) {
        LeaseRequest message = message(records);
        Duration timeout = WAIT.plus(source.runtime().config().requestTimeout());
        Request request = new Request(
                node, message.getCall(), source.ledBy(node), source.now(), calls.lease(address, message, timeout));
        inFlight.put(node, request);
        Futures.whenDone(
                request.call(),
                (response, failure) -> source.runtime().loop().execute(() -> {
                    if (response != null) {
                        responded(request, response);
                    } else {
                        failed(request, Errors.fromCall("lease", Objects.requireNonNull(failure)));
                    }
                }));
    }

    private void responded(Request request, LeaseResponse response) {
        List<QueueRecord> records = decoder.records(response, request.sentAt());
        synchronized (this) {
            if (!inFlight.remove(request.node(), request)) {
                return;
            }
            succeeded(request.node(), records);
        }
        listener.received(records);
    }

    private synchronized void succeeded(int node, List<QueueRecord> records) {
        unknownSince = 0;
        retry(node).succeeded();
        int priority = records.isEmpty() ? 0 : records.get(records.size() - 1).priority();
        lastPriority.compute(node, (same, before) -> priority == 0 ? null : priority);
    }

    private void failed(Request request, GqException failure) {
        synchronized (this) {
            if (!inFlight.remove(request.node(), request)) {
                return;
            }
            if (isUncertain(failure)) {
                disclaim(request);
            }
            if (isTransient(failure)) {
                backOff(request.node());
                return;
            }
        }
        listener.failed(failure);
    }

    private static boolean isUncertain(GqException failure) {
        return failure.outcomeUnknown() || failure.code() == ErrorCode.BROKER_UNAVAILABLE;
    }

    private boolean isTransient(GqException failure) {
        return isUncertain(failure)
                || failure.retriable()
                || (failure.code() == ErrorCode.UNKNOWN_QUEUE && mayBeKnownSoon());
    }

    /** Records that are on their way on a stream still reach the listener. */
    synchronized void cancelAll() {
        streams.values().forEach(CreditStream::finish);
        streams.clear();
        for (Request request : inFlight.values()) {
            request.call().cancel(false);
            disclaim(request);
        }
        inFlight.clear();
    }

    /** Releases whatever the request was granted, so that other workers need not wait for the leases to expire. */
    private void disclaim(Request request) {
        for (int partition : request.partitions()) {
            disclaim(request.number(), partition, 0);
        }
    }

    /** @param lastToken of the last lease that was received from the partition, or 0 */
    private void disclaim(long call, int partition, long lastToken) {
        SettlementKind kind = lastToken == 0
                ? SettlementKind.SETTLEMENT_KIND_UNRECEIVED
                : SettlementKind.SETTLEMENT_KIND_UNRECEIVED_AFTER;
        settlements.submitQuietly(kind, partition, lastToken, call, "");
    }

    private boolean mayBeKnownSoon() {
        if (unknownSince == 0) {
            unknownSince = source.now();
        }
        return source.now() - unknownSince < UNKNOWN_MAX.toNanos();
    }

    private void backOff(int node) {
        source.runtime().metadata().requestRefresh();
        retry(node).later();
    }

    private Retry retry(int node) {
        return retries.computeIfAbsent(
                node,
                n -> new Retry(
                        source.runtime().loop(), source.runtime().newBackoff(), () -> listener.received(List.of())));
    }
}
