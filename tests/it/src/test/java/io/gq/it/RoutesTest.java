package io.gq.it;

import static io.gq.it.RouteClient.PATIENCE;
import static io.gq.it.RouteClient.assertCopies;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.gq.cli.Tool;
import io.gq.client.GqClient;
import io.gq.client.admin.NewRoute;
import io.gq.client.admin.NewTopic;
import io.gq.client.admin.RouteRules;
import io.gq.client.admin.Routes;
import io.gq.client.consumer.ConsumedRecord;
import io.gq.client.producer.Producer;
import io.gq.client.producer.ProducerRecord;
import io.gq.it.RouteClient.Traffic;
import io.gq.it.cluster.AdminTool;
import io.gq.it.cluster.ClusterFixture;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Content routes on a cluster of their own, through the CLI and the SDK. */
@Tag("cluster")
class RoutesTest {

    private static ClusterFixture cluster;
    private static GqClient client;
    private static Routes routes;
    private static AdminTool tool;
    private static RouteClient routing;

    @BeforeAll
    static void start() {
        cluster = ClusterFixture.named("routes").start();
        client = GqClient.connect(cluster.bootstrap());
        routes = client.admin().routes();
        tool = new AdminTool(cluster);
        routing = new RouteClient(cluster, client);
    }

    @AfterAll
    static void stop() {
        client.close();
        cluster.close();
    }

    @Test
    void shouldManageARouteFromTheCommandLine() throws IOException {
        routing.createTopics(1, "orders", "big", "rest");
        produce("orders", "{\"total\": 500}", "{\"total\": 5}", "no json");
        String rule = "json:/total >= 100 -> big";

        JsonNode dryRun =
                json("create-route", "size", "--from", "orders", "--rule", rule, "--default", "rest", "--dry-run");
        assertThat(dryRun.get("records").findValues("targets"))
                .map(JsonNode::toString)
                .containsExactly("[\"big\"]", "[\"rest\"]", "[\"rest\"]");
        assertThat(dryRun.at("/records/2/unparsable").asBoolean()).isTrue();
        assertThat(client.admin().listTopics()).noneMatch(topic -> topic.name().equals("size-dead"));
        assertThat(tool.run("create-route", "size", "--from", "orders", "--rule", "json:/total => 1 -> big")
                        .err())
                .contains("rule 1, column 14");

        json("create-route", "size", "--from", "orders", "--rule", rule, "--default", "rest", "--from-beginning");
        routing.awaitRouted("size");
        assertThat(tool.run("create-route", "size", "--from", "orders", "--default", "big")
                        .err())
                .contains("already exists");
        assertThat(tool.run("create-route", "back", "--from", "big", "--default", "orders")
                        .err())
                .contains("big -> orders -> big");
        assertThat(tool.run("delete-topic", "big").err()).contains("route 'size' writes to it");

        json("pause-route", "size");
        produce("orders", "{\"total\": 101}");
        json("alter-route", "size", "--rule", "json:/total >= 1000 -> big");
        produce("orders", "{\"total\": 102}", "{\"total\": 1000}");
        assertThat(tool.run("list-routes").out()).containsPattern("size +orders +big +paused +3");
        assertThat(metric("gq_route_lag_records", "size")).isEqualTo(3);
        json("resume-route", "size");
        routing.awaitRouted("size");
        assertThat(routing.read("big"))
                .map(ConsumedRecord::valueText)
                .containsExactly("{\"total\": 500}", "{\"total\": 101}", "{\"total\": 1000}");
        assertThat(routing.read("rest")).hasSize(2);
        assertThat(tool.run("describe-route", "size").out()).contains("running, lag 0", "json:/total >= 1000");

        json("delete-route", "size");
        assertThat(tool.run("describe-route", "size").err()).contains("does not exist");
        client.admin().deleteTopic("big");
    }

    @Test
    void shouldRouteOnlyNewRecordsDelayedOnesWhenDueAndAllOfAddedPartitions() {
        routing.createTopics(1, "inbox");
        client.admin().createTopic(new NewTopic("table", 1, 3, Map.of("cleanup_policy", "compact")));
        produce("inbox", "old");
        routes.create(new NewRoute("copy", "inbox", RouteRules.firstMatch().otherwise("table")));
        client.admin().addPartitions("inbox", 2);
        try (GqClient fresh = GqClient.connect(cluster.bootstrap());
                Producer producer = fresh.producer().build()) {
            producer.sendAndWait(ProducerRecord.ofText("inbox", "k", "delayed")
                    .toPartition(0)
                    .deliverAfter(Duration.ofMillis(300)));
            producer.sendAndWait(ProducerRecord.ofText("inbox", "j", "added").toPartition(1));
            producer.sendAndWait(ProducerRecord.ofText("inbox", "no key").toPartition(1));
        }

        await().atMost(PATIENCE).untilAsserted(() -> {
            assertThat(routing.read("table"))
                    .map(ConsumedRecord::valueText)
                    .containsExactlyInAnyOrder("delayed", "added");
            assertThat(routing.read("copy-dead"))
                    .map(letter -> letter.header("gq-route-origin").orElseThrow())
                    .containsExactly("inbox/1/1");
        });
    }

