package io.gq.bench.load;

import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.admin.Admin;
import io.gq.client.admin.NewRoute;
import io.gq.client.admin.NewTopic;
import io.gq.client.admin.RouteDescription;
import io.gq.client.admin.RouteRules;
import io.gq.client.admin.Routes;
import io.gq.client.consumer.Consumer;
import io.gq.client.producer.Producer;
import io.gq.client.producer.ProducerRecord;
import io.gq.core.ErrorCode;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;

/**
 * Fills a topic at full speed, then routes all of it by header to two topics, and compares the two rates. The phases do not overlap, so
 * that neither takes processor time from the other.
 */
final class RouteLoad {
    private static final List<String> KINDS = List.of("a", "b");
    private static final Duration POLL = Duration.ofMillis(50);
    private static final Duration PROGRESS_TIMEOUT = Duration.ofMinutes(1);

    private final GqClient client;
    private final LoadSpec spec;
    private final long records;
    private final String route;

    private RouteLoad(GqClient client, LoadSpec spec, long records) {
        this.client = client;
        this.spec = spec;
        this.records = records;
        this.route = spec.topic();
    }

    /** Rates are in records per second. */
    record Result(long records, double produceRate, double routeRate) {
        Map<String, Object> json() {
            Map<String, Object> json = new LinkedHashMap<>();
            json.put("records", records);
            json.put("produce_records_per_s", produceRate);
            json.put("route_records_per_s", routeRate);
            json.put("ratio", routeRate / produceRate);
            return json;
        }

        String text() {
            return String.format(
                    Locale.ROOT,
                    "routes: %,d records; produced %,.0f records/s, routed by header %,.0f records/s; ratio %.2f%n",
                    records,
                    produceRate,
                    routeRate,
                    routeRate / produceRate);
        }
    }

    /** Measures the second of two equal rounds; the first one warms up the clients and brokers. */
    static Result run(GqClient client, LoadSpec spec, BenchOptions options, long records) {
        RouteLoad load = new RouteLoad(client, spec, records);
        Admin admin = client.admin();
        Deque<Runnable> cleanup = new ArrayDeque<>();
        try {
            RouteRules rules = RouteRules.firstMatch();
            for (String kind : KINDS) {
                admin.createTopic(
                        new NewTopic(load.target(kind), options.partitions, options.replicas, options.config));
                cleanup.push(() -> admin.deleteTopic(load.target(kind)));
                rules = rules.when("header:kind = " + kind, load.target(kind));
            }
            RouteDescription route = admin.routes().create(new NewRoute(load.route, spec.topic(), rules));
            cleanup.push(() -> admin.deleteTopic(route.rules().deadLetterTopic()));
            cleanup.push(() -> admin.routes().delete(route.name()));
            Result unused = load.round(1);
            return load.round(2);
        } finally {
            if (!options.keep) {
                cleanup.forEach(Runnable::run);
            }
        }
    }

    private Result round(int number) {
        Routes routes = client.admin().routes();
        routes.pause(route);
        long started = System.nanoTime();
        produce();
        long produced = System.nanoTime();
        routes.resume(route);
        awaitRouted(routes);
        long routed = System.nanoTime();
        long copies = copies();
        if (copies != number * records) {
            throw new GqException(
                    ErrorCode.INTERNAL,
                    "The targets have " + copies + " records, but " + number * records + " were produced.");
        }
        return new Result(records, records * 1e9 / (produced - started), records * 1e9 / (routed - produced));
    }

    private void produce() {
        Producer.Builder builder = client.producer();
        spec.options().batchBytes().ifPresent(builder::batchBytes);
        spec.options().linger().ifPresent(builder::linger);
        AtomicReference<Throwable> failure = new AtomicReference<>();
        try (Producer producer = builder.build()) {
            for (long i = 0; i < records && failure.get() == null; i++) {
                var unused = producer.send(
                                ProducerRecord.of(spec.topic(), spec.payloads().at(i))
                                        .header("kind", KINDS.get((int) (i % KINDS.size()))))
                        .whenComplete((sent, cause) -> failure.compareAndSet(null, cause));
            }
            producer.flush();
        }
        if (failure.get() != null) {
            throw failure.get() instanceof GqException known ? known : new IllegalStateException(failure.get());
        }
    }

    private void awaitRouted(Routes routes) {
        long lowest = Long.MAX_VALUE;
        long progressedNs = System.nanoTime();
        while (lowest > 0) {
            LockSupport.parkNanos(POLL.toNanos());
            long lag = routes.describe(route).lag().orElse(lowest);
            if (lag < lowest) {
                lowest = lag;
                progressedNs = System.nanoTime();
            } else if (System.nanoTime() - progressedNs > PROGRESS_TIMEOUT.toNanos()) {
                throw new GqException(ErrorCode.TIMEOUT, "Route '" + route + "' has made no progress for a minute.");
            }
        }
    }

    private long copies() {
        try (Consumer consumer = client.consumer().build()) {
            return KINDS.stream()
                    .flatMap(kind -> consumer.endOffsets(consumer.partitionsOf(target(kind))).values().stream())
                    .mapToLong(Long::longValue)
                    .sum();
        }
    }

    private String target(String kind) {
        return route + "-" + kind;
    }
}
