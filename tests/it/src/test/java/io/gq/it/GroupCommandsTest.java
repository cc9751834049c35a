package io.gq.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gq.cli.Gq;
import io.gq.cli.Tool;
import io.gq.client.GqClient;
import io.gq.client.producer.Producer;
import io.gq.client.producer.ProducerRecord;
import io.gq.client.producer.TransactionalProducer;
import io.gq.it.cluster.AdminTool;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.SharedCluster;
import io.gq.it.cluster.Topics;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Consumer groups as people use them: with commands, each in a process of its own. */
@Tag("cluster")
@SharedCluster
class GroupCommandsTest {

    private static final Duration LONG = Duration.ofSeconds(60);

    @TempDir
    Path dir;

    @Test
    void shouldShareATopicBetweenTwoTerminalsAndHandOverWhenOneIsKilled(ClusterFixture cluster) throws Exception {
        new Topics(cluster).create("terminals", 4, 3);
        Process first = consume(cluster, "first");
        Process second = consume(cluster, "second");
        try {
            AdminTool admin = new AdminTool(cluster); // the group is not there at once
            await().atMost(LONG)
                    .until(() -> admin.run("describe-group", "typists")
                            .out()
                            .matches("(?s)group typists: 2 members.*terminals +0 .*terminals +3 .*"));
            awaitBothReading(cluster);
            produce(cluster, 0, 200);
            await().atMost(LONG).until(() -> read("first", "second").size() == 200);
            assertThat(read("first")).isNotEmpty();
            assertThat(read("second")).isNotEmpty();

            first.destroyForcibly().waitFor();
            produce(cluster, 200, 400);
            await().atMost(LONG).until(() -> read("first", "second").size() == 400);
        } finally {
            first.destroyForcibly();
            second.destroy();
        }
        assertThat(second.waitFor(20, TimeUnit.SECONDS)).isTrue();

        assertThat(admin(cluster, "describe-group", "typists"))
                .as("it left, and committed what it wrote")
                .startsWith("group typists: 0 members")
                .doesNotContainPattern("terminals +\\d +\\d+ +\\d+ +[1-9]");
        Path undo = dir.resolve("undo.json");
        assertThat(admin(cluster, "reset-offsets", "typists", "--to-earliest", "--undo-file", undo.toString()))
                .containsPattern("terminals +0 +[1-9]\\d* +0");
        assertThat(admin(cluster, "reset-offsets", "typists", "--to-file", undo.toString(), "--dry-run"))
                .containsPattern("terminals +0 +0 +[1-9]");
        Files.writeString(undo, Files.readString(undo).repeat(2));
        assertThat(Tool.GQ_ADMIN
                        .run(
                                "reset-offsets",
                                "typists",
                                "--to-file",
                                undo.toString(),
                                "--bootstrap",
                                cluster.bootstrap())
                        .err())
                .contains("cannot read --to-file", "Trailing token");
        assertThat(admin(cluster, "list-groups")).contains("typists");
        admin(cluster, "delete-group", "typists");
        assertThat(admin(cluster, "list-groups")).doesNotContain("typists");
    }

    @Test
    void shouldResetPastAnOpenTransaction(ClusterFixture cluster) {
        new Topics(cluster).create("undecided", 1, 3);
        try (GqClient client = GqClient.connect(cluster.bootstrap());
                TransactionalProducer producer = client.producer().buildTransactional("undecided")) {
            producer.begin();
            var unused = producer.send(ProducerRecord.ofText("undecided", "key", "value"));
            producer.flush();

            assertThat(admin(cluster, "reset-offsets", "skipper", "--topic", "undecided", "--to-latest", "--dry-run"))
                    .containsPattern("undecided +0 +- +1");
        }
    }

    private static String admin(ClusterFixture cluster, String... arguments) {
        Tool.Run run = new AdminTool(cluster).run(arguments);
        assertThat(run.exit()).as(run.toString()).isZero();
        return run.out();
    }

    /** A member is listed before the other one has handed over any partition. */
    private static void awaitBothReading(ClusterFixture cluster) {
        try (GqClient client = GqClient.connect(cluster.bootstrap())) {
            await().atMost(LONG)
                    .until(() -> client.groups().describe("typists").members().stream()
                            .allMatch(member -> member.partitions().size() == 2));
        }
    }

    private Process consume(ClusterFixture cluster, String name) throws IOException {
        List<String> command = List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
                Gq.class.getName(),
                "consume",
                "terminals",
                "--group",
                "typists",
                "--from-beginning",
                "--bootstrap",
                cluster.bootstrap());
        return new ProcessBuilder(command)
                .redirectOutput(dir.resolve(name).toFile())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    private static void produce(ClusterFixture cluster, int from, int to) {
        try (GqClient client = GqClient.connect(cluster.bootstrap());
                Producer producer = client.producer().build()) {
            for (int i = from; i < to; i++) {
                var unused = producer.send(ProducerRecord.ofText("terminals", "key-" + i % 50, Integer.toString(i)));
            }
        }
    }

    private Set<String> read(String... names) throws IOException {
        Set<String> lines = new HashSet<>();
        for (String name : names) {
            lines.addAll(Files.readAllLines(dir.resolve(name)));
        }
        return lines;
    }
}
