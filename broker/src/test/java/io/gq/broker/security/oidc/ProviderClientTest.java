package io.gq.broker.security.oidc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.gq.core.security.Issuer;
import io.gq.core.security.ProviderHttp;
import io.gq.testing.ManualScheduler;
import io.gq.testing.TestCertificates;
import io.gq.testing.TestProvider;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProviderClientTest {

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final List<String> authorizations = new CopyOnWriteArrayList<>();

    private static final ManualScheduler timer = new ManualScheduler();
    private static final CompletableFuture<Void> stalled = new CompletableFuture<>();

    private static TestCertificates certificates;
    private static TestProvider provider;
    private static HttpsServer server;
    private static String url;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        certificates = TestCertificates.make(folder, "provider");
        provider = new TestProvider(InstantSource.system());
        server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(certificates.context("provider")));
        url = "https://127.0.0.1:" + server.getAddress().getPort();
        server.createContext("/keys", exchange -> {
            authorizations.add(String.valueOf(exchange.getRequestHeaders().getFirst("Authorization")));
            respond(exchange, 200, provider.publicKeys());
        });
        server.createContext("/moved", exchange -> {
            exchange.getResponseHeaders().add("Location", url + "/keys");
            respond(exchange, 302, "moved");
        });
        server.createContext("/huge", exchange -> respond(exchange, 200, " ".repeat(5 << 20)));
        server.createContext("/page", exchange -> respond(exchange, 200, "<html>"));
        server.createContext("/stalled", exchange -> {
            exchange.sendResponseHeaders(200, 100);
            exchange.getResponseBody().flush();
            stalled.complete(null);
        });
        discovery("/good", url + "/good/", url + "/keys");
        discovery("/renamed", "https://example.com", url + "/keys");
        discovery("/downgrade", url + "/downgrade", provider.url() + "/keys");
        server.start();
    }

    @AfterAll
    static void stop() {
        server.stop(0);
        provider.close();
    }

    @Test
    void shouldDiscoverKeysOnlyThroughATrustedCertificate() {
        Issuer issuer = Issuer.of("corp", url + "/good/", "gq");
        ProviderClient untrusting = new ProviderClient(
                new ProviderHttp(Optional.empty(), PATIENCE), Optional.empty(), Runnable::run, timer);

        assertThat(client(Optional.empty()).keys(issuer).join().ids()).containsExactly("key-1");
        assertThat(problem(untrusting, issuer)).contains("TLS handshake");
    }

    @Test
    void shouldNameWhatIsWrongWithAResponse() {
        ProviderClient client = client(Optional.empty());

        assertThat(problem(client, keysAt("/moved"))).contains("302", "redirects are not followed");
        assertThat(problem(client, keysAt("/huge"))).contains("larger than 512 KB");
        assertThat(problem(client, keysAt("/page"))).contains("not a JWK set");
        assertThat(problem(client, Issuer.of("corp", url + "/renamed", "gq")))
                .contains("'https://example.com' (expected: ");
        assertThat(problem(client, Issuer.of("corp", url + "/downgrade", "gq"))).contains("expected: an https URL");
    }

    @Test
    void shouldGiveUpOnABodyThatNeverEnds() {
        CompletableFuture<SigningKeys> keys = client(Optional.empty()).keys(keysAt("/stalled"));
        stalled.join();
        timer.advance(PATIENCE);

        assertThat(keys.handle((none, failure) -> ProviderClient.describe(failure))
                        .join())
                .contains("did not respond");
    }

    @Test
    void shouldSendTheBearerFileOnlyToItsOwnServer(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("token"), "service-account\n");
        authorizations.clear();

        for (String origin : List.of(url, "https://127.0.0.1", url.replace("https", "http"))) {
            client(Optional.of(new ProviderClient.Bearer(file, URI.create(origin))))
                    .keys(keysAt("/keys"))
                    .join();
        }

        assertThat(authorizations).containsExactly("Bearer service-account", "null", "null");
    }

    private static ProviderClient client(Optional<ProviderClient.Bearer> bearer) {
        return new ProviderClient(
                new ProviderHttp(Optional.of(certificates.caFile()), PATIENCE), bearer, Runnable::run, timer);
    }

    private static Issuer keysAt(String path) {
        return Issuer.of("corp", url, "gq").withKeysUrl(url + path);
    }

    private static String problem(ProviderClient client, Issuer issuer) {
        return client.keys(issuer)
                .handle((keys, failure) -> failure == null ? "" : ProviderClient.describe(failure))
                .join();
    }

    private static void discovery(String path, String issuer, String keys) {
        server.createContext(
                path + "/.well-known/openid-configuration",
                exchange -> respond(exchange, 200, "{\"issuer\":\"" + issuer + "\",\"jwks_uri\":\"" + keys + "\"}"));
    }

    private static void respond(HttpExchange exchange, int status, String body) throws IOException {
        try (exchange) {
            exchange.sendResponseHeaders(status, body.length());
            exchange.getResponseBody().write(body.getBytes(UTF_8));
        }
    }
}
