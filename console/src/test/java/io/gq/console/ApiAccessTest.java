package io.gq.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.gq.console.HttpSettings.Access;
import io.gq.console.http.Payload;
import io.gq.console.http.Request;
import io.gq.console.http.Routes;
import io.gq.core.NodeId;
import io.gq.core.activity.ClientConnections;
import io.gq.core.quota.Quotas;
import io.gq.core.security.AuditSink;
import io.gq.core.security.Quota;
import io.gq.core.security.QuotaEntity;
import io.gq.core.security.SecurityServices;
import io.gq.core.service.Address;
import io.gq.core.service.ByteBudget;
import io.gq.core.service.HealthReport;
import io.gq.core.tls.TlsFiles;
import io.gq.testing.FakeAuthentication;
import io.gq.testing.TestCertificates;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class ApiAccessTest {

    private static final String HOST = "Host: localhost:1";
    private static final String JSON = "Content-Type: application/json";

    private record Echo(Payload payload, int count, List<String> tags) {}

    private final CompletableFuture<Request> waiting = new CompletableFuture<>();
    private final AtomicLong nanos = new AtomicLong();
    private final Quotas quotas = Quotas.unmetered(nanos::get);
    private final ByteBudget fetchBudget = new ByteBudget(1);
    private HttpListener listener;

    private void start(Access access, HttpSettings.@Nullable Tls tls) throws IOException {
        Routes routes = new Routes();
        routes.get(
                "/names/{name}",
                request -> completedFuture(
                        List.of(request.path("name"), request.principal().name(), request.query("q", ""))),
                "q");
        routes.change("DELETE", "/names/{name}", request -> completedFuture(null), "key");
        routes.data("/echo", request -> completedFuture(request.body(Echo.class).payload()));
        routes.data("/queues/{queue}/jobs", request -> completedFuture(null));
        routes.data("/queues/{queue}/leases", request -> completedFuture("x".repeat(250)));
        routes.data("/queues/{queue}/leases/{lease}/complete", request -> completedFuture(null));
        routes.data("/queues/{queue}/steps", request -> completedFuture(null));
        routes.get("/large", request -> completedFuture("x".repeat(16 << 20)));
        routes.get("/wait", request -> {
            waiting.complete(request);
            return request.closed();
        });
        listener = HttpListener.start(
                new HttpSettings(new Address("127.0.0.1", 0), tls, access, List.of("gq.test"), 100, 1 << 20),
                new MonitoringPages(
                        Runnable::run, () -> HealthReport.of(List.of()), Map.of("/api/metrics", () -> "gq_up 1")));
        listener.serve(
                () -> routes,
                new HttpEnvironment(
                        new NodeId(1),
                        () -> "cluster",
                        new SecurityServices(
                                new FakeAuthentication(), null, null, null, Optional.empty(), AuditSink.NONE),
                        new ClientConnections(InstantSource.system()),
                        quotas,
                        System::nanoTime,
                        new SecureRandom(),
                        Runnable::run,
                        Runnable::run,
                        fetchBudget));
    }

    @AfterEach
    void stop() {
        listener.stop();
    }

    private Socket open(String line, String body, String... headers) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), listener.port());
        socket.getOutputStream()
                .write((line + " HTTP/1.1\r\nConnection: close\r\nContent-Length: " + body.getBytes(UTF_8).length
                                + "\r\n" + String.join("\r\n", headers) + "\r\n\r\n" + body)
                        .getBytes(UTF_8));
        return socket;
    }

    private String send(String line, String body, String... headers) throws IOException {
        try (Socket socket = open(line, body, headers)) {
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    private String echo(String body) throws IOException {
        return send("POST /api/v1/echo", body, HOST, JSON);
    }

    @Test
    void shouldServeOnlyMonitoringWhenOff() throws IOException {
        start(Access.OFF, null);

        assertThat(send("GET /api/v1/names/a", "", HOST))
                .contains("403 Forbidden", "application/problem+json", "http.api");
        assertThat(send("GET /console/", "", HOST)).contains("403 Forbidden");
        assertThat(send("GET /api/metrics", "", "Host: any.test")).endsWith("gq_up 1");
    }

    @Test
    void shouldRejectOnlyTheRequestsThatCountTowardsAnExceededQuota() throws IOException {
        start(Access.WRITE, null);
        quotas.update(List.of(new Quota(
                QuotaEntity.ofUser("anonymous"),
                Map.of("producer_byte_rate", 100.0, "consumer_byte_rate", 100.0, "request_rate", 3.0))));
        String enqueue = "POST /api/v1/queues/q/jobs";
        String lease = "POST /api/v1/queues/q/leases";

        assertThat(send(enqueue, " ".repeat(400), HOST, JSON)).contains("204");
        assertThat(send(enqueue, "{}", HOST, JSON))
                .contains("429", "producer_byte_rate")
                .containsIgnoringCase("Retry-After: 4");
        assertThat(send(lease, "{}", HOST, JSON)).contains("200 OK");
        assertThat(send(lease, "{}", HOST, JSON)).contains("429", "consumer_byte_rate");
        assertThat(send("GET /api/v1/names/a", "", HOST)).contains("200 OK");
        assertThat(send("GET /api/v1/names/a", "", HOST)).contains("200 OK");
        assertThat(send("GET /api/v1/names/a", "", HOST)).contains("429", "request_rate");
        assertThat(send(lease + "/1/complete", "{}", HOST, JSON)).contains("204");
        assertThat(send("POST /api/v1/queues/q/steps", "{}", HOST, JSON)).contains("204");
        nanos.addAndGet(4_000_000_000L);
        assertThat(send(enqueue, "{}", HOST, JSON)).contains("204");
    }

    @Test
    void shouldThrottleOnlyLargeReadsWhileALargeResponseIsUnwritten() throws Exception {
        start(Access.READ, null);

        try (Socket slow = open("GET /api/v1/large", "", HOST)) {
            assertThat(slow.getInputStream().read()).isPositive();

            assertThat(fetchBudget.hasRoom()).isFalse();
            assertThat(send("GET /api/v1/large", "", HOST)).contains("429", "fetch.process_bytes_max");
            assertThat(send("GET /api/v1/names/a", "", HOST)).contains("200 OK");
        }
        awaitFetchBudget();
        assertThat(send("GET /api/v1/large", "", HOST).length()).isGreaterThan(16 << 20);
        awaitFetchBudget();
    }

    private void awaitFetchBudget() throws Exception {
        CompletableFuture<Void> released = new CompletableFuture<>();
        fetchBudget.whenRoom(() -> released.complete(null));
        released.get();
    }

    @Test
    void shouldRejectChangesWhenReadOnly() throws IOException {
        start(Access.READ, null);

        assertThat(send("GET /api/v1/names/a", "", HOST)).contains("200 OK");
        assertThat(send("DELETE /api/v1/names/a", "", HOST)).contains("403 Forbidden", "read-only");
    }

    @Test
    void shouldCheckHostOriginAndContentType() throws IOException {
        start(Access.WRITE, null);

        for (String host : List.of("GQ.test", "[::1]:80", "127.0.0.1:9")) {
            assertThat(send("GET /api/v1/names/a", "", "Host: " + host)).contains("200 OK");
        }
        assertThat(send("GET /api/v1/names/a", "", "Host: localhost.other.test"))
                .contains("403 Forbidden", "http.allowed_hosts");
        assertThat(send("DELETE /api/v1/names/a", "", HOST, "Origin: http://localhost:1"))
                .contains("204 No Content");
        for (String origin : List.of("http://localhost:2", "null")) {
            assertThat(send("DELETE /api/v1/names/a", "", HOST, "Origin: " + origin))
                    .contains("403 Forbidden");
        }
        assertThat(send("POST /api/v1/echo", "{}", HOST, "Content-Type: text/plain"))
                .contains("\"status\":415");
    }

    @Test
    void shouldKeepNamesAndPayloadsAsWritten() throws IOException {
        start(Access.WRITE, null);

        assertThat(send("GET /api/v1/names/a%2Fb+%2541%C3%A9?q=a%3Bb", "", HOST))
                .contains("[\"a/b+%41é\",\"anonymous\",\"a;b\"]");
        assertThat(send("GET /api/v1/names/..", "", HOST)).contains("[\"..\",");
        for (String payload :
                List.of("{ \"n\" : 9007199254740993, \"n\":\"\\u00e9é\"\n}", "[1.10, {}]", "1.0E+2", "true")) {
            assertThat(echo("\uFEFF{\"tags\":[\"é\"], \"payload\":  " + payload + " ,\"count\":1}"))
                    .contains(new ObjectMapper().writeValueAsString(payload));
        }
    }

    @Test
    void shouldNameTheCauseOfBadInput() throws IOException {
        start(Access.WRITE, null);
        Map<String, String> causes = Map.of(
                "{\"cuont\":1}",
                "[count, payload, tags]",
                "{\"count\":1.5}",
                "'count' has the wrong type",
                "{\"count\":99999999999}",
                "out of range",
                "{\"tags\":[null]}",
                "wrong type",
                "{\"count\":1",
                "Invalid JSON",
                "{} {}",
                "only one",
                "null",
                "JSON object",
                "{\"payload\":\"\\ud800\"}",
                "surrogate",
                "{\"payload\":" + "[".repeat(10_000),
                "64 levels");

        for (Map.Entry<String, String> input : causes.entrySet()) {
            assertThat(echo(input.getKey())).contains("400 Bad Request", input.getValue());
        }
        assertThat(send("GET /api/v1/names/a?x=1", "", HOST)).contains("\"status\":400", "query parameter");
        assertThat(send("GET /api/v1/names/%zz", "", HOST)).contains("\"status\":400");
        assertThat(send("GET /api/v1/names/a?q=%zz", "", HOST)).contains("\"status\":400");
        assertThat(send("GET /api/v1/wait?q=%zz", "", HOST)).contains("\"status\":400");
        assertThat(send("DELETE /api/v1/names/a", "{\"dry_run\":true}", HOST)).contains("\"status\":400");
        assertThat(send("DELETE /api/v1/names/a/", "", HOST)).contains("\"status\":404");
        assertThat(send("GET /api/v1/echo", "", HOST)).contains("\"status\":405");
    }

    @Test
    void shouldReadAUrlExactlyOrRejectIt() throws IOException {
        start(Access.WRITE, null);

        assertThat(send("GET /api/v1/names/a?&q=a;b=c+Zo%C3%AB;", "", HOST)).contains("\"a;b=c Zoë;\"]");
        assertThat(send("GET /api/v1/names/a?q=Zoë", "", HOST)).contains("400 Bad Request", "non-ASCII");
        assertThat(send("GET /api/v1/names/Zo%EB", "", HOST)).contains("400 Bad Request", "not valid UTF-8");
        assertThat(send("GET /api/v1/names/a?q", "", HOST)).contains("200 OK");
        assertThat(send("DELETE /api/v1/names/a?key=", "", HOST)).contains("400 Bad Request", "key is empty");
        assertThat(send("DELETE /api/v1/names/a?key=k", "", HOST)).contains("204 No Content");
    }

    @Test
    void shouldRejectLargeBodiesAndReleaseTheirMemory() throws IOException {
        start(Access.WRITE, null);

        for (int i = 0; i < 10; i++) {
            assertThat(echo(" ".repeat(BodyReader.BYTES_MAX + 1))).contains("\"status\":413");
        }
        assertThat(echo(" ".repeat(BodyReader.BYTES_MAX))).contains("204 No Content");
    }

    @Test
    void shouldServeOnlyBundledFilesCompressedAndWithAContentPolicy() throws IOException {
        start(Access.READ, null);

        String response = send("GET /api/v1/openapi.yaml", "", HOST, "Accept-Encoding: gzip");
        assertThat(response).contains("Content-Encoding: gzip", "default-src 'self'");
        String tag = response.lines()
                .filter(line -> line.startsWith("ETag"))
                .findFirst()
                .orElseThrow();
        assertThat(send("GET /api/v1/openapi.yaml", "", HOST, tag.replace("ETag", "If-None-Match")))
                .contains("304 Not Modified");
        assertThat(send("GET /console/../openapi.yaml", "", HOST)).contains("404 Not Found");
    }

    @Test
    void shouldEndALongPollWhenTheClientLeaves() throws Exception {
        start(Access.READ, null);

        try (Socket socket = open("GET /api/v1/wait", "", HOST)) {
            assertThat(waiting.get().closed()).isNotDone();
        }
        await().until(waiting.get().closed()::isDone);
    }

    @Test
    void shouldAnswerALongPollWhenDraining() throws Exception {
        start(Access.READ, null);

        try (Socket socket = open("GET /api/v1/wait", "", HOST)) {
            waiting.get();
            listener.drain();
            assertThat(socket.getInputStream()).asString(UTF_8).contains("204 No Content");
        }
        assertThat(send("GET /api/v1/wait", "", HOST)).contains("SHUTTING_DOWN", "Retry-After");
    }

    @Test
    void shouldIdentifyTheCallerByItsCertificate(@TempDir Path folder) throws Exception {
        TestCertificates certificates = TestCertificates.make(folder, "ada");
        TlsFiles files = certificates.files("ada");
        start(Access.READ, new HttpSettings.Tls(files, true, true));

        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("https://127.0.0.1:" + listener.port() + "/api/v1/names/a"))
                .build();
        assertThat(HttpClient.newBuilder()
                        .sslContext(certificates.context("ada"))
                        .build()
                        .send(request, HttpResponse.BodyHandlers.ofString())
                        .body())
                .contains("CN=ada");

        TestCertificates renewed =
                TestCertificates.make(Files.createDirectory(folder.resolve("renewed")), "ada", "bob");
        renewed.copyOver(certificates);
        files.reload((current, replacement) -> {});
        HttpClient bob =
                HttpClient.newBuilder().sslContext(renewed.context("bob")).build();
        await().ignoreExceptions()
                .until(() -> bob.send(request, HttpResponse.BodyHandlers.ofString())
                        .body()
                        .contains("bob"));
    }
}
