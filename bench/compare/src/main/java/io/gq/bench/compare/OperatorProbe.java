package io.gq.bench.compare;

import io.gq.client.GqClient;
import io.gq.client.GqException;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAccumulator;

/** Every second, asks each broker whether it is ready and the cluster for its description, as an orchestrator and an operator would. */
final class OperatorProbe implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final GqCluster cluster;
    private final GqClient client;
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final LongAccumulator slowestNanos = new LongAccumulator(Math::max, 0);
    private final AtomicInteger failures = new AtomicInteger();

    private interface Check {
        boolean passes() throws IOException, InterruptedException;
    }

    OperatorProbe(GqCluster cluster) {
        this.cluster = cluster;
        this.client = GqClient.builder().bootstrap(cluster.bootstrap()).build();
        var unused = timer.scheduleWithFixedDelay(this::ask, 1, 1, TimeUnit.SECONDS);
    }

    private void ask() {
        for (int node = 1; node <= Servers.COUNT; node++) {
            HttpRequest ready = HttpRequest.newBuilder(cluster.http(node, "/health/ready"))
                    .timeout(TIMEOUT)
                    .build();
            time(() -> http.send(ready, HttpResponse.BodyHandlers.discarding()).statusCode() == 200);
        }
        time(() -> client.admin().within(TIMEOUT).describeCluster().brokers().size() == Servers.COUNT);
    }

    private void time(Check check) {
        long start = System.nanoTime();
        try {
            failures.addAndGet(check.passes() ? 0 : 1);
        } catch (IOException | GqException e) {
            failures.incrementAndGet();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        slowestNanos.accumulate(System.nanoTime() - start);
    }

    long slowestMs() {
        return TimeUnit.NANOSECONDS.toMillis(slowestNanos.get());
    }

    int failures() {
        return failures.get();
    }

    @Override
    public void close() {
        timer.shutdownNow();
        client.close();
    }
}
