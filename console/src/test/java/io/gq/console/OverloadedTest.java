package io.gq.console;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.gq.console.http.Routes;
import io.gq.core.NodeId;
import io.gq.core.activity.ClientConnections;
import io.gq.core.quota.Quotas;
import io.gq.core.security.AuditSink;
import io.gq.core.security.SecurityServices;
import io.gq.core.service.Address;
import io.gq.core.service.ByteBudget;
import io.gq.core.service.HealthReport;
import io.gq.testing.FakeAuthentication;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A listener whose workers are busy. */
@Timeout(60)
final class OverloadedTest {
    private final CompletableFuture<Void> workersFree = new CompletableFuture<>();
    private final AtomicLong nanos = new AtomicLong();
    private final AtomicInteger written = new AtomicInteger();
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private HttpListener listener;

    @BeforeEach
    void start() throws IOException {
        Routes routes = new Routes();
        routes.data("/queues/{queue}/jobs", request -> completedFuture(written.incrementAndGet()));
        routes.data("/queues/{queue}/settlements", request -> completedFuture(null));
        Executor workers = task -> {
            var unused = workersFree.thenRun(task);
        };
        listener = HttpListener.start(
                new HttpSettings(new Address("127.0.0.1", 0), null, HttpSettings.Access.WRITE, List.of(), 1_000, 1),
                new MonitoringPages(Runnable::run, () -> HealthReport.of(List.of()), Map.of()));
        listener.serve(
                () -> routes,
                new HttpEnvironment(
                        new NodeId(1),
                        () -> "cluster",
                        new SecurityServices(
                                new FakeAuthentication(), null, null, null, Optional.empty(), AuditSink.NONE),
                        new ClientConnections(InstantSource.system()),
                        Quotas.unmetered(nanos::get),
                        nanos::get,
                        new SecureRandom(),
                        workers,
                        workers,
                        new ByteBudget(1 << 20)));
    }

    @AfterEach
    void stop() {
        listener.stop();
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + listener.port() + path));
    }

    private CompletableFuture<HttpResponse<String>> post(String operation) {
        return http.sendAsync(
                request("/api/v1/queues/q/" + operation)
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString("{}"))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    @Test
    void shouldRejectOnlyWritesWithoutAWorkerAndNeverRunThem() throws Exception {
        List<CompletableFuture<HttpResponse<String>>> writes = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(10));
            writes.add(post("jobs"));
            assertThat(http.send(request("/health/ready").build(), HttpResponse.BodyHandlers.discarding())
                            .statusCode())
                    .isEqualTo(200);
        }
        CompletableFuture<HttpResponse<String>> settlement = post("settlements");

        HttpResponse<?> rejected = (HttpResponse<?>) CompletableFuture.anyOf(writes.toArray(CompletableFuture[]::new))
                .get();
        workersFree.complete(null);

        assertThat(rejected.statusCode()).isEqualTo(429);
        assertThat(rejected.headers().firstValue("Retry-After")).contains("1");
        assertThat(rejected.body()).asString().contains("THROTTLED", "overloaded", "\"retriable\":true");
        assertThat(settlement.get().statusCode()).isEqualTo(204);
        assertThat(writes.stream().map(write -> write.join().statusCode()).toList())
                .containsOnly(200, 429)
                .filteredOn(status -> status == 200)
                .hasSize(written.get());
    }
}
