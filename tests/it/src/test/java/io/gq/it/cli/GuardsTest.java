package io.gq.it.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gq.cli.Tool;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Confirmations, files of secrets, and the hints of a failed login. */
@Tag("node")
class GuardsTest {

    @TempDir
    static Path folder;

    private static LocalBroker broker;

    @BeforeAll
    static void start() throws Exception {
        broker = new LocalBroker(folder);
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    @Test
    void shouldListWhatGoesWithATopic() {
        broker.ok(
                "gq-admin create-queue emails --jobs --partitions 1",
                "gq jobs enqueue --queue emails <<< {\"id\": \"1\"}",
                "gq-admin create-topic archive --partitions 1",
                "gq-admin create-route copy --from emails --default archive",
                "gq schedule create emails --name digest --job-type digest --every 30d");

        Tool.Run declined = broker.answering("no", "gq-admin delete-topic emails");

        assertThat(declined.exit()).isEqualTo(2);
        assertThat(declined.err())
                .containsSubsequence(
                        "Cluster: " + broker.connection().get(1),
                        "This will delete topic emails:",
                        "in 1 partition",
                        "job queue emails, with ",
                        " pending job",
                        "route copy to archive",
                        "1 schedule: digest",
                        "What stays: dead-letter topic emails-dead, topic archive",
                        "Type yes",
                        "nothing was changed");
        assertThat(broker.answering("yes", "gq-admin delete-topic archive").err())
                .contains("route 'copy' writes to it")
                .doesNotContain("Type yes");
        assertThat(broker.answering("yes", "gq-admin delete-topic emails").err())
                .contains("deleted topic emails");
        assertThat(broker.ok("gq-admin list-routes")).doesNotContain("copy");
    }

    /** Repeated, because a broker also checks periodically whether its replicas have caught up. */
    @Test
    void shouldCountTheRecordsOfATopicThatWasJustCreated() {
        for (int i = 0; i < 10; i++) {
            broker.ok("gq-admin create-topic new-" + i + " --partitions 1", "gq produce new-" + i + " <<< v");

            assertThat(broker.answering("no", "gq-admin delete-topic new-" + i).err())
                    .doesNotContain("did not respond");
        }
    }

    @Test
    void shouldAskBeforeEachDestructiveCommandUnlessToldYes() {
        broker.ok(
                "gq-admin create-queue work --partitions 1",
                "gq produce work <<< one",
                "gq schedule create work v --name nightly --every 30d",
                "gq-admin reset-offsets readers --topic work --to-earliest --undo-file " + folder.resolve("undo.json"),
                "gq-admin set-tenant acme",
                "gq-admin create-user ann",
                "gq-admin grant ann --operation read --topic work",
                "gq-admin set-quota --user ann --request-rate 5");
        String token =
                broker.ok("gq-admin create-token ann --description billing").split("_", -1)[1];
        List<List<String>> steps = List.of(
                List.of("gq-admin alter-topic work --config retention_ms=1d", "retention_ms: 604800000 -> 86400000"),
                List.of("gq schedule delete work --name nightly", "every 30d"),
                List.of("gq-admin purge-queue work", " waiting record"),
                List.of("gq-admin delete-queue work", "What stays: topic work"),
                List.of("gq-admin delete-group readers", "1 committed offset"),
                List.of("gq-admin delete-tenant acme", "its 0 topics"),
                List.of("gq-admin set-password ann", "Sessions that used the old password end."),
                List.of("gq-admin revoke-token " + token, "description: billing"),
                List.of("gq-admin delete-quota --user ann", "request_rate: 5"),
                List.of("gq-admin revoke ann --all", "1 ACL: allow read on topic work"),
                List.of("gq-admin delete-user ann", "delete user ann"));

        for (List<String> step : steps) {
            Tool.Run declined = broker.answering("y", step.get(0));
            assertThat(declined.err()).as(step.get(0)).contains(step.get(1), "Not confirmed");
            Tool.Run forced = broker.answering("no", step.get(0) + " --yes");
            assertThat(forced.exit()).as(forced.err()).isZero();
        }
        assertThat(broker.answering("no", "gq-admin alter-topic work --config retention_ms=2d")
                        .exit())
                .isZero();
    }

    @Test
    void shouldGuardConsumingFromAJobQueue() {
        broker.ok("gq jobs enqueue --queue mail --partitions 1 <<< {\"id\": \"1\"}");

        assertThat(broker.answering("no", "gq consume --queue mail --max 1").err())
                .contains("holds jobs", "Not confirmed");
        assertThat(broker.ok("gq jobs status 1 --queue mail")).contains("pending");
        assertThat(broker.run("gq consume --queue mail --max 1").err()).startsWith("warning: Queue mail holds jobs.");
        assertThat(broker.ok("gq jobs status 1 --queue mail")).contains("completed");
    }

    @Test
    void shouldSayWhoseDeadLettersADeletionOfRecordsDestroys() {
        broker.ok("gq-admin create-queue parcels", "gq produce parcels-dead <<< lost");

        assertThat(broker.answering("no", "gq-admin delete-records parcels-dead --all")
                        .err())
                .contains("dead letters of queue parcels can no longer be redriven");
        assertThat(broker.ok("gq-admin delete-records parcels-dead --all --dry-run"))
                .contains("dead letters of queue parcels");
    }

    @Test
    void shouldWarnOfATopicThatAGroupWaitsFor() {
        broker.ok("gq-admin create-topic letters --partitions 1", "gq produce letters <<< a");

        Tool.Run run = broker.run("gq consume letters leters --group readers --from-beginning --max 1");

        assertThat(run.out()).isEqualTo("a\n");
        assertThat(run.err()).contains("topic 'leters' does not exist").doesNotContain("'letters'");
    }

    @Test
    void shouldWriteASecretToANewPrivateFile() throws IOException {
        Path password = folder.resolve("shop.password");
        Path token = folder.resolve("shop.token");
        assertThat(broker.ok("gq-admin create-user shop --password-out " + password))
                .isEmpty();
        String secret = Files.readString(password);

        assertThat(broker.ok("gq-admin create-token shop -o json --token-out " + token))
                .contains("\"token_file\"")
                .doesNotContain("gq_");
        assertThat(broker.run("gq-admin set-password shop --password-out " + password)
                        .err())
                .contains("does not exist yet");
        assertThat(broker.run("gq-admin create-user late --password-out " + folder.resolve("missing/file"))
                        .exit())
                .isOne();
        assertThat(broker.run("gq-admin create-user shop --password-out " + folder.resolve("unused"))
                        .err())
                .contains("USER_EXISTS");

        assertThat(folder.resolve("unused")).doesNotExist();
        assertThat(password).hasContent(secret);
        assertThat(broker.ok("gq-admin list-users")).doesNotContain("late");
        for (Path file : List.of(password, token)) {
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                    .isEqualTo("rw-------");
        }
        assertThat(broker.anonymous("gq-admin describe-security --login-user shop --login-password-file " + password)
                        .out())
                .contains("user:shop");
        assertThat(broker.anonymous("gq-admin describe-security --login-token-file " + token)
                        .out())
                .contains("user:shop");
    }

    @Test
    void shouldNameTheCauseOfAFailedLogin() throws IOException {
        String login = "gq-admin list-users --login-user admin --login-password-file ";
        Path padded = Files.writeString(folder.resolve("padded"), "open sesame \n");
        Path wrong = Files.writeString(folder.resolve("wrong"), "close sesame\n");

        assertThat(broker.anonymous("gq-admin list-users").err()).contains("--login-user", "GQ_TOKEN");
        assertThat(broker.anonymous(login + padded).err())
                .contains("ends with a space")
                .doesNotContain("sesame");
        assertThat(broker.anonymous(login + wrong).err()).contains("check the user 'admin'");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void shouldAskOnARealTerminalEvenIfErrorsAreRedirected() throws Exception {
        broker.ok("gq-admin create-topic typed --partitions 1");
        String save = "\"$ADMIN\" profile create prod --use " + String.join(" ", broker.connection()) + " && ";

        assertThat(onTerminal(save + "\"$ADMIN\" delete-topic typed", "no"))
                .contains("Cluster: profile prod (", "Not confirmed");
        assertThat(onTerminal("\"$ADMIN\" delete-topic typed 2> /dev/null", "yes"))
                .contains("This will delete topic typed");

        assertThat(broker.ok("gq-admin list-topics")).doesNotContain("typed");
    }

    /** Runs the launcher on a pseudo-terminal, answers once the question is on the screen, and returns the screen. */
    private static String onTerminal(String command, String answer) throws Exception {
        Path screen = Files.createTempFile(folder, "screen", "");
        ProcessBuilder builder = new ProcessBuilder("script", "-qfc", command, "/dev/null")
                .redirectErrorStream(true)
                .redirectOutput(screen.toFile());
        builder.environment().keySet().removeIf(name -> name.startsWith("GQ_"));
        builder.environment()
                .putAll(Map.of(
                        "SHELL", "/bin/sh",
                        "ADMIN", Path.of("../../bin/gq-admin").toAbsolutePath().toString(),
                        "GQ_PROFILES_FILE", folder.resolve("profiles.json").toString()));
        Process process = builder.start();
        try (OutputStream keyboard = process.getOutputStream()) {
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> !process.isAlive() || Files.readString(screen).contains("Type yes"));
            assertThat(process.isAlive()).as(Files.readString(screen)).isTrue();
            keyboard.write((answer + "\n").getBytes(StandardCharsets.UTF_8));
            keyboard.flush();
            process.waitFor();
        } finally {
            process.destroy();
        }
        return Files.readString(screen);
    }
}
