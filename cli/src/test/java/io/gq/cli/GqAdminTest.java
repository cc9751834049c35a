package io.gq.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.cli.support.ExitCodes;
import io.gq.client.GqClient;
import io.gq.client.fake.FakeCluster;
import io.gq.client.producer.Producer;
import io.gq.client.producer.ProducerRecord;
import io.gq.core.TopicPartition;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class GqAdminTest {

    private final FakeCluster cluster = FakeCluster.start(3);
    private final CliHarness cli = new CliHarness(cluster);

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void shouldNotWaitForReplicasToShowAnExistingTopic() {
        cluster.createTopic("logs", 1);

        assertThat(cli.admin("create-topic", "logs", "--if-not-exists"))
                .as(cli::errText)
                .isZero();
        assertThat(cluster.replicasQueried()).isZero();
    }

    @Test
    void shouldMakeShowChangeAndDeleteTopic() {
        assertThat(cli.admin(
                        "create-topic",
                        "logs",
                        "--partitions",
                        "3",
                        "--replicas",
                        "3",
                        "--config",
                        "retention_ms=1000"))
                .as(cli.errText())
                .isZero();
        assertThat(cli.outText()).startsWith("topic logs (").contains("config retention_ms=1000");

        assertThat(cli.admin("list-topics")).isZero();
        assertThat(cli.outText().lines().toList().get(1)).matches("logs +3 +3 +0");

        assertThat(cli.admin("describe-topic", "logs")).isZero();
        assertThat(cli.outText()).contains("LEADER").contains("FOLLOWER");

        assertThat(cli.admin(
                        "alter-topic",
                        "logs",
                        "--config",
                        "retention_bytes=5",
                        "--set",
                        "segment_bytes=7",
                        "--unset",
                        "retention_ms"))
                .isZero();
        assertThat(cli.outText()).contains("config retention_bytes=5, segment_bytes=7\n");

        assertThat(cli.admin("add-partitions", "logs", "--partitions", "5")).isZero();
        assertThat(cli.admin("transfer-leader", "logs", "--partition", "4", "--to", "3"))
                .isZero();
        assertThat(cluster.leader(new TopicPartition("logs", 4))).isEqualTo(3);

        assertThat(cli.admin("delete-topic", "logs")).isZero();
        assertThat(cli.errText()).contains("deleted topic logs");
        assertThat(cli.admin("describe-topic", "logs")).isEqualTo(ExitCodes.NOT_FOUND);
    }

    @ParameterizedTest
    @CsvSource({"1, 2", "3, 3", "9, 4"})
    void shouldResetToTheNearestOffsetInTheLog(String requested, long expected) {
        cluster.createTopic("logs", 1);
        try (GqClient client = GqClient.connect(cluster.bootstrap());
                Producer producer = client.producer().build()) {
            for (int i = 0; i < 4; i++) {
                producer.sendAndWait(ProducerRecord.ofText("logs", "key", "value"));
            }
        }
        cluster.trim(new TopicPartition("logs", 0), 2);

        assertThat(cli.admin("reset-offsets", "indexer", "--topic", "logs", "--to-offset", requested, "--dry-run"))
                .as(cli.errText())
                .isZero();
        assertThat(cli.outText()).containsPattern("logs +0 +- +" + expected);
    }

    @Test
    void shouldWarnAndAskBeforeMovingTheKeysOfACompactedOrDeduplicatingTopic() {
        List.of("users", "payments", "logs").forEach(topic -> cluster.createTopic(topic, 1));
        cluster.alterTopic("users", Map.of("cleanup_policy", "compact,delete"));
        cluster.alterTopic("payments", Map.of("deduplication_enabled", "true"));

        assertThat(cli.adminAnswering("no\n", "add-partitions", "users", "--partitions", "4"))
                .isEqualTo(ExitCodes.USAGE);
        assertThat(cli.errText()).contains("warning: Topic 'users' is compacted", "nothing was changed");
        assertThat(cli.adminAnswering("yes\n", "add-partitions", "users", "--partitions", "4"))
                .isZero();
        assertThat(cli.adminAnswering("", "add-partitions", "users", "--partitions", "5", "--yes"))
                .isZero();

        assertThat(cli.admin("add-partitions", "payments", "--partitions", "4"))
                .as("in a script")
                .isZero();
        assertThat(cli.errText()).contains("warning: Topic 'payments' deduplicates");
        assertThat(cli.adminAnswering("", "add-partitions", "logs", "--partitions", "4"))
                .isZero();
        assertThat(cli.errText()).doesNotContain("warning");
    }

    @Test
    void shouldLetDeploymentsRepeatThemselves() {
        assertThat(cli.admin("create-topic", "logs", "--if-not-exists", "--partitions", "2"))
                .isZero();
        assertThat(cli.outText()).startsWith("topic logs (");
        assertThat(cli.admin("create-topic", "logs", "--if-not-exists", "--partitions", "5"))
                .isZero();
        assertThat(cli.outText()).startsWith("already exists, unchanged: topic logs (");
        assertThat(cluster.leader(new TopicPartition("logs", 1))).isNotZero();

        assertThat(cli.admin("delete-topic", "logs", "--if-exists")).isZero();
        assertThat(cli.admin("delete-topic", "logs", "--if-exists", "-o", "json"))
                .isZero();
        assertThat(cli.outText()).isEqualTo("{\"deleted\":null}\n");
        assertThat(cli.admin("delete-topic", "logs")).isEqualTo(ExitCodes.NOT_FOUND);
    }

    @Test
    void shouldCountRecordsOfTopics() {
        cluster.createTopic("logs", 2);
        cli.gq("a\nb\nc\n".getBytes(StandardCharsets.UTF_8), "produce", "logs");

        assertThat(cli.admin("list-topics", "--size")).isZero();

        assertThat(cli.outText().lines().toList().get(1)).matches("logs +2 +3 +0 +3 +0");
    }

    @Test
    void shouldMarkACountWithoutTheLeaderAsALowerBound() {
        cluster.createTopic("logs", 1);
        cli.gq("a\nb\nc\n".getBytes(StandardCharsets.UTF_8), "produce", "logs");
        assertThat(cli.admin("list-topics", "--size", "-o", "json")).isZero();
        assertThat(cli.outText()).contains("\"exact\":true");

        cluster.moveLeader(new TopicPartition("logs", 0), 0);

        assertThat(cli.admin("list-topics", "--size", "-o", "json")).isZero();
        assertThat(cli.outText()).contains("\"records\":3,", "\"exact\":false");
        assertThat(cli.errText())
                .contains("The size of topic logs may be too low: no leader responded for 1 partition.");
    }

    @Test
    void shouldTakeOptionsBeforeTheCommand() {
        cluster.createTopic("logs", 1);

        assertThat(cli.admin("-o", "JSON", "list-topics")).isZero();
        assertThat(cli.outText()).startsWith("[{\"name\":\"logs\"");
        assertThat(cli.admin("-o", "JSON", "delete-topic", "nope")).isEqualTo(ExitCodes.NOT_FOUND);
        assertThat(cli.errText()).startsWith("{\"error\":\"UNKNOWN_TOPIC\"");
    }

    @Test
    void shouldNameTheTimeoutOfEachCommandInItsHelp() {
        cli.admin("help", "verify");
        assertThat(cli.outText()).containsPattern("Maximum time to wait for the cluster[^-]+Default:\\s+10m");
        cli.admin("list-topics", "--help");
        assertThat(cli.outText()).containsPattern("Maximum time to wait for the cluster[^-]+Default:\\s+10s");
    }

    @Test
    void shouldTalkTlsWhenAskedTo(@TempDir Path dir) throws IOException {
        String text = Files.writeString(dir.resolve("text"), "no certificate").toString();
        assertThat(cli.admin("list-topics", "--tls-ca", text)).isEqualTo(ExitCodes.ERROR);
        assertThat(cli.errText()).contains("valid certificates: " + text).doesNotContain("Optional", "Exception");
        assertThat(cli.admin("list-topics", "--tls-ca", "/no/such/ca.pem")).isEqualTo(ExitCodes.ERROR);
        assertThat(cli.errText()).contains("INVALID_CONFIG").contains("/no/such/ca.pem");
        assertThat(cli.admin("list-topics", "--tls-cert", "alice.pem")).isEqualTo(ExitCodes.USAGE);
        assertThat(cli.errText()).contains("both or none");
        // the brokers here speak plaintext
        assertThat(cli.admin("list-topics", "--tls-ca", "system", "--timeout", "300ms"))
                .isNotEqualTo(ExitCodes.OK);
        assertThat(cli.admin("list-topics")).isZero();
    }

    @Test
    void shouldMakeNothingWhenAskedToValidateOnly() {
        assertThat(cli.admin("create-topic", "logs", "--partitions", "2", "--validate-only"))
                .isZero();
        assertThat(cli.outText()).startsWith("valid, not created: topic logs");

        assertThat(cli.admin("describe-topic", "logs")).isEqualTo(ExitCodes.NOT_FOUND);
        assertThat(cli.admin("create-topic", "logs", "--replicas", "4", "--validate-only"))
                .isEqualTo(ExitCodes.ERROR);
        assertThat(cli.errText()).contains("GQ-1205 INVALID_REPLICAS: replicas: 4");
    }

    @Test
    void shouldAnswerJsonWhenAskedTo() {
        cli.admin("create-topic", "logs", "--partitions", "1", "-o", "json");
        assertThat(cli.outText()).startsWith("{\"name\":\"logs\",\"id\":\"").endsWith("}\n");

        assertThat(cli.admin("create-topic", "logs", "-o", "json")).isEqualTo(ExitCodes.ERROR);
        assertThat(cli.out()).isEmpty();
        assertThat(cli.errText())
                .startsWith(
                        "{\"error\":\"TOPIC_EXISTS\",\"code\":\"GQ-1202\",\"message\":\"topic: logs (expected: a new name)\"");

        cli.admin("describe-cluster", "-o", "json");
        assertThat(cli.outText()).contains("\"healthy\":true").contains("\"node\":3");
    }

    @Test
    void shouldExitUnhealthyWhenBrokerIsDownOrPartitionHasNoLeader() {
        cluster.createTopic("logs", 1);
        assertThat(cli.admin("describe-cluster")).isZero();
        assertThat(cli.outText()).contains("healthy");

        cluster.moveLeader(new TopicPartition("logs", 0), 0);
        assertThat(cli.admin("describe-cluster")).isEqualTo(ExitCodes.UNHEALTHY);
        assertThat(cli.outText()).contains("UNHEALTHY").contains("without leader 1");

        cluster.moveLeader(new TopicPartition("logs", 0), 1);
        cluster.broker(2).kill();
        assertThat(cli.admin("describe-cluster")).isEqualTo(ExitCodes.UNHEALTHY);
        assertThat(cli.outText()).contains("DOWN");
    }

    @Test
    void shouldBringLeadersBackToThePreferredOnes() {
        assertThat(cli.admin("create-topic", "logs", "--partitions", "3")).isEqualTo(ExitCodes.OK);
        cluster.moveLeader(new TopicPartition("logs", 0), 3);

        assertThat(cli.admin("balance-leaders", "-o", "json")).isEqualTo(ExitCodes.OK);

        assertThat(cli.outText()).contains("\"moved\":1").contains("\"preferred\":2");
        assertThat(cluster.leader(new TopicPartition("logs", 0))).isEqualTo(1);
    }

    @Test
    void shouldFinalizeAnUpgradeOnceEveryBrokerKnowsTheLevel() {
        cluster.broker(2).kill();
        assertThat(cli.admin("finalize-upgrade")).isEqualTo(ExitCodes.ERROR);
        assertThat(cli.outText()).contains("cannot be raised yet to 2").contains("unreachable");
        assertThat(cli.errText()).contains("GQ-1210 UPGRADE_UNFINISHED: broker 2 is unreachable");

        cluster.broker(2).start();
        for (int node = 1; node <= 3; node++) {
            cluster.older(node);
            assertThat(cli.admin("finalize-upgrade", "--dry-run"))
                    .as(cli.errText())
                    .isZero();
        }
        assertThat(cli.admin("finalize-upgrade", "--dry-run")).isZero();
        assertThat(cli.outText()).contains("feature level 1, can be raised to 2");
        assertThat(cli.admin("finalize-upgrade", "-o", "json")).isZero();
        assertThat(cli.outText())
                .startsWith("{\"feature_level\":2,\"known_level\":2,\"finalized\":true")
                .contains("{\"node\":3,\"version\":\"0.2\",\"feature_level\":2}");
        assertThat(cli.admin("finalize-upgrade")).isZero();
        assertThat(cli.outText()).contains("nothing to do");
    }

    @Test
    void shouldSayWhyNobodyLeads() {
        assertThat(cli.admin("create-topic", "logs", "--partitions", "2")).isEqualTo(ExitCodes.OK);
        cluster.moveLeader(new TopicPartition("logs", 1), 0);

        assertThat(cli.admin("why-no-leader", "logs", "1")).isEqualTo(ExitCodes.UNHEALTHY);
        assertThat(cli.outText()).contains("VOTED FOR").contains("a majority is up (nodes [1, 2, 3]");

        assertThat(cli.admin("why-no-leader", "logs", "1", "-o", "json")).isEqualTo(ExitCodes.UNHEALTHY);
        assertThat(cli.outText()).contains("\"healthy\":false").contains("\"reachable\":true");
        assertThat(cli.admin("why-no-leader", "logs", "7")).isEqualTo(ExitCodes.NOT_FOUND);
    }

    @Test
    void shouldSayWhoDoesNotAnswerWhenNoBrokerRuns() {
        cluster.brokers().forEach(broker -> broker.kill());

        assertThat(cli.admin("list-topics", "--timeout", "500ms")).isEqualTo(ExitCodes.TIMEOUT);
        assertThat(cli.errText()).contains("GQ-1005 BROKER_UNAVAILABLE").contains("127.0.0.1:");

        assertThat(cli.admin("describe-cluster", "--timeout", "500ms")).isEqualTo(ExitCodes.UNHEALTHY);
        assertThat(cli.errText()).contains("GQ-1005 BROKER_UNAVAILABLE").contains("127.0.0.1:");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "create-topic",
                "create-topic a b",
                "create-topic logs --partitions many",
                "create-topic logs --partitions -1",
                "create-topic logs --config retention_ms",
                "alter-topic logs",
                "add-partitions logs",
                "transfer-leader logs",
                "list-topics --timeout soon",
                "lst-topics"
            })
    void shouldSayHowItIsUsedWhenCommandLineIsWrong(String line) {
        assertThat(cli.admin(line.split(" "))).as(line).isEqualTo(ExitCodes.USAGE);
        assertThat(cli.errText()).startsWith("gq-admin: ");
    }
}
