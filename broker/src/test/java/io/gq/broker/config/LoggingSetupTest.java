package io.gq.broker.config;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.core.status.Status;
import io.gq.core.GroupId;
import io.gq.core.TopicPartition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

class LoggingSetupTest {

    @TempDir
    Path dir;

    /** Logback keeps its warnings across setups, including those about the tests' class path. */
    @BeforeEach
    void clearEarlierWarnings() {
        LoggingSetup.apply(BrokerConfig.defaults());
        ((LoggerContext) LoggerFactory.getILoggerFactory()).getStatusManager().clear();
    }

    @AfterEach
    void backToDefaults() {
        LoggingSetup.apply(BrokerConfig.defaults());
    }

    @Test
    void shouldWriteTextIntoTheLogDirectoryWhenAsked() throws IOException {
        LoggingSetup.apply(config("text"));
        LoggerFactory.getLogger("io.gq.some").info("a line key={}", 1);
        LoggerFactory.getLogger("org.apache.ratis.some").info("not a line");

        assertThat(Files.readString(dir.resolve("broker.log")))
                .contains("INFO", "[node=7]", "a line key=1")
                .doesNotContain("not a line");
        assertNoTrouble();
    }

    @Test
    void shouldWarnOfTwoLeadersInATermButNotOfAFormerOne() throws IOException {
        LoggingSetup.apply(config("text"));
        var ratis = LoggerFactory.getLogger("org.apache.ratis.some");
        ratis.warn("{}: Failed to recognize {} as leader for {} since peerTerm = {} < currentTerm = {}", 1, 2, 3, 4, 5);
        ratis.warn("{}: Failed to recognize {} as leader for {} since current leader is {}", 1, 2, 3, 4);

        assertThat(Files.readString(dir.resolve("broker.log")).lines())
                .singleElement()
                .asString()
                .contains("current leader");
        assertNoTrouble();
    }

    @Test
    void shouldWriteOneJsonObjectALineWhenAsked() throws IOException {
        LoggingSetup.apply(config("json"));
        LoggerFactory.getLogger("io.gq.some").warn("a line key={}", 1);

        assertThat(Files.readString(dir.resolve("broker.log")).lines())
                .hasSize(1)
                .allMatch(l -> l.startsWith("{") && l.endsWith("}") && l.contains("\"a line key={}\""));
        assertNoTrouble();
    }

    @Test
    void shouldNotLogTheRequestsToS3AtAnyLevelOfItsLibraries() {
        LoggingSetup.apply(config("text"));
        LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
        Stream.of("ROOT", "org.apache.hc", "software.amazon.awssdk")
                .forEach(name -> context.getLogger(name).setLevel(Level.TRACE));

        assertThat(Stream.of(
                        "org.apache.hc.client5.http.headers",
                        "org.apache.hc.client5.http.wire",
                        "software.amazon.awssdk.http.auth.aws.internal.signer.DefaultV4RequestSigner"))
                .noneMatch(name -> context.getLogger(name).isDebugEnabled());
    }

    @Test
    void shouldKeepSoManyClosedFiles() throws IOException {
        Path logs = Files.createDirectory(dir.resolve("logs of 'gq' [a] (b) * ü"));
        LoggingSetup.apply(ConfigLoader.load(
                        TestFlags.of(
                                "--set",
                                "log_dir=" + logs,
                                "--set",
                                "logging.files_max=2",
                                "--set",
                                "logging.file_bytes_max=64KB",
                                "--set",
                                // another thread would do it, also after the test
                                "logging.compress=false"),
                        Map.of())
                .config());

        for (int i = 0; i < 8; i++) {
            LoggerFactory.getLogger("io.gq.some").info("x".repeat(70_000));
        }

        try (Stream<Path> files = Files.list(logs)) {
            assertThat(files).hasSize(3); // two closed ones and the open one
        }
        assertNoTrouble();
    }

    @Test
    void shouldAddTopicAndPartitionFieldsToJson() throws IOException {
        LoggingSetup.apply(config("json"));
        GroupId group = new GroupId(new UUID(1, 2));
        PartitionJsonEncoder.resolveGroupsWith(
                id -> Optional.of(new TopicPartition("logs", 3)).filter(known -> id.equals(group)));

        LoggerFactory.getLogger("io.gq.some").warn("term={} group={}", 1, group);
        LoggerFactory.getLogger("io.gq.some").warn("partition={}", new TopicPartition("mail", 0));

        assertThat(Files.readString(dir.resolve("broker.log")))
                .contains("{\"topic\":\"logs\",\"partition\":3,\"", "{\"topic\":\"mail\",\"partition\":0,\"");
    }

    @Test
    void shouldAllowConcurrentSetups() throws InterruptedException, ExecutionException, IOException {
        BrokerConfig config = config("text");
        List<Callable<Object>> setups = Collections.nCopies(40, Executors.callable(() -> LoggingSetup.apply(config)));
        ExecutorService threads = Executors.newFixedThreadPool(4);
        try {
            for (Future<Object> setup : threads.invokeAll(setups)) {
                setup.get();
            }
        } finally {
            threads.shutdown();
        }
        LoggerFactory.getLogger("io.gq.some").info("after the setups");

        assertThat(Files.readString(dir.resolve("broker.log"))).containsOnlyOnce("after the setups");
        assertNoTrouble();
    }

    private static void assertNoTrouble() {
        LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
        assertThat(context.getStatusManager().getCopyOfStatusList())
                .filteredOn(s -> s.getLevel() >= Status.WARN)
                // other tests' threads log while there is no appender for a moment, and an earlier test's files are
                // removed late
                .filteredOn(s -> !s.getMessage().startsWith("No appenders present")
                        && !s.getMessage().startsWith("Cannot delete non existent file"))
                .isEmpty();
    }

    private BrokerConfig config(String format) {
        BrokerFlags flags =
                TestFlags.of("--node-id", "7", "--set", "log_dir=" + dir, "--set", "logging.format=" + format);
        return ConfigLoader.load(flags, Map.of()).config();
    }
}
