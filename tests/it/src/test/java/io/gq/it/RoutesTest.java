package io.gq.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.gq.cli.Tool;
import io.gq.client.GqClient;
import io.gq.client.admin.NewRoute;
import io.gq.client.admin.NewTopic;
import io.gq.client.admin.RouteRules;
import io.gq.client.admin.RouteStatus;
import io.gq.client.admin.Routes;
import io.gq.client.consumer.ConsumedRecord;
import io.gq.client.consumer.Consumer;
import io.gq.client.producer.Producer;
import io.gq.client.producer.ProducerRecord;
import io.gq.core.TopicPartition;
import io.gq.it.cluster.AdminTool;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.Profile;
import io.gq.it.cluster.Topics;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Content routes on a cluster of their own, through the CLI and the SDK. */
@Tag("cluster")
class RoutesTest {
    private static final Duration PATIENCE = Duration.ofSeconds(90);

    private static ClusterFixture cluster;
    private static GqClient client;
    private static Routes routes;
    private static AdminTool tool;

    @BeforeAll
    static void start() {
        cluster = ClusterFixture.named("routes").profile(Profile.PROCESSES).start();
        client = GqClient.connect(cluster.bootstrap());
        routes = client.admin().routes();
        tool = new AdminTool(cluster);
    }

    @AfterAll
    static void stop() {
        client.close();
        cluster.close();
    }

    @Test
    void shouldCopyEachRecordOnceAndInOrderWhileLeadersAreKilled() {
        createTopics(2, "events", "even", "all");
        routes.create(new NewRoute(
                "split",
                "events",
                RouteRules.allMatches().when("header:parity = 0", "even").when("json:/n >= 0", "all")));
        Traffic traffic = new Traffic("events");
        Topics topics = new Topics(cluster);
        try {
            for (String topic : List.of("events", "all")) {
                awaitProgress("split");
                topics.leader(topic, 0).kill();
                awaitProgress("split");
                cluster.startAll();
                client.admin().addPartitions("even", topics.info("even").getPartitionsCount() + 1);
            }
            awaitProgress("split");
        } finally {
            traffic.stop();
        }
        awaitRouted("split");

        List<ConsumedRecord> source = read("events");
        assertThat(source).hasSize(traffic.sent.get());
        assertCopies(read("all"), source);
        assertCopies(
                read("even"),
                source.stream()
                        .filter(record -> record.header("parity").orElseThrow().equals("0"))
                        .toList());
    }

    @Test
    void shouldManageARouteFromTheCommandLine() throws IOException {
        createTopics(1, "orders", "big", "rest");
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
        awaitRouted("size");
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
        awaitRouted("size");
        assertThat(read("big"))
                .map(ConsumedRecord::valueText)
                .containsExactly("{\"total\": 500}", "{\"total\": 101}", "{\"total\": 1000}");
        assertThat(read("rest")).hasSize(2);
        assertThat(tool.run("describe-route", "size").out()).contains("running, lag 0", "json:/total >= 1000");

        json("delete-route", "size");
        assertThat(tool.run("describe-route", "size").err()).contains("does not exist");
        client.admin().deleteTopic("big");
    }

