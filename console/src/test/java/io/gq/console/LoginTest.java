package io.gq.console;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gq.console.HttpSettings.Access;
import io.gq.console.http.Credentials;
import io.gq.console.http.Routes;
import io.gq.core.NodeId;
import io.gq.core.activity.ClientConnections;
import io.gq.core.quota.Quotas;
import io.gq.core.security.AuditEvent;
import io.gq.core.security.SecurityMode;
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
import java.time.Duration;
import java.time.InstantSource;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class LoginTest {

    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final String ADA = "{\"user\":\"ada\",\"password\":\"" + FakeAuthentication.PASSWORD + "\"}";
    private static final String CSRF = HttpAuthenticator.CSRF_HEADER;

    private record Browser(String cookie, String csrfToken) {}

    private final FakeAuthentication authentication = new FakeAuthentication();
    private final List<AuditEvent> audited = new CopyOnWriteArrayList<>();
    private final AtomicLong nanoTime = new AtomicLong();
    private volatile String clusterId = "production";
    private HttpListener listener;

    private void start(Access access) throws IOException {
        authentication.setMode(SecurityMode.ENFORCED);
        Routes routes = new Routes();
        routes.get(
                "/me",
                request -> completedFuture(
                        request.principal() + " " + request.principal().origin().address()));
        routes.change("POST", "/echo", request -> completedFuture(request.body(Map.class)));
        routes.get(
                "/events",
                request -> request.sendEvent("first", null, 1)
                        .thenCompose(sent -> request.closed())
                        .thenCompose(closed -> request.sendEvent("late", null, 2)));
        routes.session(
                "/session",
                request -> request.logIn(Credentials.of(request)).thenApply(none -> request.csrfToken()),
                request -> {
                    request.logOut();
                    return completedFuture(null);
                });
        listener = HttpListener.start(
                new HttpSettings(new Address("127.0.0.1", 0), null, access, List.of(), 100, 1 << 20),
                new MonitoringPages(Runnable::run, () -> HealthReport.of(List.of()), Map.of()));
        listener.serve(
                () -> routes,
                new HttpEnvironment(
                        new NodeId(2),
                        () -> clusterId,
                        new SecurityServices(authentication, null, null, null, Optional.empty(), audited::add),
                        new ClientConnections(InstantSource.system()),
                        Quotas.unmetered(nanoTime::get),
                        nanoTime::get,
                        new SecureRandom(),
                        Runnable::run,
                        Runnable::run,
                        new ByteBudget(1)));
    }

    @AfterEach
    void stop() {
        listener.stop();
    }

    private HttpRequest request(String method, String path, String body, String... headers) {
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + listener.port() + "/api/v1" + path))
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body));
        return (headers.length == 0 ? request : request.headers(headers)).build();
    }

    private HttpResponse<String> send(String method, String path, String body, String... headers) {
        return HTTP.sendAsync(request(method, path, body, headers), HttpResponse.BodyHandlers.ofString())
                .join();
    }

    private Browser logIn(String... headers) {
        HttpResponse<String> response = send("POST", "/session", ADA, headers);
        return new Browser(
                response.headers().firstValue("Set-Cookie").orElseThrow().split(";", 2)[0],
                response.body().strip().replace("\"", ""));
    }

    private int statusOf(Browser browser) {
        return send("GET", "/me", "", "Cookie", browser.cookie()).statusCode();
    }

    private Iterator<String> openStream(String... headers) {
        Iterator<String> lines = HTTP.sendAsync(
                        request("GET", "/events", "", headers), HttpResponse.BodyHandlers.ofLines())
                .join()
                .body()
                .filter(line -> line.startsWith("data: "))
                .iterator();
        assertThat(lines.next()).isEqualTo("data: 1");
        return lines;
    }

    @Test
    void shouldAcceptABearerTokenAndReleaseItsSession() throws IOException {
        start(Access.WRITE);

        assertThat(send("GET", "/me", "").headers().firstValue("WWW-Authenticate"))
                .hasValue("Bearer realm=\"gq\"");
        for (String header : List.of("Bearer wrong", "Bearer", "Bearer a b", "Basic YTpi")) {
            assertThat(send("POST", "/echo", "{}", "Authorization", header).statusCode())
                    .isEqualTo(401);
        }
        assertThat(send("GET", "/me", "", "Authorization", "bearer token-ada").body())
                .contains("user:ada 127.0.0.1");
        assertThat(send("POST", "/echo", "{\"a\":1}", "Authorization", "Bearer token-ada")
                        .body())
                .contains("{\"a\":1}");
        assertThat(send("GET", "/me?unknown=1", "", "Authorization", "Bearer token-ada")
                        .statusCode())
                .isEqualTo(400);
        assertThat(authentication.openSessions()).isZero();
    }

    @Test
    void shouldRequireTheSessionsOwnCsrfTokenForChanges() throws IOException {
        start(Access.WRITE);
        Browser browser = logIn();

        assertThat(statusOf(browser)).isEqualTo(200);
        assertThat(send("POST", "/echo", "{}", "Cookie", browser.cookie()).statusCode())
                .isEqualTo(403);
        assertThat(send("DELETE", "/session", "", "Cookie", browser.cookie(), CSRF, logIn().csrfToken())
                        .statusCode())
                .isEqualTo(403);
        assertThat(send("POST", "/echo", "{}", "Cookie", browser.cookie(), CSRF, browser.csrfToken())
                        .statusCode())
                .isEqualTo(200);
        await().untilAsserted(() -> assertThat(audited)
                .map(event -> event.kind() + " " + event.principal() + " " + event.resource())
                .containsExactly(
                        "DENIAL user:ada /api/v1/echo",
                        "DENIAL user:ada /api/v1/session",
                        "ADMIN user:ada /api/v1/echo"));
    }

    @Test
    void shouldNotShareACookieWithTheSameNodeOfAnotherCluster() throws IOException {
        start(Access.WRITE);
        String[] production = logIn().cookie().split("=", 2);
        clusterId = "staging";
        String[] staging = logIn().cookie().split("=", 2);

        assertThat(staging[0]).isNotEqualTo(production[0]);
        assertThat(statusOf(new Browser(production[0] + "=other; " + staging[0] + "=" + staging[1], "")))
                .isEqualTo(200);
        assertThat(statusOf(new Browser("gq-2=" + staging[1], ""))).isEqualTo(200);
    }

    @Test
    void shouldProtectTheCookieAndNeverEchoAPassword() throws IOException {
        start(Access.WRITE);

        assertThat(send("POST", "/session", ADA)
                        .headers()
                        .firstValue("Set-Cookie")
                        .orElseThrow())
                .matches("gq-[0-9a-f]{8}-2=[\\w-]{43}; Path=/; HttpOnly; SameSite=Strict");
        assertThat(send("POST", "/session", ADA, "Origin", "https://127.0.0.1:" + listener.port())
                        .headers()
                        .firstValue("Set-Cookie")
                        .orElseThrow())
                .startsWith("__Host-gq-")
                .endsWith("; Secure");
        assertThat(send("POST", "/session", ADA, "Origin", "http://other.test").statusCode())
                .isEqualTo(403);
        assertThat(send("POST", "/session", ADA.replace("horse", "mule")).statusCode())
                .isEqualTo(401);
        assertThat(send("POST", "/session", "{\"password\":hunter2}").body())
                .contains("\"status\":400")
                .doesNotContain("hunter2");
        assertThat(send("POST", "/session", " ".repeat(BodyReader.LOGIN_BYTES_MAX + 1))
                        .statusCode())
                .isEqualTo(413);
    }

    @Test
    void shouldEndEventStreamsWithTheirSession() throws IOException {
        start(Access.READ);
        Browser leaving = logIn();
        Browser staying = logIn();
        Iterator<String> own = openStream("Cookie", leaving.cookie());
        List<Iterator<String>> others =
                List.of(openStream("Cookie", staying.cookie()), openStream("Authorization", "Bearer token-ada"));

        HttpResponse<String> logout =
                send("DELETE", "/session", "", "Cookie", leaving.cookie(), CSRF, leaving.csrfToken());

        assertThat(logout.headers().firstValue("Set-Cookie").orElseThrow()).contains("Max-Age=0");
        assertThat(own).toIterable().singleElement().asString().contains("logged out");
        assertThat(List.of(statusOf(leaving), statusOf(staying))).containsExactly(401, 200);

        authentication.endSessions();

        others.forEach(stream ->
                assertThat(stream).toIterable().singleElement().asString().contains("UNAUTHENTICATED"));
        assertThat(statusOf(staying)).isEqualTo(401);
        await().until(() -> authentication.openSessions() == 0);
    }

    @Test
    void shouldExpireIdleAndOldSessions() throws IOException {
        start(Access.READ);
        Browser idle = logIn();
        Browser busy = logIn();
        Duration step = BrowserSessions.IDLE_TIMEOUT.dividedBy(2);

        for (long i = 1; i < BrowserSessions.LIFETIME.dividedBy(step); i++) {
            nanoTime.addAndGet(step.toNanos());
            assertThat(statusOf(busy)).isEqualTo(200);
        }
        assertThat(statusOf(idle)).isEqualTo(401);
        nanoTime.addAndGet(step.toNanos());
        assertThat(statusOf(busy)).isEqualTo(401);
    }

    @Test
    void shouldBoundTheSessionsOfAUser() throws IOException {
        start(Access.READ);
        Browser replaced = logIn();
        logIn("Cookie", replaced.cookie());
        assertThat(statusOf(replaced)).isEqualTo(401);

        Browser active = logIn();
        IntStream.range(0, 2 * BrowserSessions.PER_USER_MAX).forEach(i -> {
            logIn();
            nanoTime.incrementAndGet();
            assertThat(statusOf(active)).isEqualTo(200);
        });

        assertThat(authentication.openSessions()).isEqualTo(BrowserSessions.PER_USER_MAX);
    }

    @Test
    void shouldCloseAnExposedApiWhenTheModeIsRelaxed() throws IOException {
        start(Access.WRITE_IF_ENFORCED);
        assertThat(send("POST", "/echo", "{}", "Authorization", "Bearer token-ada")
                        .statusCode())
                .isEqualTo(200);

        authentication.setMode(SecurityMode.OBSERVE);

        assertThat(send("GET", "/me", "").body()).contains("\"status\":403", "http.api");
    }

    @Test
    void shouldNotContinueAnEndedSessionAnonymously() throws IOException {
        start(Access.WRITE);
        authentication.setMode(SecurityMode.OPEN);
        Browser browser = logIn();

        authentication.endSessions();

        assertThat(send("POST", "/echo", "{}", "Cookie", browser.cookie(), CSRF, browser.csrfToken())
                        .statusCode())
                .isEqualTo(401);
    }
}
