package io.gq.it.mirror;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.core.source.SourceCluster;
import io.gq.core.source.SourceReader;
import io.gq.core.source.SourceReader.Fetched;
import io.gq.kafka.source.KafkaConnector;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import javax.tools.ToolProvider;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How the import logs in to Kafka, and how it reads under a quota. */
class KafkaSourceTest {

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String OAUTH = "org.apache.kafka.common.security.oauthbearer.";

    private FakeKafka kafka;

    @BeforeEach
    void start() throws IOException {
        kafka = new FakeKafka();
    }

    @AfterEach
    void stop() throws IOException {
        kafka.close();
        System.clearProperty("org.apache.kafka.sasl.oauthbearer.allowed.urls");
    }

    @Test
    void shouldNameTheQuotaAndShrinkItsFetchesUntilTheyFit() {
        try (SourceCluster source = connect(Map.of(), List.of())) {
            List<Fetched> responses = readFirstRecord(source);

            assertThat(responses.subList(0, responses.size() - 1)).isNotEmpty().allSatisfy(response -> {
                assertThat(response.error().code()).isEqualTo(ErrorCode.THROTTLED);
                assertThat(response.error()).hasMessageContaining("consumer_byte_rate");
            });
        }
    }

    @Test
    void shouldNotListTheTopicsOfAnotherClusterAtTheSameAddress() {
        try (SourceCluster source = connect(Map.of(), List.of())) {
            assertThat(source.topics(name -> false)).isEmpty();
            kafka.becomeAnotherCluster();

            assertThatThrownBy(() -> source.topics(name -> false)).hasMessageContaining("second instead of first");
        }
    }

    @Test
    void shouldLogInWithATokenFromTheEndpointInTheSettings() throws IOException {
        String token = base64("{\"alg\":\"none\"}") + "."
                + base64("{\"sub\":\"importer\",\"iat\":1,\"exp\":99999999999}") + ".signature";
        HttpServer endpoint = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        endpoint.createContext("/token", exchange -> {
            String basic =
                    exchange.getRequestHeaders().getFirst("Authorization").replace("Basic ", "");
            String login = new String(Base64.getDecoder().decode(basic), UTF_8);
            boolean known = login.equals("importer:right");
            byte[] body =
                    (known ? "{\"access_token\":\"" + token + "\"}" : "{\"error\":\"invalid_client\"}").getBytes(UTF_8);
            exchange.sendResponseHeaders(known ? 200 : login.endsWith(":wrong") ? 401 : 503, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        endpoint.start();
        String url = "http://127.0.0.1:" + endpoint.getAddress().getPort() + "/token";
        try {
            assertThatThrownBy(() -> connect(oauth(url, "wrong"), List.of()))
                    .hasMessageContainingAll("Could not obtain an OAuth token from " + url, "invalid_client")
                    .hasMessageNotContaining("\n")
                    .hasFieldOrPropertyWithValue("code", ErrorCode.SOURCE_REJECTED);
            assertThatThrownBy(() -> connect(oauth(url, "overloaded"), List.of()))
                    .hasFieldOrPropertyWithValue("code", ErrorCode.SOURCE_UNAVAILABLE);
            try (SourceCluster source = connect(oauth(url, "right"), List.of())) {
                readFirstRecord(source);
            }
        } finally {
            endpoint.stop(0);
        }

        assertThat(kafka.logins()).isNotEmpty().allMatch(login -> login.contains("auth=Bearer " + token));
    }

    @Test
    void shouldLoadALoginModuleFromAJarWithoutShowingItOurLibraries(@TempDir Path folder) throws Exception {
        Path jar = loginJar(folder);
        Map<String, String> settings = Map.of(
                "security.protocol", "SASL_PLAINTEXT",
                "sasl.mechanism", "PLAIN",
                "sasl.jaas.config", "VendorLogin required;");

        assertThatThrownBy(() -> connect(settings, List.of())).hasMessageContaining("--source-jars");
        try (SourceCluster source = connect(settings, List.of(jar))) {
            readFirstRecord(source);
        }

        assertThat(kafka.logins()).isNotEmpty().containsOnly("\0vendor\0isolated");
    }

    private static Path loginJar(Path folder) throws Exception {
        Path code = Files.writeString(folder.resolve("VendorLogin.java"), """
                import java.util.Map;
                import javax.security.auth.Subject;
                import javax.security.auth.callback.CallbackHandler;

                public class VendorLogin extends org.apache.kafka.common.security.plain.PlainLoginModule {
                    public void initialize(Subject subject, CallbackHandler handler, Map<String, ?> state, Map<String, ?> options) {
                        String password = "shared";
                        try {
                            Class.forName("com.fasterxml.jackson.databind.ObjectMapper");
                        } catch (ClassNotFoundException e) {
                            password = "isolated";
                        }
                        super.initialize(subject, handler, state, Map.of("username", "vendor", "password", password));
                    }
                }
                """);
        Path kafkaJar = Path.of(PlainLoginModule.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-proc:none", "-cp", kafkaJar.toString(), code.toString()))
                .isZero();
        Path jar = folder.resolve("vendor.jar");
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar))) {
            out.putNextEntry(new JarEntry("VendorLogin.class"));
            Files.copy(folder.resolve("VendorLogin.class"), out);
        }
        return jar;
    }

    private static Map<String, String> oauth(String url, String secret) {
        return Map.of(
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "OAUTHBEARER",
                "sasl.login.callback.handler.class",
                OAUTH + "OAuthBearerLoginCallbackHandler",
                "sasl.login.retry.backoff.max.ms",
                "200",
                "sasl.oauthbearer.token.endpoint.url",
                url,
                "sasl.jaas.config",
                OAUTH + "OAuthBearerLoginModule required clientId=\"importer\" clientSecret=\"" + secret + "\";");
    }

    private static String base64(String text) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(text.getBytes(UTF_8));
    }

    private SourceCluster connect(Map<String, String> settings, List<Path> jars) {
        return new KafkaConnector().connect(kafka.address(), settings, jars, PATIENCE);
    }

    /** Returns the responses up to the first one with a record. */
    private static List<Fetched> readFirstRecord(SourceCluster source) {
        List<Fetched> responses = new ArrayList<>();
        var wanted = Map.of(new TopicPartition("t", 0), new SourceReader.Position("", 0));
        try (SourceReader reader = source.reader(4 << 20)) {
            await().atMost(PATIENCE)
                    .pollInterval(Duration.ofMillis(1))
                    .pollInSameThread()
                    .until(() -> {
                        responses.addAll(reader.poll(wanted, Duration.ofMillis(20)));
                        return responses.stream().anyMatch(response -> response.nextOffset() > 0);
                    });
        }
        return responses;
    }
}
