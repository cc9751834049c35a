package io.gq.it.rest;

import static io.gq.it.rest.Api.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gq.it.cluster.ClusterFixture;
import io.gq.testing.TestProvider;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Issuers, JWTs and the console's sign-in over HTTP. The broker is configured as if a proxy terminated TLS and added a prefix. */
@Tag("node")
class RestOidcTest {

    private static final String SITE = "https://gq.test";
    private static final String CONSOLE = SITE + "/one/console/";
    private static final String CORP = "/issuers/corp";
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    /** A browser that the provider has sent back. */
    private record Return(String cookie, String code, String state) {}

    /** How far the clocks of the provider and the broker have been advanced. */
    private static volatile Duration ahead = Duration.ZERO;

    private static TestProvider provider;
    private static ClusterFixture cluster;
    private static String[] admin;

    @BeforeAll
    static void start(@TempDir Path dir) throws IOException {
        provider = new TestProvider(() -> Instant.now().plus(ahead));
        cluster = ClusterFixture.named("rest-oidc")
                .nodes(1)
                .set("topics.replicas", "1")
                .set(
                        "security.admin_password_file",
                        Files.writeString(dir.resolve("password"), "correct horse")
                                .toString())
                .set("security.oidc.console.issuer_url", provider.url())
                .set("security.oidc.console.client_id", "console")
                .set(
                        "security.oidc.console.client_secret_file",
                        Files.writeString(dir.resolve("secret"), TestProvider.SECRET)
                                .toString())
                .set("security.oidc.console.redirect_url", SITE + "/one/api/v1/session/oidc/callback")
                .start();
        eventually(() -> {
            HttpResponse<String> login = send("POST", "/session", "{'user':'admin','password':'correct horse'}");
            assertThat(login.statusCode()).isEqualTo(200);
            String csrfToken = Api.parse(login.body()).get("csrf_token").asText();
            admin = new String[] {"Cookie", cookie(login), "X-CSRF-Token", csrfToken};
        });
    }

    @AfterAll
    static void stop() {
        cluster.close();
        provider.close();
    }

    @BeforeEach
    void addIssuer() {
        provider.setDown(false);
        provider.setGroups("staff");
        assertThat(send("PUT", CORP, settings(""), admin).statusCode()).isIn(200, 201);
        eventually(() -> assertThat(check(provider.token("ann")).get("accepted").asBoolean())
                .isTrue());
    }

    @Test
    void shouldChangeOnlyTheIssuerUserOrTenantThatWasListed() {
        Map<String, Runnable> creations = Map.of(
                CORP,
                this::addIssuer,
                "/users/reused",
                () -> json(201, "POST", "/users", "{'name':'reused'}", admin),
                "/tenants/reused",
                () -> json(200, "PUT", "/tenants/reused", "{}", admin));
        creations.forEach((path, create) -> {
            Supplier<String> createAndList = () -> {
                create.run();
                return path + "?expected_id=" + currentId(path.replaceFirst("/(\\w+)$", "?q=$1"));
            };
            String first = createAndList.get();
            assertThat(send("DELETE", first, "", admin).statusCode()).isIn(200, 204);
            String second = createAndList.get();

            assertThat(send("DELETE", first, "", admin).statusCode()).as(path).isEqualTo(409);
            assertThat(send("DELETE", second, "", admin).statusCode()).isIn(200, 204);
        });
    }

    @Test
    void shouldCreateATokenOnlyForTheUserThatWasListed() {
        Supplier<String> createAndList = () -> {
            json(201, "POST", "/users", "{'name':'holder'}", admin);
            return "/tokens?expected_id=" + currentId("/users?q=holder");
        };
        String first = createAndList.get();
        assertThat(send("DELETE", "/users/holder", "", admin).statusCode()).isEqualTo(204);
        String second = createAndList.get();

        json(409, "POST", first, "{'owner':'holder'}", admin);
        json(201, "POST", second, "{'owner':'holder'}", admin);
    }