    @Test
    void shouldRouteOnlyNewRecordsDelayedOnesWhenDueAndAllOfAddedPartitions() {
        createTopics(1, "inbox");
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
            assertThat(read("table")).map(ConsumedRecord::valueText).containsExactlyInAnyOrder("delayed", "added");
            assertThat(read("copy-dead"))
                    .map(letter -> letter.header("gq-route-origin").orElseThrow())
                    .containsExactly("inbox/1/1");
        });
    }

    @Test
    void shouldCopyABacklogToAFormerTargetButNotToANewTopicWithItsName() {
        createTopics(1, "backlog", "kept", "replaced", "successor");
        RouteRules before =
                RouteRules.allMatches().when("not key exists", "kept").when("not key exists", "replaced");
        routes.create(new NewRoute("late", "backlog", before));
        routes.pause("late");
        produce("backlog", "early");
        routes.alter("late", RouteRules.firstMatch().otherwise("successor"));
        client.admin().deleteTopic("replaced");
        createTopics(1, "replaced");

        routes.resume("late");

        awaitRouted("late");
        assertThat(read("kept")).map(ConsumedRecord::valueText).containsExactly("early");
        assertThat(read("replaced")).isEmpty();
    }

    @Test
    void shouldNotCopyARestoredBacklogToAFormerTargetThatWasNotRestored(@TempDir Path backup) throws IOException {
        createTopics(1, "moved.in", "moved.out", "left");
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

        awaitRouted("moved.route");
        assertThat(read("moved.out")).map(ConsumedRecord::valueText).containsExactly("late");
        assertThat(read("left")).isEmpty();
    }

    @Test
    void shouldContinueFromABackupThatWasTakenWhileRecordsWereInFlight(@TempDir Path backup) throws IOException {
        createTopics(2, "saved.in", "saved.middle", "saved.out", "saved.held");
        RouteRules rules = RouteRules.firstMatch().deadLettersTo("saved.dead");
        routes.create(new NewRoute("first", "saved.in", rules.otherwise("saved.middle")));
        routes.create(new NewRoute("second", "saved.middle", rules.otherwise("saved.out")));
        routes.create(new NewRoute("held", "saved.in", rules.otherwise("saved.held")));
        routes.pause("held");
        Traffic traffic = new Traffic("saved.in");
        try {
            awaitProgress("second");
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
        Stream.of("first", "second", "held").forEach(RoutesTest::awaitRouted);
        List<ConsumedRecord> source = read("saved.in");
        assertThat(source).hasSizeGreaterThan(200);
        assertCopies(read("saved.middle"), source);
        assertCopies(read("saved.held"), source);
        assertCopies(read("saved.out"), read("saved.middle"));
    }

    /** Produces numbered records until it is stopped. */
    private static final class Traffic {
        private final AtomicBoolean stopped = new AtomicBoolean();
        private final AtomicInteger sent = new AtomicInteger();
        private final CompletableFuture<Void> running;

        Traffic(String topic) {
            running = CompletableFuture.runAsync(() -> produceUntilStopped(topic));
        }

        private void produceUntilStopped(String topic) {
            try (Producer producer = client.producer().build()) {
                while (!stopped.get()) {
                    IntStream.range(sent.get(), sent.get() + 50)
                            .mapToObj(
                                    n -> producer.send(ProducerRecord.ofText(topic, "k" + n % 17, "{\"n\": " + n + "}")
                                            .header("parity", Integer.toString(n % 2))))
                            .toList()
                            .forEach(CompletableFuture::join);
                    sent.addAndGet(50);
                }
            }
        }

        void stop() {
            stopped.set(true);
            running.join();
        }
    }

    private static void assertCopies(List<ConsumedRecord> copies, List<ConsumedRecord> originals) {
        Map<String, Long> last = new HashMap<>();
        List<String> found = new ArrayList<>();
        for (ConsumedRecord copy : copies) {
            String origin = copy.header("gq-route-origin").orElseThrow();
            String[] parts = origin.split("/", -1);
            Long before = last.put(parts[1] + " to " + copy.partition(), Long.parseLong(parts[2]));
            assertThat(before == null || before < Long.parseLong(parts[2]))
                    .as("%s follows offset %s", origin, before)
                    .isTrue();
            found.add(origin + copy.keyText() + copy.valueText());
        }
        assertThat(found.stream().sorted().toList())
                .isEqualTo(originals.stream()
                        .map(record -> record.topic() + "/" + record.partition() + "/" + record.offset()
                                + record.keyText() + record.valueText())
                        .sorted()
                        .toList());
    }

    private static void awaitProgress(String route) {
        Map<Integer, Long> first = new HashMap<>();
        await().atMost(PATIENCE).until(() -> {
            RouteStatus status = routes.describe(route);
            return status.partitions().stream()
                            .filter(p ->
                                    p.offset() > first.computeIfAbsent(p.partition(), number -> p.endOffset()) + 100)
                            .count()
                    == status.sourcePartitions();
        });
    }

    private static void awaitRouted(String route) {
        await().atMost(PATIENCE).until(() -> routes.describe(route).lag().orElse(-1) == 0);
    }

    private static double metric(String name, String route) {
        return cluster.brokers().stream()
                .flatMap(broker -> broker.get("/metrics").orElseThrow().body().lines())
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

    private static void createTopics(int partitions, String... names) {
        Stream.of(names).forEach(name -> client.admin().createTopic(NewTopic.of(name, partitions, 3)));
    }

    private static void produce(String topic, String... values) {
        try (Producer producer = client.producer().build()) {
            Stream.of(values).forEach(value -> producer.sendAndWait(ProducerRecord.ofText(topic, value)));
        }
    }

    private static List<ConsumedRecord> read(String topic) {
        List<ConsumedRecord> records = new ArrayList<>();
        try (GqClient reader = GqClient.connect(cluster.bootstrap());
                Consumer consumer = reader.consumer().build()) {
            List<TopicPartition> partitions = consumer.partitionsOf(topic);
            consumer.assign(partitions);
            consumer.seekToStart(partitions);
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
            await().pollInSameThread()
                    .pollInterval(Duration.ofMillis(1))
                    .atMost(PATIENCE)
                    .until(() -> {
                        records.addAll(consumer.poll(Duration.ofMillis(100)));
                        return partitions.stream()
                                .allMatch(partition -> consumer.position(partition) >= ends.get(partition));
                    });
        }
        return records;
    }
}
