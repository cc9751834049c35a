package io.gq.it.released;

import static io.gq.it.released.SampleState.FILLER;
import static io.gq.it.released.SampleState.HISTORY;
import static io.gq.it.released.SampleState.PASSWORD;
import static io.gq.it.released.SampleState.PATIENCE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.gq.client.Credentials;
import io.gq.client.GqClient;
import io.gq.client.admin.NewTopic;
import io.gq.client.admin.TopicDescription;
import io.gq.client.load.PartitionLoader;
import io.gq.client.queue.QueueConsumer;
import io.gq.client.queue.QueueRecord;
import io.gq.core.Feature;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.DataFiles;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Every kind of state that a release stored opens, survives the upgrade and keeps working. {@link ReleaseRecorder} records it. */
@Tag("node")
@Timeout(300)
class StoredStateTest {

    /** Fields that describe the running broker rather than what it stores. */
    private static final Pattern TRANSIENT = Pattern.compile(".*\\.(age_ms|lag_ms|oldest_ms|term)");

    @TempDir
    Path folder;

    @ParameterizedTest(name = "{0}, {2}")
    @CsvSource({
        "66f4fc9, 2, killed",
        "66f4fc9, 2, checkpointed",
        "2bf32ae, 3, killed",
        "2bf32ae, 3, checkpointed",
        "3e45dd6, 4, killed",
        "3e45dd6, 4, checkpointed"
    })
    void shouldOpenAndUpgradeADataDirectory(String commit, int level, String variant) throws Exception {
        Path home = unpack(commit).resolve(variant);
        List<String> settings = level < 4 ? SampleState.SETTINGS : SampleState.settings(home.resolve("store"));
        try (ClusterFixture cluster = start(home.resolve("broker1"), timeOf(home), settings);
                GqClient client = SampleState.connect(cluster.bootstrap(), level)) {
            Shell shell = shell(cluster, level);
            assertShowsRecordedViews(shell, home);
            assertThat(shell.ok("gq-admin finalize-upgrade --dry-run -o json")).contains("\"feature_level\":" + level);
            assertThat(shell.ok("gq-admin finalize-upgrade -o json"))
                    .contains("\"feature_level\":" + Feature.LEVEL_KNOWN);

            cluster.node(1).close();
            cluster.startAll();

            assertShowsRecordedViews(shell, home);
            assertRecognizesDuplicates(shell);
            assertThat(deliver(client, "mail", 0)).as("leased or in backoff").isEmpty();
            if (level >= 4) {
                assertThat(values(shell, "journaled")).containsExactly(SampleState.JOURNALED);
                assertThat(client.admin().describeTopic("loading").topic().annotations())
                        .containsEntry("note", "annotated");
                assertContinuesLevel4(client, shell);
            }
            if (level >= 3) {
                assertThat(values(shell, "ledger")).containsExactly("committed");
                assertContinuesLoading(client, shell);
                assertContinuesLevel3(cluster, shell);
            }
            assertContinuesLevel2(cluster, client, shell);
            if (level >= 4) {
                assertCompletesTheBatch(client, shell);
            }
            if (level >= 3) {
                awaitValues(shell, "ledger", "committed", "behind");
                assertContinuesAndPrunesTheBackup(shell);
            }
        }
    }

