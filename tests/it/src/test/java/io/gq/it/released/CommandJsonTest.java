package io.gq.it.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.gq.cli.Gq;
import io.gq.cli.GqAdmin;
import io.gq.cli.Tool;
import io.gq.cli.support.Terminal;
import io.gq.client.GqClient;
import io.gq.client.consumer.Consumer;
import io.gq.client.queue.QueueConsumer;
import io.gq.it.cluster.ClusterFixture;
import io.gq.testing.TestProvider;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/**
 * Scripts that read {@code -o json} keep working. The test runs the commands in {@code released/json-fields.txt}, and each must still
 * print the fields that are listed below it. With {@code -Dgq.released.add=true}, it adds the fields that are new.
 */
@Tag("cluster")
@Timeout(600)
class CommandJsonTest {

    private static final Path TRANSCRIPT = Path.of("src/test/resources/released/json-fields.txt");
    private static final boolean RECORD = Boolean.getBoolean("gq.released.add");

    /** Commands that print no JSON, a separate program, a second name, and one whose fields ProfileCommandTest pins. */
    private static final Set<String> WITHOUT_JSON =
            Set.of("help", "generate-completion", "dev", "bench", "recover-replicated", "profile");

    private final Map<String, String> variables = new HashMap<>();

    @TempDir
    Path folder;

    /** A line of the transcript, whose header explains the marks, and the fields that are recorded for it. */
    private record Step(String line, SortedSet<String> fields) {}

    @Test
    void shouldPrintEveryReleasedField() throws Exception {
        List<Step> steps = steps();
        try (ClusterFixture cluster = ClusterFixture.named("command-json")
                        .kafka()
                        .set("groups.shards", "1")
                        .set("storage.cleanup_interval", "500ms")
                        .set(
                                "tiering.location",
                                Files.createDirectory(folder.resolve("store")).toString())
                        .start();
                ClusterFixture standby = ClusterFixture.named("command-json-standby")
                        .nodes(1)
                        .set("groups.shards", "1")
                        .start();
                TestProvider provider = new TestProvider(InstantSource.system());
                GqClient client = SampleState.connect(cluster.bootstrap(), 3)) {
            Shell anonymous = Shell.ofThisVersion(folder, cluster.bootstrap());
            String password = anonymous.file(SampleState.PASSWORD);
            anonymous.ok("gq-admin create-user admin --superuser --password-file " + password);
            Shell shell = anonymous.asAdminWithToken();
            variables.putAll(Map.of(
                    "FOLDER",
                    folder.toString(),
                    "PASSWORD",
                    password,
                    "ISSUER",
                    provider.url(),
                    "JWT",
                    provider.token("ann", claims -> claims.put("groups", List.of("staff"))),
                    "KAFKA",
                    cluster.kafkaBootstrap(),
                    "STANDBY",
                    "--bootstrap " + standby.bootstrap(),
                    "LARGE",
                    anonymous.file(("x".repeat(999) + "\n").repeat(8_000))));
            SampleState state = new SampleState(3, shell, client);
            state.storeLevel2();
            state.storeLevel3();
            try (Consumer member = client.consumer().build();
                    QueueConsumer worker =
                            client.queueConsumer("work").types(List.of("none")).build()) {
                member.subscribe("live", List.of("logs"));
                Runnable poll = () -> {
                    member.poll(Duration.ZERO);
                    worker.poll(Duration.ofMillis(10), 1);
                };
                steps.forEach(step -> run(step, shell, cluster, poll));
            }
        }
        if (RECORD) {
            Files.write(
                    TRANSCRIPT,
                    steps.stream()
                            .flatMap(step -> Stream.concat(
                                    Stream.of(step.line()),
                                    step.fields().stream().map(field -> "    " + field)))
                            .toList());
        }
    }

