package io.gq.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.gq.broker.config.BrokerConfig;
import io.gq.broker.config.ConfigLoader;
import io.gq.broker.config.TestFlags;
import io.gq.broker.data.ModeMarker;
import io.gq.broker.grpc.TlsContexts;
import io.gq.broker.node.BrokerRuntime;
import io.gq.core.io.NioStorageFiles;
import io.gq.core.security.SecurityMode;
import io.gq.proto.v1.ListUsersRequest;
import io.gq.proto.v1.MeshMessage;
import io.gq.proto.v1.PeerGrpc;
import io.gq.proto.v1.ProbeRequest;
import io.gq.proto.v1.ProbeResponse;
import io.gq.proto.v1.SecurityGrpc;
import io.gq.testing.TestCertificates;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** One broker with mutual TLS on all listeners that brokers use, in this process. */
@Timeout(120)
@Tag("slow")
class SecuredBrokerTest {

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private static TestCertificates certificates;

    @TempDir
    private Path home;

    private final List<ManagedChannel> channels = new ArrayList<>();
    private BrokerRuntime runtime;
    private Broker broker;

    @BeforeAll
    static void makeCertificates(@TempDir Path keys) throws Exception {
        certificates = TestCertificates.make(keys, "one", "two");
    }

    @AfterEach
    void stop() {
        channels.forEach(ManagedChannel::shutdownNow);
        broker.close();
    }

    @Test
    void shouldGrantAndWithdrawTheRightsOfABrokerOnAnOpenConnection() throws Exception {
        writePassword();
        start("enforced");
        assertThat(broker.awaitReady(PATIENCE)).isTrue();
        ManagedChannel two = connect("two");
        assertNoBroker(two);

        reload("one, two");
        assertThat(probe(two).getNodeId()).isEqualTo(1);
        CompletableFuture<Throwable> mesh = openMesh(two);
        listUsers(two);
        assertThat(mesh).isNotDone();

        reload("one");
        assertThat(mesh.get()).hasMessageContaining("peer_identities");
        assertNoBroker(two);
    }

    @Test
    void shouldNotBeReadyInOpenModeUntilItHasCreatedAdmin() throws Exception {
        writePassword();
        create("open");
        CompletableFuture<Void> hashing = new CompletableFuture<>();
        runtime.threads().passwords().execute(hashing::join);
        try {
            broker.start();
            awaitNotReady("security settings");
        } finally {
            hashing.complete(null);
        }
        assertThat(broker.awaitReady(PATIENCE)).isTrue();
    }

    @Test
    void shouldBeReadyInOpenModeAlthoughThePasswordFileIsMissing() throws Exception {
        start("open", "security.admin_password_file=");
        assertThat(broker.awaitReady(PATIENCE)).isTrue();
        broker.close();

        start("open");

        assertThat(broker.awaitReady(PATIENCE)).isTrue();
    }

    @Test
    void shouldNotFoundAClusterAloneWithoutThePasswordFile() {
        assertThatThrownBy(() -> start("enforced")).hasMessageContaining("security.admin_password_file");
    }

    @Test
    void shouldStayClosedUntilThePasswordFileAppearsAndNotNeedItAfterwards() throws Exception {
        writePassword();
        start("open", "security.admin_password_file=");
        assertThat(broker.awaitReady(PATIENCE)).isTrue();
        restartWithoutPasswordAndMode();

        awaitNotReady("security.admin_password_file");
        assertThatThrownBy(() -> listUsers(connect("two"))).hasMessageContaining("NOT_READY");

        writePassword();
        assertThat(broker.awaitReady(PATIENCE)).isTrue();
        restartWithoutPasswordAndMode();
        assertThat(broker.awaitReady(PATIENCE)).isTrue();
        assertNoBroker(connect("two"));
    }

    /** A recovery of the controller can lose the switch, and leaves the directory like this. */
    @Test
    void shouldEnforceAgainIfTheMetadataHasLostTheChoiceOfTheMode() throws Exception {
        writePassword();
        start("open");
        assertThat(broker.awaitReady(PATIENCE)).isTrue();
        broker.close();
        ModeMarker.store(new NioStorageFiles(), home.resolve("data"), SecurityMode.ENFORCED);

        start("open");

        assertThat(broker.awaitReady(PATIENCE)).isTrue();
        assertThat(ModeMarker.load(new NioStorageFiles(), home.resolve("data"))).contains(SecurityMode.ENFORCED);
    }

