package io.gq.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.cli.OnTerminal;
import io.gq.cli.Tool;
import io.gq.client.GqClient;
import io.gq.client.producer.Producer;
import io.gq.client.producer.ProducerRecord;
import io.gq.client.schedule.Scheduled;
import io.gq.client.schedule.Schedules;
import io.gq.it.cluster.ClusterFixture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code gq-admin export} and {@code apply}, starting from the example of the manual. */
@Tag("node")
class DefinitionCommandsTest {

    private static final String NOTHING = "{topics: [], queues: [], routes: [], schedules: [], acls: []}";

    @TempDir
    static Path folder;

    private static ClusterFixture cluster;
    private static String login;
    private static String example;

    @BeforeAll
    static void start() throws IOException {
        Matcher block = Pattern.compile("```yaml\n(.*?)```", Pattern.DOTALL)
                .matcher(Files.readString(Path.of("../../docs/operate/definitions.md")));
        assertThat(block.find()).isTrue();
        example = block.group(1);
        cluster = ClusterFixture.named("definitions")
                .nodes(1)
                .set("groups.shards", "1")
                .set("topics.retention", "3d")
                .start();
        String password = file("correct horse battery");
        succeeded(Tool.GQ_ADMIN.run(words("create-user admin --superuser --password-file " + password)));
        login = " --login-user admin --login-password-file " + password;
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @BeforeEach
    void applyExample() throws IOException {
        succeeded(apply(NOTHING, " --prune --yes"));
        succeeded(apply(example, ""));
    }

    private static String file(String text) throws IOException {
        return Files.writeString(Files.createTempFile(folder, "input", ".yaml"), text)
                .toString();
    }

    private static String[] words(String command) {
        return (command + " --bootstrap " + cluster.bootstrap()).split(" ", -1);
    }

    private static Tool.Run admin(String command) {
        return Tool.GQ_ADMIN.run(words(command + login));
    }

    private static Tool.Run apply(String yaml, String options) throws IOException {
        return admin("apply --file " + file(yaml) + options);
    }

    private static String succeeded(Tool.Run run) {
        assertThat(run.exit()).as(run.out() + run.err()).isZero();
        return run.out();
    }

    @Test
    void shouldExportWhatChangesNothingAndRecreatesEverything() throws IOException {
        succeeded(apply("schedules: [{topic: orders, name: 'no', every: 1h, value_base64: AP8K, paused: true}]", ""));
        String exported = succeeded(admin("export"));

        assertThat(exported)
                .contains("retention_ms: 3d", "value_base64: AP8K", "name: 'no'", "User:shop")
                .doesNotContain("-dead", "@coordinator", "deduplication");
        assertThat(succeeded(apply(exported, " --prune --yes"))).startsWith("0 created, 0 updated, 0 deleted");
        assertThat(succeeded(apply(succeeded(admin("export -o json")), " --prune --dry-run -o json")))
                .contains("\"changes\":[]");
        succeeded(apply(NOTHING, " --prune --yes"));
        assertThat(succeeded(admin("export"))).contains("topics: []");
        succeeded(apply(exported, ""));
        assertThat(succeeded(admin("export"))).isEqualTo(exported);
    }

    @Test
    void shouldShowTheDifferenceAndDestroyDataOnlyWhenConfirmed() throws IOException {
        String changed = example.replace("30d", "1d")
                .replace("max_attempts: 10", "lease: 1m")
                .replace(">= 1000", ">= 5");
        String before = succeeded(admin("export"));

        assertThat(succeeded(apply(changed, " --dry-run"))).isEqualTo("""
                ~ topic orders
                    retention_ms: 30d -> 1d
                    ! data loss: records older than 1d are deleted
                ~ queue emails
                    lease: 30s -> 1m
                    max_attempts: 10 -> 5
                ~ route by-amount
                    rules:
                      - condition: json:/amount >= 1000, target: large-orders
                      + condition: json:/amount >= 5, target: large-orders
                dry run: 0 to create, 3 to update, 0 to delete, 4 unchanged; 1 with data loss
                """);
        assertThat(apply(changed, "").err()).contains("records older than 1d", "Add --yes");
        assertThat(apply(NOTHING, " --prune").err()).contains("--prune requires --yes");
        Tool.Run declined =
                OnTerminal.run(Tool.GQ_ADMIN, "no", () -> {}, words("apply --prune -f " + file(NOTHING) + login));
        assertThat(declined.err()).contains("- topic emails-dead", "- schedule emails/digest", "Not confirmed");
        assertThat(succeeded(admin("export"))).isEqualTo(before);

        succeeded(OnTerminal.run(Tool.GQ_ADMIN, "yes", () -> {}, words("apply -f " + file(changed) + login)));
        assertThat(succeeded(apply(changed, ""))).isEqualTo("0 created, 0 updated, 0 deleted, 7 unchanged\n");
    }

    @Test
    void shouldRejectWhatTheBrokersWouldRejectBeforeAnyChange() throws IOException {
        String before = succeeded(admin("export"));
        String topics = "topics:\n  - name: first\n  - name: second\n";

        assertThat(apply(topics + "  - {name: orders, partitions: 2}\n  - {name: emails, partitions: 9}", "")
                        .err())
                .contains("line 4: topic orders: partitions cannot", "line 5: topic emails: partitions cannot");
        assertThat(apply(topics + "  - {name: orders, config: {retenton_ms: 1d}}", " --yes")
                        .err())
                .contains("line 4: topic orders", "the closest is retention_ms");
        assertThat(apply(topics + "  - {name: third, replicas: 2}", "").err()).contains("INVALID_REPLICAS", "line 4");
        assertThat(apply(
                                topics
                                        + "routes:\n  - {name: r, source: first, rules: [{condition: key, target: second}]}",
                                "")
                        .err())
                .contains("INVALID_ROUTE", "line 5: route r");
        assertThat(succeeded(admin("export"))).isEqualTo(before);
    }

    @Test
    void shouldSayWhatWasAppliedAndFinishInASecondRun() throws IOException {
        String yaml = "{topics: [{name: ticks}], schedules: [{topic: ticks, name: s, cron: '0 0 31 2 *'}]}";

        Tool.Run failed = apply(yaml, " -o json");

        assertThat(failed.exit()).isEqualTo(1);
        assertThat(failed.out()).containsPattern("\"ticks\".*\"applied\".*\"ticks/s\".*\"failed\"");
        assertThat(failed.err()).contains("Applied 1 of 2 changes, and then failed to create schedule ticks/s");
        assertThat(succeeded(apply(yaml.replace("31", "28"), "")))
                .endsWith("1 created, 0 updated, 0 deleted, 1 unchanged\n");
    }

    @Test
    void shouldKeepTheTimingAndThePauseOfASchedule() throws IOException {
        String start = Instant.now().plus(Duration.ofMinutes(17)).toString();
        succeeded(Tool.GQ.run(words("schedule create orders tick --name phased --every 1h --start " + start)));
        try (GqClient client = cluster.connect()) {
            client.schedules().pause("emails", "digest");
            Scheduled phased = client.schedules().find("orders", "phased").orElseThrow();

            succeeded(apply(succeeded(admin("export")), ""));
            assertThat(succeeded(apply(example.replace("daily", "weekly"), ""))).contains("~ schedule emails/digest");

            assertThat(client.schedules().find("orders", "phased")).contains(phased);
            assertThat(client.schedules().find("emails", "digest").orElseThrow().paused())
                    .isTrue();
        }
    }

    @Test
    void shouldExportTheStartOfASchedule() throws IOException {
        Instant start = Instant.now().plus(Duration.ofDays(150)).truncatedTo(ChronoUnit.HOURS);
        for (String name : List.of("interval", "cron", "paused", "fired")) {
            String rule = name.equals("cron") ? " --cron @daily" : " --every 1d";
            succeeded(Tool.GQ.run(words("schedule create orders tick --name " + name + rule + " --start " + start)));
        }
        try (GqClient client = cluster.connect()) {
            Schedules schedules = client.schedules();
            Instant delayed = schedules
                    .put(
                            "delayed",
                            ProducerRecord.ofText("orders", "tick")
                                    .cron("@daily", ZoneOffset.UTC)
                                    .deliverAfter(Duration.ofDays(150)))
                    .due();
            schedules.pause("orders", "paused");
            schedules.fire("orders", "fired");

            String exported = succeeded(admin("export"));
            assertThat(succeeded(apply(exported, ""))).startsWith("0 created, 0 updated, 0 deleted");
            succeeded(apply("schedules: []", " --prune --yes"));
            succeeded(apply(exported, ""));
            schedules.resume("orders", "paused");

            assertThat(schedules.named("orders"))
                    .hasSize(5)
                    .allSatisfy(schedule -> assertThat(schedule.due())
                            .as(schedule.name())
                            .isEqualTo(schedule.name().equals("delayed") ? delayed : start));
            assertThat(exported.split("start: ", -1))
                    .as("the example's schedule has none")
                    .hasSize(6);
        }
    }

    @Test
    void shouldWarnOfSchedulesWithoutANameButNotOfDelayedRecords() {
        succeeded(Tool.GQ.run(words("schedule create orders tick --every 1d")));
        try (GqClient client = cluster.connect();
                Producer producer = client.producer().build()) {
            producer.sendAndWait(ProducerRecord.ofText("large-orders", "later").deliverAfter(Duration.ofDays(1)));
        }

        assertThat(admin("export").err()).contains("without a name are not included", "may have some: orders.");
    }

    @Test
    void shouldExportSchedulesWithTheirHeadersPartitionAndWholePayload() throws IOException {
        // Together, the values exceed 4 MB. The time to parse YAML grows with the square of a value's length.
        StringBuilder yaml = new StringBuilder("schedules:\n");
        for (int i = 0; i < 96; i++) {
            yaml.append("  - {topic: orders, name: s%d, every: 9h, partition: 2, value: %s,"
                            .formatted(i, "x".repeat(50_000)))
                    .append(" headers: [{name: gq-priority, value: 7}, {name: empty}]}\n");
        }
        succeeded(apply(yaml.toString(), ""));
        String exported = succeeded(admin("export"));

        assertThat(exported.contains("x".repeat(50_000))).isTrue();
        assertThat(exported.replace("x", "")).contains("name: s95", "name: gq-priority", "partition: 2");
        assertThat(succeeded(apply(yaml.toString(), ""))).endsWith("0 updated, 0 deleted, 96 unchanged\n");
        assertThat(succeeded(apply(exported, " --prune --yes"))).startsWith("0 created, 0 updated, 0 deleted");
    }

    @Test
    void shouldLeaveOutAndKeepTheAclsWithoutALogin() throws IOException {
        Tool.Run exported = Tool.GQ_ADMIN.run(words("export"));

        assertThat(exported.err()).contains("warning: ACLs are not included");
        assertThat(succeeded(apply(succeeded(exported), " --prune --yes"))).contains("0 deleted");
        assertThat(Tool.GQ_ADMIN.run(words("apply -f " + file(example))).err())
                .contains("Cannot compare the section acls");
    }
}