    @Test
    void shouldHaveARecordThatOnlyTheWriteAheadLogHolds() throws IOException {
        Path data = unpack("3e45dd6").resolve("killed/broker1");

        try (Stream<Path> files = Files.walk(data)) {
            assertThat(files.filter(Files::isRegularFile))
                    .filteredOn(file -> contentOf(file.toFile(), ISO_8859_1).contains(SampleState.JOURNALED))
                    .isNotEmpty()
                    .allMatch(file -> file.startsWith(data.resolve("raft/wal")));
        }
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({"2bf32ae, 3", "3e45dd6, 4"})
    void shouldVerifyAndRestoreABackup(String commit, int level) throws Exception {
        Path archive = unpack(commit);
        String backup = archive.resolve("backup").toString();
        try (ClusterFixture cluster = start(
                        folder.resolve("empty"),
                        timeOf(archive.resolve("killed")),
                        SampleState.settings(folder.resolve("store")));
                GqClient client = SampleState.connect(cluster.bootstrap(), level)) {
            Shell anonymous = Shell.ofThisVersion(folder, cluster.bootstrap());
            anonymous.ok("gq-admin create-user admin --superuser --password-file " + anonymous.file(PASSWORD));
            Shell shell = shell(cluster, level);

            offline(shell, "verify-backup --all --from " + backup);
            shell.ok("gq-admin restore --from " + backup);

            assertThat(values(shell, "logs")).containsExactly("one", "two", "three");
            assertThat(values(shell, "ledger")).containsExactly("committed", "behind");
            assertThat(shell.ok("gq-admin describe-group billing -o json")).contains("\"logs\"", "\"ledger\"");
            assertThat(shell.ok("gq-admin list-acls", "gq-admin list-tenants")).contains("acme");
            assertRecognizesDuplicates(shell);
            if (level >= 4) {
                assertThat(offline(shell, "list-backups -o json --from " + backup))
                        .containsOnlyOnce("\"unique\"");
                assertContinuesLevel4(client, shell);
            }
            assertContinuesLevel3(cluster, shell);
            assertContinuesLevel2(cluster, client, shell);
            if (level >= 4) {
                assertCompletesTheBatch(client, shell);
            }
        }
    }

    /** The broker's clock starts at the time of the recording, so that leases, delays and windows never age. */
    private static ClusterFixture start(Path data, Instant now, List<String> settings) {
        ClusterFixture cluster = ClusterFixture.named("stored-state")
                .nodes(1)
                .kafka()
                .set("data_dir", data.toString())
                .set("topics.segment_bytes", "256MB") // the recorded views show the default
                .set(settings)
                .build();
        cluster.node(1).setClock(now);
        return cluster.started();
    }

    private void assertContinuesAndPrunesTheBackup(Shell shell) {
        Path backup = folder.resolve("archive/backup");
        shell.ok("gq-admin backup --to " + backup);
        offline(shell, "prune-backups --keep 2 --from " + backup);

        assertThat(offline(shell, "verify-backup --all -o json --from " + backup))
                .isEqualToIgnoringNewLines("[{\"ok\":true,\"point\":2},{\"ok\":true,\"point\":3}]");
    }

    private static String offline(Shell shell, String command) {
        return new Shell(shell.programs(), shell.folder(), line -> List.of()).ok("gq-admin " + command);
    }

    private static void assertShowsRecordedViews(Shell shell, Path home) throws IOException {
        String[] views = ("\n" + Files.readString(home.resolve("views"))).split("\n\\$ ", -1);
        assertThat(views).hasSizeGreaterThan(10);
        for (String view : List.of(views).subList(1, views.length)) {
            String[] parts = (view + "\n").split("\n", 2);
            Map<String, JsonNode> recorded = JsonFields.of(parts[1].strip());
            recorded.keySet().removeIf(TRANSIENT.asMatchPredicate());
            await().atMost(PATIENCE).pollDelay(Duration.ZERO).untilAsserted(() -> {
                String shown = shell.ok(parts[0] + " -o json");
                assertThat(shown.lines())
                        .as(parts[0])
                        .hasSameSizeAs(parts[1].strip().lines().toList());
                assertThat(JsonFields.of(shown).entrySet()).as(parts[0]).containsAll(recorded.entrySet());
            });
        }
    }

    private static void assertRecognizesDuplicates(Shell shell) {
        shell.ok(
                "gq produce unique <<< once",
                "gq jobs enqueue --queue work <<< {\"id\": \"finished\", \"payload\": \"duplicate\"}");

        assertThat(values(shell, "unique")).containsExactly("once");
        assertThat(shell.ok("gq jobs status finished --queue work")).contains("completed", "result");
    }

    private static void assertContinuesLevel2(ClusterFixture cluster, GqClient client, Shell shell) {
        assertThat(shell.ok("gq consume logs --group readers --max 1")).isEqualTo("two\n");
        assertThat(deliver(client, "ordered", 3)).containsExactly("urgent", "first", "second");
        await().atMost(PATIENCE).ignoreExceptions().untilAsserted(() -> shell.ok("gq jobs retry failed --queue work"));
        assertThat(deliver(client, "work", 2)).containsExactlyInAnyOrder("input", "again");
        assertThat(values(shell, "later")).isEmpty();

        cluster.node(1).advance(Duration.ofHours(25));

        shell.ok("gq dead redrive mail");
        assertThat(deliver(client, "mail", 3)).containsExactlyInAnyOrder("dead", "leased", "retried");
        assertThat(deliver(client, "work", 1)).containsExactly("late");
        awaitValues(shell, "later", "interval", "tomorrow");
    }

    private void assertContinuesLevel3(ClusterFixture cluster, Shell shell) throws Exception {
        assertThat(values(shell, "users")).containsExactly("kept", "new", "");
        shell.ok(
                "gq-admin resume-queue ordered",
                "gq-admin resolve-half-messages halves --group shop --commit --yes "
                        + JsonFields.of(shell.ok("gq-admin list-half-messages halves -o json")).entrySet().stream()
                                .filter(field -> field.getKey().endsWith(".id"))
                                .findFirst()
                                .orElseThrow()
                                .getValue()
                                .asText(),
                "gq-admin resume-route to-us",
                "gq produce orders --key-separator : <<< eu:new");
        awaitValues(shell, "halves", "committed", "undecided");
        awaitValues(shell, "eu", "copied", "new");
        awaitValues(shell, "us", "waiting");

        SampleKafkaState.checkSettings(cluster.kafkaBootstrap());
        assertThat(values(shell, "kafka")).containsExactly("read", "unread");
        assertThat(SampleKafkaState.acceptNext(cluster.kafkaBootstrap())).startsWith("unread");

        String token = Files.readString(folder.resolve("archive/token"));
        for (Credentials login : List.of(Credentials.password("ann", PASSWORD), Credentials.token(token))) {
            try (GqClient ann = GqClient.builder()
                    .bootstrap(cluster.bootstrap())
                    .credentials(login)
                    .build()) {
                assertThat(ann.security().status().principal()).isEqualTo("user:ann");
            }
        }
    }

    private void assertContinuesLevel4(GqClient client, Shell shell) {
        assertThat(values(shell, "history")).isEqualTo(HISTORY);
        assertThat(deliver(client, "backfill", 2)).containsExactlyInAnyOrderElementsOf(HISTORY.subList(1, 3));
        assertThat(values(shell, "large").equals(List.of(SampleState.LARGE_VALUE)))
                .as("the large record is intact")
                .isTrue();
        assertThat(shell.ok("gq jobs status long --queue batched -o json")).contains(SampleState.LONG_RESULT);
        shell.ok("gq schedule fire batched --name sync");
        assertThat(deliver(client, "batched", 2)).containsExactlyInAnyOrder("open", "sync");
        assertThat(shell.ok("gq-admin check-token --file " + folder.resolve("archive/jwt")))
                .contains("joe", "staff");
    }

    /** Runs a day later, when the batch's delayed job is due, as the schedule would have been if it were not paused. */
    private static void assertCompletesTheBatch(GqClient client, Shell shell) {
        assertThat(deliver(client, "batched", 2)).hasSize(2).startsWith("late");
        assertThat(shell.ok("gq jobs batch status rows --queue batched -o json"))
                .contains("\"completed\":3", "\"open\":0");
        assertThat(values(shell, "timed")).containsExactly("fired");
    }

    private static void assertContinuesLoading(GqClient client, Shell shell) {
        TopicDescription topic = client.loads().create(NewTopic.of("loading", 1, 1), "sample");
        try (PartitionLoader loader = client.loads().partition(topic, 0)) {
            assertThat(loader.endOffset()).isOne();
        }
        client.loads().open(topic, List.of());
        assertThat(values(shell, "loading")).containsExactly("loaded");
    }

    /** Acknowledges records until {@code count} have arrived that are not filler, and the queue delivers no more. */
    private static List<String> deliver(GqClient client, String queue, int count) {
        List<String> values = new ArrayList<>();
        try (QueueConsumer worker = client.queueConsumer(queue).build()) {
            await().atMost(PATIENCE).pollInterval(Duration.ofMillis(1)).until(() -> {
                List<QueueRecord> records = worker.poll(Duration.ofMillis(200), 500);
                records.stream().map(QueueRecord::valueText).forEach(values::add);
                records.stream().map(worker::acknowledge).toList().forEach(settled -> settled.join());
                values.removeIf(FILLER::equals);
                return records.isEmpty() && values.size() >= count;
            });
        }
        return values;
    }

    private static void awaitValues(Shell shell, String topic, String... expected) {
        await().atMost(PATIENCE)
                .pollDelay(Duration.ZERO)
                .untilAsserted(() -> assertThat(values(shell, topic)).containsExactlyInAnyOrder(expected));
    }

    private static List<String> values(Shell shell, String topic) {
        return shell.ok("gq consume " + topic + " --from-beginning --exit-at-end")
                .lines()
                .filter(value -> !value.equals(FILLER))
                .toList();
    }

    private Shell shell(ClusterFixture cluster, int level) {
        Shell shell = Shell.ofThisVersion(folder, cluster.bootstrap());
        return level < 3 ? shell : shell.asAdminWithToken();
    }

    private static Instant timeOf(Path home) throws IOException {
        return Instant.parse(Files.readString(home.resolve("time")));
    }

    private Path unpack(String commit) throws IOException {
        Path archive = folder.resolve("archive");
        try (FileSystem zip = FileSystems.newFileSystem(Path.of("src/test/resources/released", commit + ".zip"))) {
            DataFiles.copyTree(zip.getPath("/"), archive);
        }
        return archive;
    }
}