    private void awaitNotReady(String reason) {
        int port = probe(connect("one")).getListenersOrThrow("http").getPort();
        HttpClient http = HttpClient.newHttpClient();
        HttpRequest ready = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/health/ready"))
                .build();
        await().atMost(PATIENCE).untilAsserted(() -> {
            HttpResponse<String> health = http.send(ready, HttpResponse.BodyHandlers.ofString());
            assertThat(health.statusCode()).isEqualTo(503);
            assertThat(health.body()).contains(reason);
        });
    }

    private void restartWithoutPasswordAndMode() throws Exception {
        broker.close();
        Files.delete(home.resolve("password"));
        Files.deleteIfExists(home.resolve("data/gq.security"));
        start("enforced");
    }

    private void start(String mode, String... settings) throws Exception {
        create(mode, settings);
        broker.start();
    }

    private void create(String mode, String... settings) throws Exception {
        writeConfig("one");
        List<String> all = new ArrayList<>(List.of(
                "data_dir=" + home.resolve("data"),
                "security.mode=" + mode,
                "security.admin_password_file=" + home.resolve("password"),
                "storage.disk_reserve_bytes=16MB",
                "raft.controller_election_timeout_min=100ms",
                "raft.controller_election_timeout_max=150ms",
                "listeners.http.bind=127.0.0.1:0"));
        for (String listener : List.of("grpc", "raft", "raft_replicated", "controller")) {
            String prefix = "listeners." + listener + ".";
            all.add(prefix + "bind=127.0.0.1:0");
            all.add(prefix + "protocol=tls");
            all.add(prefix + "tls.cert_file=" + certificates.certFile("one"));
            all.add(prefix + "tls.key_file=" + certificates.keyFile("one"));
            all.add(prefix + "tls.ca_file=" + certificates.caFile());
        }
        all.addAll(List.of(settings));
        List<String> flags =
                new ArrayList<>(List.of("--config", home.resolve("broker.yaml").toString()));
        all.forEach(setting -> flags.addAll(List.of("--set", setting)));
        BrokerConfig config = ConfigLoader.load(TestFlags.of(flags.toArray(String[]::new)), Map.of())
                .config();
        runtime = BrokerRuntime.create(config);
        broker = new Broker(config, UnaryOperator.identity(), runtime);
    }

    private void writePassword() throws IOException {
        Files.move(Files.writeString(home.resolve("new"), "correct horse"), home.resolve("password"));
    }

    private void writeConfig(String names) throws IOException {
        Files.writeString(home.resolve("broker.yaml"), "peer_identities: [" + names + "]\n");
    }

    private void reload(String names) throws IOException {
        writeConfig(names);
        var unused =
                runtime.certificates().peers().reload(runtime.certificates().shownToPeers());
    }

    private ManagedChannel connect(String name) {
        ManagedChannel channel = NettyChannelBuilder.forTarget(broker.advertised("grpc"))
                .overrideAuthority("localhost")
                .sslContext(TlsContexts.client(certificates.files(name)))
                .build();
        channels.add(channel);
        return channel;
    }

    private static void assertNoBroker(ManagedChannel channel) {
        assertThatThrownBy(() -> probe(channel)).hasMessageContainingAll("UNAUTHORIZED", "peer_identities");
        assertThatThrownBy(() -> listUsers(channel)).hasMessageContainingAll("UNAUTHORIZED", "user:two");
    }

    private static ProbeResponse probe(ManagedChannel channel) {
        return PeerGrpc.newBlockingStub(channel).probe(ProbeRequest.getDefaultInstance());
    }

    private static void listUsers(ManagedChannel channel) {
        var unused = SecurityGrpc.newBlockingStub(channel).listUsers(ListUsersRequest.getDefaultInstance());
    }

    /** Completes with the failure of the stream. */
    private static CompletableFuture<Throwable> openMesh(ManagedChannel channel) {
        CompletableFuture<Throwable> ended = new CompletableFuture<>();
        var unused = PeerGrpc.newStub(channel).mesh(new StreamObserver<>() {
            @Override
            public void onNext(MeshMessage message) {}

            @Override
            public void onError(Throwable failure) {
                ended.complete(failure);
            }

            @Override
            public void onCompleted() {
                ended.complete(new AssertionError("the stream completed"));
            }
        });
        return ended;
    }
}