    @Test
    void shouldRunEveryCommand() throws IOException {
        Terminal terminal =
                new Terminal(InputStream.nullInputStream(), OutputStream.nullOutputStream(), System.err, false, false);
        List<String> lines = steps().stream().map(step -> step.line() + " ").toList();

        assertThat(Stream.concat(
                        commands("gq", Gq.commandLine(terminal)), commands("gq-admin", GqAdmin.commandLine(terminal))))
                .hasSizeGreaterThan(80)
                .allMatch(command -> lines.stream().anyMatch(line -> line.startsWith(command + " ", 2)));
    }

    private static Stream<String> commands(String path, CommandLine command) {
        return command.getSubcommands().isEmpty()
                ? Stream.of(path)
                : command.getSubcommands().entrySet().stream()
                        .filter(sub -> !WITHOUT_JSON.contains(sub.getKey()))
                        .flatMap(sub -> commands(path + " " + sub.getKey(), sub.getValue()));
    }

    /** @param poll keeps a group member and a worker visible */
    private void run(Step step, Shell shell, ClusterFixture cluster, Runnable poll) {
        String line = step.line();
        if (line.startsWith("~ ")) {
            await().pollInSameThread()
                    .pollDelay(RECORD ? Duration.ofMillis(300) : Duration.ZERO)
                    .atMost(SampleState.PATIENCE)
                    .untilAsserted(() -> {
                        poll.run();
                        check(step, shell);
                    });
        } else if (line.startsWith("$ ")) {
            check(step, shell);
        } else if (line.equals("add")) {
            cluster.add();
            cluster.startAll();
        }
    }

    private void check(Step step, Shell shell) {
        String[] parts = step.line().substring(2).split(" => ", 2);
        String line = parts[0].replaceFirst(" <<< |$", " -o json$0");
        for (Map.Entry<String, String> variable : variables.entrySet()) {
            line = line.replace("$" + variable.getKey(), variable.getValue());
        }
        Tool.Run run = shell.run(line);
        String expectation = parts.length == 2 ? parts[1] : "";
        assertThat(run.exit())
                .as("%s%n%s%s", line, run.out(), run.err())
                .isEqualTo(expectation.startsWith("exit ") ? Integer.parseInt(expectation.substring(5)) : 0);
        Map<String, JsonNode> printed = JsonFields.of(run.out().isEmpty() ? run.err() : run.out());
        SortedSet<String> fields = new TreeSet<>();
        printed.forEach((path, value) -> {
            fields.add(describe(path, value));
            if (expectation.contains("=") && path.endsWith(expectation.split("=", 2)[1])) {
                variables.put(expectation.split("=", 2)[0], value.asText());
            }
        });
        assertThat(step.fields())
                .as("released fields of %s%n%s", line, run.out())
                .allMatch(field -> isAmong(field, fields));
        step.fields().addAll(RECORD ? fields : Set.of());
    }

    private static String describe(String path, JsonNode value) {
        return path.replaceFirst("^\\[\\d+]", "").replaceAll("\\[\\d+]", "[]") + " "
                + value.getNodeType().name().toLowerCase(Locale.ROOT);
    }

    /** A field that was null may have any type now, and an array or object that was empty may have contents. */
    private static boolean isAmong(String field, Set<String> printed) {
        String path = field.substring(0, field.lastIndexOf(' '));
        boolean unspecific = field.matches(".* (null|array|object)");
        return printed.contains(field)
                || (unspecific
                        && printed.stream()
                                .anyMatch(other ->
                                        other.startsWith(path) && " .[".indexOf(other.charAt(path.length())) >= 0));
    }

    private static List<Step> steps() throws IOException {
        List<Step> steps = new ArrayList<>();
        for (String line : Files.readAllLines(TRANSCRIPT)) {
            if (line.startsWith("    ")) {
                steps.get(steps.size() - 1).fields().add(line.substring(4));
            } else {
                steps.add(new Step(line, new TreeSet<>()));
            }
        }
        return steps;
    }
}
