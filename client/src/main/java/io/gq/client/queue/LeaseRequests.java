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

/** Keeps at most one lease request in flight to each partition leader, with backoff after failures. Thread-safe. */
final class LeaseRequests {

    private static final Duration WAIT = Duration.ofSeconds(10);
    /** How long UNKNOWN_QUEUE is tolerated, because a broker that has just started may have stale metadata. */
    private static final Duration UNKNOWN_MAX = Duration.ofSeconds(10);

    private static final int RECORDS_MAX = 10_000;
    private static final int BYTES_MAX = 4 << 20;
    private static final int NO_LEADER = 0;

    /** Called on the client's loop, without this object's monitor. */
    interface Listener {
        /** Reports that another request may be sent. The list is empty if nothing was leased. */
        void received(List<QueueRecord> records);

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
    private final Map<Integer, Retry> retries = new HashMap<>();
    /** For each broker, the priority of the last record that it returned, unless that was 0. */
    private final Map<Integer, Integer> lastPriority = new HashMap<>();

    private long unknownSince;

    LeaseRequests(QueueSource source, QueueCalls calls, Settlements settlements, Listener listener) {
        this.source = source;
        this.calls = calls;
        this.settlements = settlements;
        this.decoder = new LeaseDecoder(source, settlements);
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
                send(node, address, each);
            }
        });
    }

    private void send(int node, BrokerAddress address, int records) {
        long number = source.runtime().outside().random().nextLong(1, Long.MAX_VALUE);
        LeaseRequest message = LeaseRequest.newBuilder()
                .setCall(number)
                .setQueue(source.queue())
                .setWorker(source.worker())
                .setRecordsMax(records)
                .setBytesMax(BYTES_MAX)
                .setWaitMs((int) WAIT.toMillis())
                .addAllTags(source.tags())
                .addAllTypes(source.types())
                .setConfirmsStart(true)
                .build();
        Duration timeout = WAIT.plus(source.runtime().config().requestTimeout());
        Request request =
                new Request(node, number, source.ledBy(node), source.now(), calls.lease(address, message, timeout));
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
            unknownSince = 0;
            retry(request.node()).succeeded();
            int priority =
                    records.isEmpty() ? 0 : records.get(records.size() - 1).priority();
            lastPriority.compute(request.node(), (node, before) -> priority == 0 ? null : priority);
        }
        listener.received(records);
    }

    private void failed(Request request, GqException failure) {
        synchronized (this) {
            if (!inFlight.remove(request.node(), request)) {
                return;
            }
            boolean uncertain = failure.outcomeUnknown() || failure.code() == ErrorCode.BROKER_UNAVAILABLE;
            if (uncertain) {
                disclaim(request);
            }
            if (uncertain || failure.retriable() || (failure.code() == ErrorCode.UNKNOWN_QUEUE && mayBeKnownSoon())) {
                backOff(request.node());
                return;
            }
        }
        listener.failed(failure);
    }

    synchronized void cancelAll() {
        for (Request request : inFlight.values()) {
            request.call().cancel(false);
            disclaim(request);
        }
        inFlight.clear();
    }

    /** Releases whatever the request was granted, so that other workers need not wait for the leases to expire. */
    private void disclaim(Request request) {
        for (int partition : request.partitions()) {
            settlements.submitQuietly(SettlementKind.SETTLEMENT_KIND_UNRECEIVED, partition, 0, request.number(), "");
        }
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
