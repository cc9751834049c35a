package io.gq.it.kafka;

import static io.gq.it.kafka.KafkaTestBroker.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.RawKafkaClient;
import io.gq.testing.Ports;
import io.gq.testing.TestCertificates;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A broker with a plaintext, a TLS and a mutual TLS listener, and low limits. */
class KafkaListenersTest {
    private static final int CONNECTIONS_MAX = 8;
    private static final String TLS = "127.0.0.1:" + Ports.free();
    private static final String MUTUAL = "127.0.0.1:" + Ports.free();

    private static TestCertificates certificates;
    private static ClusterFixture cluster;

    @BeforeAll
    static void start(@TempDir Path home) throws Exception {
        certificates = TestCertificates.make(home, "test");
        List<String> settings = new ArrayList<>(List.of(
                "kafka.auto_create_topics=true",
                "server.connections_max=" + CONNECTIONS_MAX,
                "fetch.process_bytes_max=64KB",
                "fetch.sendfile=false", // ranges of files do not count towards that budget
                "listeners.tls.tls.client_auth=none"));
        Map.of("tls", TLS, "mutual", MUTUAL)
                .forEach((name, address) -> Stream.of(
                                "api=kafka",
                                "bind=" + address,
                                "protocol=tls",
                                "tls.cert_file=" + certificates.certFile("test"),
                                "tls.key_file=" + certificates.keyFile("test"),
                                "tls.ca_file=" + certificates.caFile())
                        .forEach(field -> settings.add("listeners." + name + "." + field)));
        cluster = ClusterFixture.named("kafka-listeners")
                .nodes(1)
                .kafka()
                .set(settings)
                .start();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void shouldServeEachClientOnTheListenerThatItUsed() throws IOException {
        Map<String, String> identified = new HashMap<>(trusting());
        identified.put("ssl.keystore.type", "PEM");
        identified.put("ssl.keystore.key", Files.readString(certificates.keyFile("test")));
        identified.put("ssl.keystore.certificate.chain", Files.readString(certificates.certFile("test")));
        String value = "x".repeat(900_000);
        try (var producer = TextClients.producer(MUTUAL, identified);
                var consumer = TextClients.consumer(TLS, "secret", trusting())) {
            get(producer.send(TextClients.record("secret", value)));
            assertThat(TextClients.readTo(consumer, 1))
                    .extracting(ConsumerRecord::value)
                    .containsExactly(value);
        }
    }

    @Test
    void shouldRejectClientsWithoutTlsOrWithoutARequiredCertificate() {
        try (var plaintext = new RawKafkaClient(TLS);
                var anonymous = TextClients.producer(MUTUAL, trusting())) {
            plaintext.send(new ApiVersionsRequestData(), 0);
            assertThat(plaintext.awaitClosed()).isTrue();
            assertThatThrownBy(() -> anonymous.partitionsFor("secret")).isInstanceOf(SslAuthenticationException.class);
        }
    }

    @Test
    void shouldCloseConnectionsAboveTheLimitUntilOthersHaveClosed() {
        List<RawKafkaClient> admitted = Stream.generate(KafkaListenersTest::connect)
                .limit(CONNECTIONS_MAX)
                .toList();
        try (RawKafkaClient excess = new RawKafkaClient(cluster.kafkaBootstrap())) {
            assertThat(excess.awaitClosed()).isTrue();
        }
        admitted.forEach(RawKafkaClient::close);
        connect().close();
    }

    @Test
    void shouldReturnNoRecordsWhileUnreadResponsesExhaustTheFetchBudget() {
        try (var producer = TextClients.producer(cluster.kafkaBootstrap(), Map.of())) {
            get(producer.send(TextClients.record("large", "x".repeat(900_000))));
        }
        FetchRequestData fetch = new RecordRequests("large", Uuid.ZERO_UUID).fetch(0);
        try (RawKafkaClient reader = connect()) {
            Supplier<Integer> fetchedBytes = () -> reader.call(fetch, 12, FetchResponseData.class)
                    .responses()
                    .get(0)
                    .partitions()
                    .get(0)
                    .records()
                    .sizeInBytes();
            try (RawKafkaClient stalled = connect()) {
                IntStream.range(0, 100).forEach(i -> stalled.send(fetch, 12));
                await().until(() -> fetchedBytes.get() == 0);
            }
            await().until(() -> fetchedBytes.get() > 900_000);
        }
    }

    /** Retries, because the broker may not have noticed yet that earlier connections are closed. */
    private static RawKafkaClient connect() {
        return await().pollDelay(Duration.ZERO)
                .ignoreException(UncheckedIOException.class)
                .until(KafkaListenersTest::connectOnce, Objects::nonNull);
    }

    private static RawKafkaClient connectOnce() {
        RawKafkaClient client = new RawKafkaClient(cluster.kafkaBootstrap());
        assertThat(client.call(new ApiVersionsRequestData(), 0, ApiVersionsResponseData.class)
                        .errorCode())
                .isZero();
        return client;
    }

    private static Map<String, String> trusting() {
        return Map.of(
                "security.protocol",
                "SSL",
                "ssl.truststore.type",
                "PEM",
                "ssl.truststore.location",
                certificates.caFile().toString());
    }
}
