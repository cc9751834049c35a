package io.gq.console.api;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.gq.console.http.Inputs;
import io.gq.console.http.Request;
import io.gq.console.http.Routes;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.gateway.cluster.Async;
import io.gq.gateway.cluster.Cluster;
import io.gq.gateway.cluster.Deadline;
import io.gq.gateway.cluster.Peers;
import io.gq.gateway.cluster.Problem;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Streams server-sent events. A stream produces an event only after the previous one was written. */
final class EventsResource {

    private static final int STREAMS_MAX = 32;
    private static final Duration LIFETIME = Duration.ofSeconds(25);
    private static final Duration TICK = Duration.ofMillis(250);

    private final Cluster cluster;
    private final ClusterResource overview;
    private final RatesResource rates;
    private final RecordsResource records;
    private final Semaphore streams = new Semaphore(STREAMS_MAX);
    private final AtomicLong changes = new AtomicLong();
    private final AtomicBoolean subscribed = new AtomicBoolean();

    EventsResource(Cluster cluster, ClusterResource overview, RatesResource rates, RecordsResource records) {
        this.cluster = cluster;
        this.overview = overview;
        this.rates = rates;
        this.records = records;
    }

    void register(Routes routes) {
        routes.get(Routes.EVENTS, this::stream, "topic", "after", "partition", "key", "q");
    }

    private CompletableFuture<?> stream(Request request) {
        Inputs.check(
                request.query("topic") != null
                        || Stream.of("after", "partition", "key", "q").allMatch(name -> request.query(name) == null),
                "Record filters and cursors require the parameter topic.");
        if (subscribed.compareAndSet(false, true)) {
            cluster.local().cluster().onNews(changes::incrementAndGet);
        }
        EventStream stream = new EventStream(request);
        if (!streams.tryAcquire()) {
            throw new BrokerException(
                    ErrorCode.THROTTLED, "This broker already serves " + STREAMS_MAX + " event streams.");
        }
        return Async.repeat(stream::tick)
                .exceptionallyCompose(failure -> stream.started
                        ? request.sendEvent("problem", null, Problem.of(failure))
                        : failedFuture(failure))
                .whenComplete((done, failure) -> streams.release());
    }

    private final class EventStream {
        private final Request request;
        private final Deadline end = cluster.deadline(LIFETIME);
        private boolean started;
        private @Nullable String cursor;
        private List<Integer> unavailable = List.of();
        private List<RecordSearch.Waiting> waiting = List.of();
        private List<Object> lastState = List.of();
        private ClusterResource.@Nullable Overview lastOverview;
        private long lastSampleMs;

        EventStream(Request request) {
            this.request = request;
            String resumed = request.header("Last-Event-ID");
            cursor = resumed == null || resumed.isEmpty() ? request.query("after") : resumed;
        }

        CompletableFuture<Boolean> tick() {
            boolean recordsOnly = request.query("topic") != null && !cluster.mayDescribe(request.principal());
            return sendRecords()
                    .thenCompose(none ->
                            recordsOnly ? completedFuture(null) : sendCluster().thenCompose(sent -> sendRates()))
                    .thenCompose(none -> cluster.delay(TICK))
                    .thenApply(none -> !end.passed() && !request.closed().isDone());
        }

        private CompletableFuture<Void> sendRecords() {
            String topic = request.query("topic");
            if (topic == null) {
                return completedFuture(null);
            }
            RecordSearch search = records.tail(request, topic, cursor);
            return search.run().thenCompose(page -> {
                boolean unchanged = started
                        && search.cursor().equals(cursor)
                        && page.waiting().equals(waiting)
                        && page.unavailablePartitions().equals(unavailable);
                waiting = page.waiting();
                cursor = search.cursor();
                unavailable = page.unavailablePartitions();
                return unchanged ? completedFuture(null) : send("records", page);
            });
        }

        /** Describing a large cluster is costly, so it waits for a known change or for the next rate sample. */
        private CompletableFuture<Void> sendCluster() {
            Peers peers = cluster.backend().peers();
            List<Object> state = List.of(
                    changes.get(),
                    peers.brokers().stream().filter(peers::reachable).toList());
            boolean changed = !state.equals(lastState);
            if (!changed && rates.latestMs() == lastSampleMs) {
                return completedFuture(null);
            }
            ClusterResource.Overview before = lastOverview;
            lastState = state;
            lastOverview = overview.overview(request.principal());
            return changed || !lastOverview.equals(before) ? send("cluster", lastOverview) : completedFuture(null);
        }

        private CompletableFuture<Void> sendRates() {
            long latestMs = rates.latestMs();
            if (latestMs == lastSampleMs) {
                return completedFuture(null);
            }
            lastSampleMs = latestMs;
            return rates.between(request.principal(), latestMs, latestMs)
                    .thenCompose(found -> found.samples().isEmpty()
                            ? completedFuture(null)
                            : send("rates", found.samples().get(0)));
        }

        private CompletableFuture<Void> send(String name, Object data) {
            started = true;
            return cluster.onWorker(request.sendEvent(name, name.equals("records") ? cursor : null, data));
        }
    }
}