    @Test
    void shouldChangeAQuotaOnlyWhileItHasTheLimitsThatWereListed() {
        IntFunction<String> setAndList = rate -> {
            String limit = "{'user':'limited','set':{'request_rate':" + rate + "}}";
            assertThat(send("PATCH", "/quotas", limit, admin).statusCode()).isEqualTo(204);
            return "/quotas?expected_id=" + currentId("/quotas?q=limited");
        };
        String first = setAndList.apply(5);
        String second = setAndList.apply(6);
        String removal = "{'user':'limited','unset':['request_rate']}";

        assertThat(send("PATCH", first, removal, admin).statusCode()).isEqualTo(409);
        assertThat(send("PATCH", second, removal, admin).statusCode()).isEqualTo(204);
    }

    private String currentId(String listing) {
        return json(200, "GET", listing, "", admin)
                .requiredAt("/items/0/current_id")
                .asText();
    }

    @Test
    void shouldSignInAndEndTheSessionWithTheIssuer() {
        assertThat(json(200, "GET", "/about", "").get("identity_provider").asText())
                .isEqualTo("127.0.0.1");
        assertThat(send("POST", "/session/oidc", "").headers().allValues("Set-Cookie"))
                .singleElement()
                .asString()
                .matches("__Host-gq-\\w+-1-sign-in=[\\w.-]+; Path=/; HttpOnly; SameSite=Lax; Secure; Max-Age=600");
        Return browser = visitProvider(claims -> {});

        HttpResponse<String> response = callback(browser, "&session_state=1&return_to=https://elsewhere.test");

        assertThat(outcome(response)).isEqualTo("done");
        assertThat(response.headers().allValues("Set-Cookie"))
                .satisfiesExactly(
                        session -> assertThat(session).startsWith("__Host-").endsWith("SameSite=Strict; Secure"),
                        pending -> assertThat(pending).contains("-sign-in=;").endsWith("Max-Age=0"));
        JsonNode session = json(200, "GET", "/session", "", "Cookie", cookie(response));
        assertThat(session.toString())
                .contains("\"user:corp:ann\"", "\"login_method\":\"oidc\"", "\"roles\":[\"corp:staff\"]", "csrf_token");
        assertAudited("\"success\".*user:corp:ann.*oidc-sign-in");
        assertThat(auditLog()).noneMatch(line -> line.contains(browser.code()) || line.contains(TestProvider.SECRET));

        json(200, "DELETE", CORP, "", admin);
        assertThat(json(200, "GET", "/session", "", "Cookie", cookie(response)).toString())
                .contains("user:anonymous");
        assertAudited("session_end.*user:corp:ann.*the issuer was deleted");
    }

    @Test
    void shouldReturnToTheLoginPageWithoutASessionAndAuditTheReason() {
        Return browser = visitProvider(claims -> {});
        for (Return stray : List.of(
                new Return("other=1", browser.code(), browser.state()),
                new Return(browser.cookie().replace("__Host-", ""), browser.code(), browser.state()),
                new Return(browser.cookie(), browser.code(), "wrong"))) {
            HttpResponse<String> response = callback(stray, "");
            assertThat(outcome(response)).isEqualTo("expired");
            assertThat(response.headers().allValues("Set-Cookie")).isEmpty();
        }
        assertThat(outcome(callback(browser, ""))).isEqualTo("done");

        assertRejected(callback(browser, ""), "failed");
        assertRejected(callback(browser, "&error=access_denied&error_description=Not+assigned"), "denied");
        assertRejected(callback(visitProvider(claims -> claims.put("nonce", "other")), ""), "rejected");
        assertRejected(callback(visitProvider(claims -> claims.put("aud", "gq")), ""), "rejected");
        Return late = visitProvider(claims -> {});
        provider.setDown(true);
        assertRejected(callback(late, ""), "unavailable");
        assertThat(json(503, "POST", "/session/oidc", "").get("detail").asText())
                .contains("cannot reach the identity provider")
                .doesNotContain(provider.url());
        assertAudited("\"failure\".*oidc-sign-in");
    }

    @Test
    void shouldNameTheConsolesAddressToABrowserAtAnother() {
        String own = "http://127.0.0.1:" + cluster.node(1).ports().http();

        assertThat(json(400, "POST", "/session/oidc", "", "Origin", own)
                        .get("detail")
                        .asText())
                .endsWith(CONSOLE);
    }

