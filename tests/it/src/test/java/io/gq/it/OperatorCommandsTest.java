package io.gq.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gq.cli.Tool;
import io.gq.client.GqClient;
import io.gq.client.producer.Producer;
import io.gq.client.producer.ProducerRecord;
import io.gq.it.cluster.AdminTool;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.SharedCluster;
import io.gq.it.cluster.Topics;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands for deleting records, listing connections, reading the audit log and trying rules. */
@Tag("cluster")
@SharedCluster
class OperatorCommandsTest {

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private static void produce(ClusterFixture cluster, String topic, String... values) {
        try (GqClient client = cluster.connect();
                Producer producer = client.producer().build()) {
            Stream.of(values).forEach(value -> producer.sendAndWait(ProducerRecord.ofText(topic, value)));
        }
    }

    @Test
    void shouldDeleteRecordsByOffsetByTimeOrAll(ClusterFixture cluster) {
        AdminTool tool = new AdminTool(cluster);
        new Topics(cluster).create("shortened", 1, 3);
        produce(cluster, "shortened", "a", "b", "c", "d");

        assertThat(tool.run("delete-records", "shortened").exit()).isEqualTo(2);
        assertThat(tool.run("delete-records", "shortened", "--all", "--dry-run").out())
                .contains("would delete 4 offsets");
        assertThat(tool.run("delete-records", "shortened", "--before=-1h").err())
                .contains("deleted 0 offsets");
        assertThat(tool.run("delete-records", "shortened", "--partition", "0", "--before-offset", "9", "--dry-run")
                        .err())
                .contains("OFFSET_OUT_OF_RANGE");
        assertThat(tool.run("delete-records", "shortened", "--partition", "0", "--before-offset", "1")
                        .exit())
                .isZero();
        assertThat(tool.gq("consume", "shortened", "--from-beginning", "--exit-at-end")
                        .out()
                        .lines())
                .containsExactly("b", "c", "d");

        assertThat(tool.run("delete-records", "shortened", "--all").err()).contains("deleted 3 offsets");
        produce(cluster, "shortened", "e");
        assertThat(tool.gq("consume", "shortened", "--from-beginning", "--exit-at-end")
                        .out()
                        .lines())
                .containsExactly("e");
    }

    @Test
    void shouldListAKafkaProducerUntilItDisconnects(ClusterFixture cluster) {
        AdminTool tool = new AdminTool(cluster);
        new Topics(cluster).create("watched", 1, 3);
        Map<String, Object> config = new HashMap<>(cluster.kafkaConfig());
        config.put("client.id", "till-7");
        try (KafkaProducer<String, String> producer =
                new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            var unused = producer.send(new org.apache.kafka.clients.producer.ProducerRecord<>("watched", "hello"));

            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(tool.run("list-connections", "--topic", "watched")
                                    .out())
                            .contains("kafka", "till-7"));
        }
        await().atMost(PATIENCE)
                .untilAsserted(
                        () -> assertThat(tool.run("list-connections").out()).doesNotContain("till-7"));
    }

    @Test
    void shouldTryRulesFromAFileAndAuditTheRoute(ClusterFixture cluster, @TempDir Path folder) throws IOException {
        AdminTool tool = new AdminTool(cluster);
        List.of("filed", "filed-paid").forEach(topic -> new Topics(cluster).create(topic, 1, 3));
        produce(cluster, "filed", "{\"paid\": true}");
        String rule = "json:/paid = True -> filed-paid\n";
        String file = Files.writeString(folder.resolve("rules"), "# paid orders\n" + rule)
                .toString();

        Tool.Run tried = tool.run("create-route", "filer", "--from", "filed", "--rules-file", file, "--dry-run");
        assertThat(tried.err()).contains("warning: Rule 1: True is compared as a string");
        assertThat(tried.out()).contains("(not copied)  Rule 1: json:/paid is true.");

        assertThat(tool.run("create-route", "filer", "--from", "filed", "--rules-file", file)
                        .exit())
                .isZero();
        assertThat(tool.run("describe-route", "filer", "--rules").out()).isEqualTo(rule);
        assertThat(tool.run("delete-route", "filer").exit()).isZero();
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(tool.run("audit", "--text", "route filer", "--since=-1h")
                                .out())
                        .containsSubsequence("delete-route", "create-route"));
        assertThat(tool.run("audit", "--text", "route filer", "--max", "1")
                        .out()
                        .lines())
                .hasSize(2);
    }
}
