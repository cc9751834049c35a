package io.gq.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.broker.config.BrokerConfig;
import io.gq.broker.config.BrokerFlags;
import io.gq.broker.config.ConfigLoader;
import io.gq.console.HttpSettings;
import io.gq.core.security.Authorizer;
import io.gq.core.security.Operation;
import io.gq.testing.Ports;
import io.gq.testing.TestCertificates;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
@Tag("slow")
class NodeApiTest {

    @TempDir
    Path folder;

    private BrokerConfig config(String... settings) {
        return ConfigLoader.load(
                        new BrokerFlags(Optional.empty(), Optional.empty(), Optional.empty(), List.of(settings)),
                        Map.of())
                .config();
    }

    private BrokerConfig node(int id, int port, int controllerPort, String... more) {
        return config(Stream.concat(
                        Stream.of(
                                "node_id=" + id,
                                "data_dir=" + folder.resolve("node" + id),
                                "controllers=1@127.0.0.1:" + controllerPort,
                                "listeners.grpc.bind=127.0.0.1:" + port,
                                "listeners.raft.bind=127.0.0.1:0",
                                "listeners.raft_replicated.bind=127.0.0.1:0",
                                "listeners.controller.bind=127.0.0.1:0",
                                "shutdown.transfer_timeout=1s"),
                        Stream.of(more))
                .toArray(String[]::new));
    }

    @Test
    void shouldEnableTheApiByDefaultOnlyOnLoopback() {
        Function<String, HttpSettings.Access> exposed = setting -> NodeApi.access(config(
                "listeners.http.bind=0.0.0.0:8081",
                "listeners.http.advertised=127.0.0.1:8081",
                "insecure=true",
                setting));

        assertThat(NodeApi.access(config())).isEqualTo(HttpSettings.Access.WRITE);
        assertThat(exposed.apply("http.enabled=true")).isEqualTo(HttpSettings.Access.OFF);
        assertThat(exposed.apply("http.api=read")).isEqualTo(HttpSettings.Access.READ);
    }

    @Test
    void shouldNotBypassClientCertificatesByDefault() throws Exception {
        TestCertificates certificates = TestCertificates.make(folder, "ada");
        BiFunction<List<String>, String, HttpSettings.Access> withTls = (listeners, setting) -> {
            Stream<String> tls = listeners.stream()
                    .flatMap(name -> Stream.of(
                            "listeners." + name + ".protocol=tls",
                            "listeners." + name + ".tls.cert_file=" + certificates.certFile("ada"),
                            "listeners." + name + ".tls.key_file=" + certificates.keyFile("ada"),
                            "listeners." + name + ".tls.ca_file=" + certificates.caFile()));
            String[] settings = Stream.concat(tls, Stream.of("peer_identities=ada", setting))
                    .toArray(String[]::new);
            return NodeApi.access(config(settings));
        };
        List<String> grpc = List.of("grpc");
        List<String> both = List.of("grpc", "http");

        assertThat(withTls.apply(grpc, "http.enabled=true")).isEqualTo(HttpSettings.Access.WRITE_IF_ENFORCED);
        assertThat(withTls.apply(both, "listeners.http.tls.client_auth=optional"))
                .isEqualTo(HttpSettings.Access.WRITE_IF_ENFORCED);
        assertThat(withTls.apply(both, "http.enabled=true")).isEqualTo(HttpSettings.Access.WRITE);
        assertThat(withTls.apply(grpc, "http.api=write")).isEqualTo(HttpSettings.Access.WRITE);
        assertThat(withTls.apply(grpc, "listeners.grpc.tls.client_auth=optional"))
                .isEqualTo(HttpSettings.Access.WRITE);
        assertThat(withTls.apply(grpc, "listeners.local.bind=127.0.0.1:9099")).isEqualTo(HttpSettings.Access.WRITE);
    }

    @Test
    void shouldAuthorizeAForwardedCallAsItsCallerOnABrokerWithoutHttp() throws Exception {
        TestCertificates certificates = TestCertificates.make(folder, "ada");
        int grpc = Ports.free();
        int http = Ports.free();
        Authorizer readOnlyForAda =
                (principal, operation, resource) -> !principal.name().equals("ada") || operation != Operation.WRITE;
        HttpClient client =
                HttpClient.newBuilder().sslContext(certificates.context("ada")).build();
        BiFunction<String, String, String> send = (line, body) -> client.sendAsync(
                        HttpRequest.newBuilder(URI.create(
                                        "https://127.0.0.1:" + http + "/api/v1" + line.substring(line.indexOf('/'))))
                                .header("Content-Type", "application/json")
                                .method(line.substring(0, line.indexOf(' ')), HttpRequest.BodyPublishers.ofString(body))
                                .build(),
                        HttpResponse.BodyHandlers.ofString())
                .join()
                .body();

        try (Broker first = new Broker(node(
                        1,
                        grpc,
                        grpc,
                        "listeners.http.bind=127.0.0.1:" + http,
                        "listeners.http.protocol=tls",
                        "listeners.http.tls.cert_file=" + certificates.certFile("ada"),
                        "listeners.http.tls.key_file=" + certificates.keyFile("ada"),
                        "listeners.http.tls.ca_file=" + certificates.caFile()));
                Broker second = new Broker(node(2, Ports.free(), grpc, "http.enabled=false"), readOnlyForAda)) {
            first.start();
            second.start();
            assertThat(second.awaitReady(Duration.ofSeconds(60))).isTrue();
            assertThat(send.apply("PUT /topics/t", "{\"partitions\":2,\"replicas\":1}"))
                    .contains("\"records\":0");

            assertThat(Stream.of(0, 1)
                            .map(partition ->
                                    send.apply("POST /topics/t/records", "{\"partition\":" + partition + "}")))
                    .satisfiesExactlyInAnyOrder(
                            local -> assertThat(local).contains("\"offset\":0"),
                            forwarded -> assertThat(forwarded).contains("\"status\":403", "user:ada"));
        }
    }
}