    @Test
    void shouldServeTheHostOfTheRedirectUrl() throws IOException {
        try (Socket socket = new Socket(
                InetAddress.getLoopbackAddress(), cluster.node(1).ports().http())) {
            socket.getOutputStream()
                    .write(("POST /api/v1/session/oidc HTTP/1.0\r\nHost: gq.test\r\nOrigin: " + SITE
                                    + "\r\nContent-Type: application/json\r\nContent-Length: 0\r\n\r\n")
                            .getBytes(UTF_8));

            assertThat(new String(socket.getInputStream().readAllBytes(), UTF_8))
                    .contains(" 200 OK", provider.url() + "/authorize");
        }
    }

    @Test
    void shouldPlanTheChangesOfIssuersAndThenApplyThem() {
        String acl = "{'principal':'%s','operation':'read','resource_type':'topic','name':'news'}";
        List<String> acls =
                List.of(acl.formatted("User:*"), acl.formatted("Role:corp:staff"), acl.formatted("User:bo"));
        json(204, "POST", "/acls", "{'items':" + acls + "}", admin);
        json(204, "PATCH", "/quotas", "{'user':'corp:ann','set':{'request_rate':1000.0}}", admin);

        JsonNode deletion = json(200, "DELETE", CORP + "?dry_run=true", "", admin);
        assertThat(deletion.get("acls").findValuesAsText("principal")).containsExactly("Role:corp:staff");
        assertThat(deletion.get("quotas").findValuesAsText("user")).containsExactly("corp:ann");
        JsonNode change = json(200, "PUT", CORP, settings(",'user_claim':'/email','dry_run':true"), admin);
        assertThat(change.findValuesAsText("user_claim")).containsExactly("/email", "/sub");
        assertThat(json(200, "GET", "/issuers", "", admin).findValuesAsText("user_claim"))
                .containsExactly("/sub");
        assertThat(json(200, "DELETE", CORP, "", admin)).isEqualTo(deletion);
        json(404, "DELETE", CORP + "?dry_run=true", "", admin);

        provider.setDown(true);
        JsonNode plan = json(200, "PUT", CORP, settings(",'dry_run':true"), admin);
        assertThat(plan.has("previous")).isFalse();
        assertThat(plan.get("grants").findValuesAsText("principal")).containsExactly("User:*");
        assertThat(plan.at("/issuer/problem").asText()).contains("503");
        provider.setDown(false);
        assertThat(json(201, "PUT", CORP, settings(""), admin)
                        .at("/issuer/key_ids/0")
                        .asText())
                .isEqualTo("key-1");
    }

    @Test
    void shouldRejectInvalidIssuersAlsoInADryRun() {
        for (String body : List.of(
                "{'audiences':['gq']}",
                "{'url':'" + provider.url() + "','audiences':[]}",
                settings(",'user_claim':'sub','dry_run':true"),
                settings(",'max_lifetime_ms':-1"),
                settings(",'keys':'none','dry_run':true"))) {
            json(400, "PUT", CORP, body, admin);
        }
        json(400, "DELETE", CORP + "?dry_run=yes", "", admin);
        json(403, "DELETE", CORP + "?dry_run=true", "", "Authorization", "Bearer " + provider.token("ann"));
    }

    @Test
    void shouldCheckATokenWithoutEchoingIt() {
        String token = provider.token("ann");

        assertThat(check("Bearer " + token + "\\n").toString()).contains("corp:ann", "corp:staff", "expires_ms");
        assertThat(check(provider.token("ann", claims -> claims.put("aud", "shop")))
                        .get("problem")
                        .asText())
                .contains("claim aud", "shop");
        assertThat(send("POST", "/check-token", token, admin).body())
                .contains("\"status\":400")
                .doesNotContain(token.substring(0, 10));
    }