    @Test
    void shouldCopyABacklogToAFormerTargetButNotToANewTopicWithItsName() {
        routing.createTopics(1, "backlog", "kept", "replaced", "successor");
        RouteRules before =
                RouteRules.allMatches().when("not key exists", "kept").when("not key exists", "replaced");
        routes.create(new NewRoute("late", "backlog", before));
        routes.pause("late");
        produce("backlog", "early");
        routes.alter("late", RouteRules.firstMatch().otherwise("successor"));
        client.admin().deleteTopic("replaced");
        routing.createTopics(1, "replaced");

        routes.resume("late");

        routing.awaitRouted("late");
        assertThat(routing.read("kept")).map(ConsumedRecord::valueText).containsExactly("early");
        assertThat(routing.read("replaced")).isEmpty();
    }

    @Test
    void shouldNotCopyARestoredBacklogToAFormerTargetThatWasNotRestored(@TempDir Path backup) throws IOException {
        routing.createTopics(1, "moved.in", "moved.out", "left");
        routes.create(
                new NewRoute("moved.route", "moved.in", RouteRules.firstMatch().otherwise("left")));
        routes.pause("moved.route");
        produce("moved.in", "early");
        routes.alter("moved.route", RouteRules.firstMatch().otherwise("moved.out"));
        produce("moved.in", "late");
        json("backup", "--to", backup.toString());
        List.of("moved.in", "moved.out", "moved.route-dead").forEach(client.admin()::deleteTopic);

        json("restore", "--from", backup.toString(), "--topics", "moved.*");
        routes.resume("moved.route");

        routing.awaitRouted("moved.route");
        assertThat(routing.read("moved.out")).map(ConsumedRecord::valueText).containsExactly("late");
        assertThat(routing.read("left")).isEmpty();
    }

    @Test
    void shouldContinueFromABackupThatWasTakenWhileRecordsWereInFlight(@TempDir Path backup) throws IOException {
        routing.createTopics(2, "saved.in", "saved.middle", "saved.out", "saved.held");
        RouteRules rules = RouteRules.firstMatch().deadLettersTo("saved.dead");
        routes.create(new NewRoute("first", "saved.in", rules.otherwise("saved.middle")));
        routes.create(new NewRoute("second", "saved.middle", rules.otherwise("saved.out")));
        routes.create(new NewRoute("held", "saved.in", rules.otherwise("saved.held")));
        routes.pause("held");
        Traffic traffic = routing.startTraffic("saved.in");
        try {
            routing.awaitProgress("second");
            routes.alter("held", rules.when("key exists", "saved.held"));
            json("backup", "--to", backup.toString());
        } finally {
            traffic.stop();
        }
        List<String> topics = List.of("saved.in", "saved.middle", "saved.out", "saved.held", "saved.dead");
        topics.forEach(client.admin()::deleteTopic);

        json("restore", "--from", backup.toString(), "--topics", "saved.*");

        assertThat(routes.describe("held").state()).isEqualTo("PAUSED");
        routes.resume("held");
        Stream.of("first", "second", "held").forEach(routing::awaitRouted);
        List<ConsumedRecord> source = routing.read("saved.in");
        assertThat(source).hasSizeGreaterThan(200);
        assertCopies(routing.read("saved.middle"), source);
        assertCopies(routing.read("saved.held"), source);
        assertCopies(routing.read("saved.out"), routing.read("saved.middle"));
    }

    private static double metric(String name, String route) {
        return cluster.brokers().stream()
                .flatMap(broker -> broker.metrics().lines())
                .filter(line -> line.startsWith(name + "{") && line.contains("route=\"" + route + "\""))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .sum();
    }

    private static JsonNode json(String... arguments) throws IOException {
        Tool.Run run = tool.run(
                Stream.concat(Stream.of(arguments), Stream.of("-o", "json")).toArray(String[]::new));
        assertThat(run.exit()).as(run.err()).isZero();
        return new ObjectMapper().readTree(run.out());
    }

    private static void produce(String topic, String... values) {
        try (Producer producer = client.producer().build()) {
            Stream.of(values).forEach(value -> producer.sendAndWait(ProducerRecord.ofText(topic, value)));
        }
    }
}
