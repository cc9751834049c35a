package io.gq.broker.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.gq.core.BrokerException;
import io.gq.core.ByteSize;
import io.gq.core.ErrorCode;
import io.gq.core.NodeId;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConfigLoaderTest {

    @TempDir
    Path dir;

    @Test
    void shouldUseDefaultsWhenNothingIsGiven() {
        ConfigLoader.Loaded loaded = ConfigLoader.load(flags(), Map.of());

        assertThat(loaded.config()).isEqualTo(BrokerConfig.defaults());
        assertThat(loaded.settings()).allMatch(s -> s.origin().equals("default"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " "})
    void shouldRejectAnEmptyRackIfOneIsRequired(String rack) {
        assertThat(refused(flags(), Map.of("GQ_RACK_REQUIRED", "true", "GQ_RACK", rack)))
                .hasMessageContainingAll("rack_required is true", "GQ_RACK");
        assertThat(ConfigLoader.load(flags(), Map.of("GQ_RACK_REQUIRED", "true", "GQ_RACK", "a"))
                        .config()
                        .rack())
                .isEqualTo("a");
    }

    @Test
    void shouldPutTheNodeIdIntoAdvertisedAddresses() throws IOException {
        Path file = file("listeners: {grpc: {advertised: 'gq-{node_id}.z{node_id+1}.example:{node_id+30000}'}}");

        BrokerConfig config = ConfigLoader.load(flags("--config", file.toString()), Map.of("GQ_NODE_ID", "12"))
                .config();

        assertThat(config.listener("grpc").advertised()).isEqualTo(new HostPort("gq-12.z13.example", 30_012));
    }

    @ParameterizedTest
    @ValueSource(strings = {"gq-{node}:1", "a:{node_id+65535}", "a:{node_id-1}", "a:{node_id+99999999999999999999}"})
    void shouldRejectInvalidPlaceholders(String address) {
        assertThat(refused(flags(), Map.of("GQ_LISTENERS_GRPC_ADVERTISED", address)))
                .hasMessageContainingAll(address, "{node_id+N}");
    }

    @Test
    void shouldRejectAliasesAndFurtherDocuments() throws IOException {
        assertRefusedFile("rack: &base /srv/gq\ndata_dir: *base\n", "aliases are not supported");
        assertRefusedFile("rack: &a b\npeer_identities: [*a]\n", "aliases are not supported");
        assertRefusedFile("listeners:\n  grpc: &a {insecure: true}\n  http: {<<: *a}\n", "aliases are not supported");
        assertRefusedFile("rack: a\n---\nnode_id: 2\n", "a second YAML document");
        assertRefusedFile("rack: a\n---\n---\nnode_id: 2\n", "a second YAML document");

        assertThat(YamlSettings.read(file("---\nrack: '*a'\n---\n# end\n"))
                        .get("rack")
                        .text())
                .isEqualTo("*a");
    }

    @Test
    void shouldRankContainerDefaultsBelowTheFile() throws IOException {
        Path file = file("""
                insecure: true
                data_dir: /srv/gq
                listeners:
                  grpc: {advertised: "127.0.0.5:19092"}
                  raft: {bind: "0.0.0.0:7001"}
                  http: {bind: "127.0.0.1:7081"}
                """);

        ConfigLoader.Loaded loaded =
                ConfigLoader.load(flags("--config", file.toString()), Map.of("GQ_CONTAINER_HOST", "127.0.0.9"));

        assertThat(loaded.warnings()).isEmpty();
        assertThat(loaded.config().dataDir()).isEqualTo(Path.of("/srv/gq"));
        assertThat(loaded.config().listeners())
                .extracting(l -> l.name() + " " + l.bind() + " " + l.advertised())
                .contains(
                        "grpc 0.0.0.0:9092 127.0.0.5:19092",
                        "raft 0.0.0.0:7001 127.0.0.9:7001",
                        "controller 0.0.0.0:8101 127.0.0.9:8101",
                        "http 127.0.0.1:7081 127.0.0.1:7081");
    }

    @Test
    void shouldLetFlagBeatEnvironmentBeatFileBeatDefault() throws IOException {
        Path file = file("""
                storage:
                  flusher_threads: 2
                  cleanup_interval: 2m
                  disk_reserve_bytes: 2GB
                rack: file
                """);
        Map<String, String> environment =
                Map.of("GQ_STORAGE_FLUSHER_THREADS", "3", "GQ_STORAGE_CLEANUP_INTERVAL", "3m", "HOME", "/root");

        ConfigLoader.Loaded loaded = ConfigLoader.load(
                flags("--config", file.toString(), "--set", "storage.flusher_threads=4", "--node-id", "7"),
                environment);

        assertThat(loaded.config().storage().flusherThreads()).isEqualTo(4);
        assertThat(loaded.config().storage().cleanupInterval()).isEqualTo(Duration.ofMinutes(3));
        assertThat(loaded.config().storage().diskReserveBytes()).isEqualTo(ByteSize.parse("2GB"));
        assertThat(loaded.config().rack()).isEqualTo("file");
        assertThat(loaded.config().nodeId()).isEqualTo(new NodeId(7));
        assertThat(origin(loaded, "storage.flusher_threads")).isEqualTo("flag --set");
        assertThat(origin(loaded, "storage.cleanup_interval")).isEqualTo("environment GQ_STORAGE_CLEANUP_INTERVAL");
        assertThat(origin(loaded, "storage.disk_reserve_bytes")).isEqualTo(file + ":4");
        assertThat(origin(loaded, "storage.disk_check_interval")).isEqualTo("default");
        assertThat(loaded.print()).contains("storage.flusher_threads").contains("# flag --set");
    }

    @Test
    void shouldReadTheFileNamedByTheEnvironmentWhenNoFlagNamesOne() throws IOException {
        Path file = file("rack: r7\n");

        assertThat(ConfigLoader.load(flags(), Map.of("GQ_CONFIG", file.toString()))
                        .config()
                        .rack())
                .isEqualTo("r7");
    }

    @Test
    void shouldNameTheNearestOptionWhenAKeyIsUnknown() throws IOException {
        Path file = file("""
                data_dri: /tmp/x
                storage:
                  flusher_thread: 2
                listeners:
                  - {name: grpc, bnd: "127.0.0.1:1"}
                zzzzzzzz: 1
                """);

        InvalidConfigException e = refused(flags("--config", file.toString()), Map.of());

        assertThat(problem(e, "data_dri"))
                .isEqualTo(new Problem(
                        "data_dri",
                        "/tmp/x",
                        "a known option; the nearest is data_dir; configs/broker.yaml lists them all",
                        file + ":1"));
        assertThat(problem(e, "storage.flusher_thread").expected()).contains("storage.flusher_threads");
        assertThat(problem(e, "storage.flusher_thread").origin()).isEqualTo(file + ":3");
        assertThat(problem(e, "listeners.grpc.bnd").expected()).contains("listeners.grpc.bind");
        assertThat(problem(e, "zzzzzzzz").expected()).contains("configs/broker.yaml");
        assertThat(e.problems()).hasSize(4);
    }

    @Test
    void shouldFindTheNearestOptionWhenItsSectionWasLeftOut() throws IOException {
        Path file = file("""
                retention: 5d
                flusher_thread: 2
                timeout: 3s
                """);

        InvalidConfigException e = refused(flags("--config", file.toString()), Map.of());

        assertThat(problem(e, "retention").expected()).contains("the nearest is topics.retention;");
        assertThat(problem(e, "flusher_thread").expected()).contains("the nearest is storage.flusher_threads;");
        assertThat(problem(e, "timeout").expected()).contains("the nearest is produce.timeout or shutdown.timeout;");
    }

    @Test
    void shouldOnlyWarnOfVariablesItDoesNotKnow() {
        ConfigLoader.Loaded loaded = ConfigLoader.load(flags(), Map.of("GQ_DATA_DRI", "x", "GQ_RETENTION", "5d"));

        assertThat(loaded.config()).isEqualTo(BrokerConfig.defaults());
        assertThat(loaded.warnings())
                .containsExactly(
                        "ignoring unknown environment variable GQ_DATA_DRI; the closest setting is GQ_DATA_DIR",
                        "ignoring unknown environment variable GQ_RETENTION; the closest setting is"
                                + " GQ_TOPICS_RETENTION");
    }

    @Test
    void shouldNotMindWhatKubernetesSaysOfServicesNamedAfterGq() {
        Map<String, String> links = Map.of(
                "GQ_SERVICE_HOST", "10.0.0.1",
                "GQ_SERVICE_PORT", "9092",
                "GQ_SERVICE_PORT_GRPC", "9092",
                "GQ_PORT", "tcp://10.0.0.1:9092",
                "GQ_PORT_9092_TCP", "tcp://10.0.0.1:9092",
                "GQ_PORT_9092_TCP_PROTO", "tcp",
                "GQ_PORT_9092_TCP_PORT", "9092",
                "GQ_PORT_9092_TCP_ADDR", "10.0.0.1",
                "GQ_BROKER_1_SERVICE_HOST", "10.0.0.2",
                "GQ_BROKER_1_PORT", "tcp://10.0.0.2:9092");

        ConfigLoader.Loaded loaded = ConfigLoader.load(flags(), links);

        assertThat(loaded.config()).isEqualTo(BrokerConfig.defaults());
        assertThat(loaded.warnings()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void shouldReadFilesAsWindowsSavesThem(String charset) throws IOException {
        Path file = dir.resolve("broker.yaml");
        String text = "\uFEFFrack: Zürich\r\nhttp:\r\n  enabled: FALSE\r\n";
        Files.write(file, text.getBytes(Charset.forName(charset)));

        ConfigLoader.Loaded loaded = ConfigLoader.load(flags("--config", file.toString()), Map.of());

        assertThat(loaded.config().rack()).isEqualTo("Zürich");
        assertThat(loaded.config().http().enabled()).isFalse();
        assertThat(origin(loaded, "http.enabled")).isEqualTo(file + ":3");
    }

    @Test
    void shouldNameTheLineWhenTheFileIsInAnotherEncoding() throws IOException {
        Path file = dir.resolve("broker.yaml");
        Files.write(file, "node_id: 1\nrack: Zürich\n".getBytes(StandardCharsets.ISO_8859_1));

        assertThatThrownBy(() -> ConfigLoader.load(flags("--config", file.toString()), Map.of()))
                .isInstanceOfSatisfying(
                        BrokerException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_CONFIG))
                .hasMessageContaining(file + ":2 holds the byte 0xFC (expected: a file in UTF-8");
    }

    @Test
    void shouldReportAllErrorsAtOnceWhenSeveralValuesAreWrong() throws IOException {
        Path file = file("""
                node_id: zero
                max_message_size: 17MB
                storage:
                  flusher_threads: 0
                  disk_check_interval: often
                logging:
                  level: loud
                cluster:
                  heartbeat_interval: 5s
                """);

        InvalidConfigException e = refused(
                flags("--config", file.toString(), "--set", "append.entry_bytes_max=3MB", "--set", "nonsense"),
                Map.of("GQ_FETCH_FOLLOWER_READS", "maybe"));

        assertThat(e.code()).isEqualTo(ErrorCode.INVALID_CONFIG);
        assertThat(e.problems().stream().map(Problem::key))
                .containsExactlyInAnyOrder(
                        "node_id",
                        "max_message_size",
                        "storage.flusher_threads",
                        "storage.disk_check_interval",
                        "logging.level",
                        "cluster.broker_session_timeout",
                        "append.entry_bytes_max",
                        "fetch.follower_reads",
                        "--set");
        assertThat(problem(e, "max_message_size"))
                .isEqualTo(new Problem("max_message_size", "17MB", "1KB to 16MB", file + ":2"));
        assertThat(problem(e, "logging.level").expected()).isEqualTo("one of trace, debug, info, warn, error");
        assertThat(problem(e, "append.entry_bytes_max").origin()).isEqualTo("flag --set");
        assertThat(e)
                .hasMessageContaining("9 settings are invalid")
                .hasMessageContaining("storage.flusher_threads: 0 (expected");
    }

    @Test
    void shouldMergeListenersByNameWhenTheFileGivesOnlySomeFields() throws IOException {
        Path file = file("""
                insecure: true
                listeners:
                  - {name: grpc, bind: "0.0.0.0:9192", advertised: "broker-1.example:9192"}
                  - {name: local, bind: "[::1]:9193"}
                """);

        BrokerConfig config = ConfigLoader.load(
                        flags("--config", file.toString()), Map.of("GQ_LISTENERS_RAFT_BIND", "localhost:8801"))
                .config();

        assertThat(config.listener("grpc").bind()).isEqualTo(new HostPort("0.0.0.0", 9192));
        assertThat(config.listener("grpc").advertised()).isEqualTo(new HostPort("broker-1.example", 9192));
        assertThat(config.listener("local").advertised()).isEqualTo(new HostPort("::1", 9193));
        assertThat(config.listener("local").bind()).hasToString("[::1]:9193");
        assertThat(config.listener("raft").bind()).isEqualTo(new HostPort("localhost", 8801));
        assertThat(config.listener("http").bind()).isEqualTo(new HostPort("127.0.0.1", 8081));
        assertThat(config.grpcListeners().stream().map(Listener::name)).containsExactly("grpc", "local");
    }

    @Test
    void shouldServeKafkaOnlyOnListenersThatSetTheirApi() {
        Map<String, String> environment = new HashMap<>(Map.of(
                "GQ_CONTAINER_HOST", "broker1", "GQ_INSECURE", "true", "GQ_LISTENERS_KAFKA_BIND", "0.0.0.0:19092"));
        ConfigLoader.Loaded released = ConfigLoader.load(flags(), environment);
        assertThat(released.config().listeners()).noneMatch(Listener::kafka);
        assertThat(released.warnings()).singleElement().asString().contains("listeners.kafka.api");

        environment.put("GQ_LISTENERS_KAFKA_API", "kafka");
        BrokerConfig config = ConfigLoader.load(flags(), environment).config();
        assertThat(config.grpcListeners()).extracting(Listener::name).containsExactly("grpc");
        assertThat(config.listener("kafka").advertised()).hasToString("broker1:19092");

        environment.put("GQ_LISTENERS_GRPC_API", "kafka");
        assertThatThrownBy(() -> ConfigLoader.load(flags(), environment)).hasMessageContaining("listeners.grpc.api");
    }

    @Test
    void shouldRefuseAReachablePlaintextListenerUnlessInsecureIsSet() {
        InvalidConfigException e = refused(
                flags("--set", "listeners.grpc.bind=192.0.2.1:9092"), Map.of("GQ_LISTENERS_HTTP_BIND", "192.0.2.1:80"));

        assertThat(e.problems().stream().map(Problem::key))
                .containsExactlyInAnyOrder("listeners.grpc.bind", "listeners.http.bind");
        assertThat(problem(e, "listeners.grpc.bind").expected()).contains("insecure: true");
        assertThat(ConfigLoader.load(
                                flags("--set", "listeners.grpc.bind=192.0.2.1:9092", "--set", "insecure=true"),
                                Map.of())
                        .config()
                        .insecure())
                .isTrue();
    }

    @Test
    void shouldLetOutOnlyTheListenerThatSaysSoItself() {
        InvalidConfigException e = refused(
                flags("--set", "listeners.grpc.bind=192.0.2.1:9092"),
                Map.of("GQ_LISTENERS_HTTP_BIND", "192.0.2.1:80", "GQ_LISTENERS_HTTP_INSECURE", "true"));

        assertThat(e.problems().stream().map(Problem::key)).containsExactly("listeners.grpc.bind");
        assertThat(ConfigLoader.load(
                                flags("--set", "listeners.http.bind=192.0.2.1:80"),
                                Map.of("GQ_LISTENERS_HTTP_INSECURE", "true"))
                        .config()
                        .listener("http")
                        .insecure())
                .isTrue();
    }

    @Test
    void shouldAskForAllThatBrokersProveThemselvesByWhenRaftSpeaksTls() throws IOException {
        Path pem = Files.writeString(dir.resolve("raft.pem"), "-");
        String[] tls = {
            "--set",
            "listeners.raft.bind=192.0.2.1:8001",
            "--set",
            "listeners.raft.protocol=tls",
            "--set",
            "listeners.raft.tls.cert_file=" + pem,
            "--set",
            "listeners.raft.tls.key_file=" + pem
        };

        InvalidConfigException e = refused(flags(tls), Map.of("GQ_LISTENERS_RAFT_TLS_CLIENT_AUTH", "optional"));

        assertThat(e.problems().stream().map(Problem::key))
                .containsExactlyInAnyOrder(
                        "listeners.raft.tls.client_auth", "listeners.raft.tls.ca_file", "peer_identities");
        assertThat(ConfigLoader.load(
                                flags(tls),
                                Map.of(
                                        "GQ_LISTENERS_RAFT_TLS_CA_FILE",
                                        pem.toString(),
                                        "GQ_PEER_IDENTITIES",
                                        "broker1,broker2"))
                        .config()
                        .listener("raft")
                        .tls())
                .isPresent();
    }

    @Test
    void shouldRefuseListenersThatCannotWork() {
        InvalidConfigException e = refused(
                flags(
                        "--set", "insecure=true",
                        "--set", "listeners.grpc.bind=0.0.0.0:9092",
                        "--set", "listeners.raft.bind=127.0.0.1:8101",
                        "--set", "listeners.controller.protocol=tls",
                        "--set", "listeners.http.bind=::1",
                        "--set", "listeners.more.protocol=plaintext",
                        "--set", "listeners.other.bind=127.0.0.1:99999"),
                Map.of());

        assertThat(problem(e, "listeners.grpc.advertised").expected()).contains("wildcard");
        assertThat(problem(e, "listeners.controller.bind").expected()).contains("listener raft does not use");
        assertThat(problem(e, "listeners.controller.protocol").expected()).contains("tls.cert_file");
        assertThat(problem(e, "listeners.http.bind").expected()).isEqualTo(HostPort.EXPECTED);
        assertThat(problem(e, "listeners.more.bind").origin()).isEqualTo("missing");
        assertThat(problem(e, "listeners.other.bind").value()).isEqualTo("127.0.0.1:99999");
    }

    @Test
    void shouldAskForPeerIdentitiesWhenGrpcSpeaksTls() throws IOException {
        Path pem = Files.writeString(dir.resolve("some.pem"), "-");
        String[] tls = {
            "--set", "listeners.grpc.protocol=tls",
            "--set", "listeners.grpc.tls.cert_file=" + pem,
            "--set", "listeners.grpc.tls.key_file=" + pem
        };

        assertThat(problem(refused(flags(tls), Map.of()), "peer_identities").expected())
                .contains("certificate names");
        assertThat(ConfigLoader.load(flags(tls), Map.of("GQ_PEER_IDENTITIES", "broker1,broker2"))
                        .config()
                        .peerIdentities())
                .containsExactly("broker1", "broker2");
        assertThat(problem(
                                refused(
                                        flags("--set", "listeners.grpc.tls.cert_file=" + dir.resolve("absent")),
                                        Map.of()),
                                "listeners.grpc.tls.cert_file")
                        .expected())
                .contains("PEM file");
    }

    @Test
    void shouldRefuseControllersThatAreNoListOfNodes() {
        assertThat(problem(refused(flags("--set", "controllers=127.0.0.1:9092"), Map.of()), "controllers")
                        .expected())
                .isEqualTo(ControllerAddress.EXPECTED);
        assertThat(problem(refused(flags("--set", "controllers=1@a:1,1@b:1"), Map.of()), "controllers")
                        .expected())
                .isEqualTo("each node once");
        assertThat(problem(refused(flags("--set", "controllers="), Map.of()), "controllers")
                        .expected())
                .isEqualTo("at least one");
        assertThat(ConfigLoader.load(flags("--set", "controllers=1@[::1]:9092, 2@b:9093"), Map.of())
                        .config()
                        .controllers())
                .containsExactly(
                        new ControllerAddress(new NodeId(1), new HostPort("::1", 9092)),
                        new ControllerAddress(new NodeId(2), new HostPort("b", 9093)));
    }

    @Test
    void shouldNameFileAndLineWhenTheFileIsNoMapOfSettings() throws IOException {
        assertRefusedFile("rack: [\n", "valid YAML");
        assertRefusedFile("- a\n- b\n", "a map of settings");
        assertRefusedFile("rack: a\nrack: b\n", "Duplicate");
        assertRefusedFile("controllers: [[1]]\n", "a list of plain values");
        assertRefusedFile("listeners:\n  - {bind: \"127.0.0.1:1\"}\n", "needs a name");
        assertThatThrownBy(() -> ConfigLoader.load(
                        flags("--config", dir.resolve("absent.yaml").toString()), Map.of()))
                .isInstanceOf(BrokerException.class)
                .hasMessageContaining("absent.yaml does not exist");
    }

    @Test
    void shouldNameANoBreakSpaceWhereYamlNeedsASpace() throws IOException {
        assertRefusedFile("node_id:\u00a01\n", ":1 holds the no-break or special space U+00A0");
        assertRefusedFile("node_id\u00a0: 1\n", ":1 holds the no-break");
        assertRefusedFile("node_id: 1\r\nserver:\r\n\u00a0\u00a0connections_max: 5\r\n", ":3 holds the no-break");
        assertRefusedFile("listeners:\n  -\u202fname: grpc\n", ":2 holds the no-break or special space U+202F");

        Path harmless = file("# note:\u00a0text\ndata_dir: my\u00a0data\n");
        assertThat(YamlSettings.read(harmless).get("data_dir").text()).isEqualTo("my\u00a0data");
    }

    private void assertRefusedFile(String text, String expected) throws IOException {
        Path file = file(text);
        assertThatThrownBy(() -> ConfigLoader.load(flags("--config", file.toString()), Map.of()))
                .isInstanceOfSatisfying(
                        BrokerException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_CONFIG))
                .hasMessageContaining(file.toString())
                .hasMessageContaining(expected);
    }

    private Path file(String text) throws IOException {
        return Files.writeString(dir.resolve("broker.yaml"), text);
    }

    private static BrokerFlags flags(String... args) {
        return TestFlags.of(args);
    }

    private static InvalidConfigException refused(BrokerFlags flags, Map<String, String> environment) {
        InvalidConfigException e =
                catchThrowableOfType(InvalidConfigException.class, () -> ConfigLoader.load(flags, environment));
        assertThat(e).as("refusal").isNotNull();
        return e;
    }

    private static Problem problem(InvalidConfigException e, String key) {
        List<Problem> found =
                e.problems().stream().filter(p -> p.key().equals(key)).toList();
        assertThat(found).as("problems of %s in %s", key, e.problems()).hasSize(1);
        return found.get(0);
    }

    private static String origin(ConfigLoader.Loaded loaded, String key) {
        return loaded.settings().stream()
                .filter(s -> s.key().equals(key))
                .findFirst()
                .orElseThrow()
                .origin();
    }
}