    @Test
    void shouldEndAnEventStreamAtTheExpiryButLetALongPollFinish() {
        json(201, "PUT", "/queues/mails", "{'jobs':true,'partitions':1}");
        Duration lifetime = Duration.ofSeconds(15);
        long expiry = Instant.now().plus(ahead).plus(lifetime).getEpochSecond();
        String[] bearer = {"Authorization", "Bearer " + provider.token("ann", claims -> claims.put("exp", expiry))};
        CompletableFuture<HttpResponse<String>> poll =
                begin("POST", "/queues/mails/leases", "{'worker':'w','wait_ms':60000}", bearer);
        Stream<String> stream = HTTP.sendAsync(
                        request("GET", "/events", "", bearer), HttpResponse.BodyHandlers.ofLines())
                .join()
                .body();
        eventually(() -> assertThat(
                        json(200, "GET", "/queues/mails/workers", "", admin).get("items"))
                .isNotEmpty());
        Iterator<String> lines = stream.iterator();
        StringBuilder events = new StringBuilder();
        while (events.indexOf("event: cluster") < 0) {
            events.append(lines.next());
        }

        ahead = ahead.plus(lifetime);
        cluster.advance(lifetime);
        lines.forEachRemaining(events::append);
        HttpResponse<String> late = send("GET", "/session", "", bearer);
        json(201, "POST", "/queues/mails/jobs", "{'id':'after-expiry'}");

        assertThat(events).containsSubsequence("event: cluster", "event: problem", "LOGIN_EXPIRED");
        assertThat(late.body()).contains("\"status\":401", "\"name\":\"LOGIN_EXPIRED\"");
        assertThat(late.headers().allValues("WWW-Authenticate"))
                .containsExactly("Bearer realm=\"gq\", error=\"invalid_token\"");
        assertThat(poll.join().body()).contains("after-expiry");
    }

    private static String settings(String more) {
        return "{'url':'" + provider.url() + "','audiences':['gq'],'roles_claim':'/groups','clock_skew_ms':0" + more
                + "}";
    }

    private static JsonNode check(String token) {
        return json(200, "POST", "/check-token", "{'token':'" + token + "'}", admin);
    }

    private static Return visitProvider(Consumer<Map<String, Object>> edit) {
        HttpResponse<String> started = send("POST", "/session/oidc", "");
        Map<String, String> response = provider.approve(
                URI.create(Api.parse(started.body()).get("location").asText()), "ann", edit);
        return new Return(cookie(started), response.get("code"), response.get("state"));
    }

    private static HttpResponse<String> callback(Return browser, String more) {
        String query = "?code=" + browser.code() + "&state=" + browser.state() + more;
        return send("GET", "/session/oidc/callback" + query, "", "Cookie", browser.cookie());
    }

    private static String outcome(HttpResponse<String> response) {
        assertThat(response.statusCode()).as(response.body()).isEqualTo(303);
        return response.headers().firstValue("Location").orElseThrow().replace(CONSOLE + "?sign_in=", "");
    }

    private static void assertRejected(HttpResponse<String> response, String outcome) {
        assertThat(outcome(response)).isEqualTo(outcome);
        assertThat(response.headers().allValues("Set-Cookie"))
                .singleElement()
                .asString()
                .contains("-sign-in=;");
    }

    private static void assertAudited(String pattern) {
        eventually(() -> assertThat(auditLog()).anyMatch(line -> line.matches(".*" + pattern + ".*")));
    }

    private static List<String> auditLog() {
        return json(200, "GET", "/audit?limit=500", "", admin)
                .get("items")
                .valueStream()
                .map(JsonNode::toString)
                .toList();
    }

    private static String cookie(HttpResponse<String> response) {
        return response.headers().firstValue("Set-Cookie").orElseThrow().replaceFirst(";.*", "");
    }

    /** Also checks the exchange against the specification. */
    private static JsonNode json(int status, String method, String path, String body, String... headers) {
        HttpResponse<String> response = send(method, path, body, headers);
        assertThat(response.statusCode())
                .as("%s %s: %s", method, path, response.body())
                .isEqualTo(status);
        JsonNode json = Api.parse(response.body());
        OpenApi.check(method, path, Api.parse(body.replace('\'', '"')), status, json);
        return json;
    }

    private static HttpResponse<String> send(String method, String path, String body, String... headers) {
        return begin(method, path, body, headers).join();
    }

    private static CompletableFuture<HttpResponse<String>> begin(
            String method, String path, String body, String... headers) {
        return HTTP.sendAsync(request(method, path, body, headers), HttpResponse.BodyHandlers.ofString());
    }

    private static HttpRequest request(String method, String path, String body, String... headers) {
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + cluster.node(1).ports().http() + "/api/v1" + path))
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')));
        return (headers.length == 0 ? request : request.headers(headers)).build();
    }
}
