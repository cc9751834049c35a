package io.gq.it;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.Comparator.comparing;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.gq.broker.EmbeddedBroker;
import io.gq.cli.Tool;
import io.gq.client.GqClient;
import io.gq.client.admin.NewRoute;
import io.gq.client.admin.NewTopic;
import io.gq.client.admin.RouteRules;
import io.gq.client.consumer.CommittedOffset;
import io.gq.client.consumer.ConsumedRecord;
import io.gq.client.consumer.Consumer;
import io.gq.client.consumer.OffsetReset;
import io.gq.client.half.Decision;
import io.gq.client.half.HalfMessageProducer;
import io.gq.client.producer.Producer;
import io.gq.client.producer.ProducerRecord;
import io.gq.client.queue.DeadLetterFilter;
import io.gq.client.queue.QueueConsumer;
import io.gq.client.queue.QueueRecord;
import io.gq.core.TopicPartition;
import io.gq.core.record.RecordLimits;
import io.gq.it.cluster.AdminTool;
import io.gq.it.cluster.ClusterFixture;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Sends records that almost fill the largest batch through a cluster that allows them, and copies them to a broker with the defaults. */
@Tag("cluster")
@Timeout(180)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class LargeBatchesTest {
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final Duration POLL = Duration.ofMillis(200);
    private static final byte[] VALUE = new byte[RecordLimits.BATCH_BYTES_MAX - 256];

    @TempDir
    static Path folder;

    private static ClusterFixture cluster;
    private static EmbeddedBroker defaults;
    private static GqClient client;
    private static Producer producer;

    @BeforeAll
    static void start() throws InterruptedException {
        new Random(1).nextBytes(VALUE);
        // First, because it takes over the log of the whole JVM.
        defaults = EmbeddedBroker.start(
                folder.resolve("defaults"), List.of("storage.disk_reserve_bytes=16MB", "groups.shards=1"));
        cluster = ClusterFixture.named("large-batches")
                .nodes(2)
                .kafka()
                .set("max_message_size", "16MB")
                .set("groups.shards", "1")
                .set("fetch.response_bytes_max", "60MB")
                .set("http.api", "write")
                .set("storage.cleanup_interval", "200ms")
                .start();
        client = GqClient.connect(cluster.bootstrap());
        producer = client.producer().deliveryTimeout(PATIENCE).build();
    }

    @AfterAll
    static void stop() throws Exception {
        for (AutoCloseable part : new AutoCloseable[] {producer, client, defaults, cluster}) {
            if (part != null) {
                part.close();
            }
        }
    }

    @Test
    void shouldDelayRouteDeadLetterAndRedrive() {
        create("in", Map.of());
        succeeds(new AdminTool(cluster).run("create-queue", "work", "--partitions", "1"));
        client.admin()
                .routes()
                .create(new NewRoute("r", "in", RouteRules.firstMatch().otherwise("work")));
        var letters = client.queues().deadLetters("work");

        producer.sendAndWait(ProducerRecord.of("in", VALUE).deliverAfter(Duration.ofMillis(200)));

        try (QueueConsumer worker = client.queueConsumer("work").build()) {
            worker.reject(take(worker), "too heavy").join();
            await().atMost(PATIENCE).until(() -> letters.count(DeadLetterFilter.ALL) == 1);
            assertThat(letters.redrive(DeadLetterFilter.ALL)).isOne();
            worker.acknowledge(take(worker)).join();
        }
    }

    @Test
    void shouldWriteAndReadOverRestThroughAnotherBroker() throws Exception {
        create("rest", Map.of());
        int leader =
                client.admin().describeTopic("rest").topic().partitions().get(0).leader();
        String topic = "http://127.0.0.1:" + cluster.node(3 - leader).ports().http() + "/api/v1/topics/rest";
        String encoded = Base64.getEncoder().encodeToString(VALUE);
        await().atMost(PATIENCE)
                .until(() -> send(HttpRequest.newBuilder(URI.create(topic))).statusCode() == 200);

        HttpResponse<String> written = send(HttpRequest.newBuilder(URI.create(topic + "/records"))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString("{\"value_base64\":\"" + encoded + "\"}")));

        assertThat(written.statusCode()).as(written.body()).isEqualTo(201);
        String read = send(HttpRequest.newBuilder(URI.create(topic + "/partitions/0/records/0")))
                .body();
        assertThat(read.contains("\"truncated\":false") && read.indexOf(encoded.substring(encoded.length() - 99)) > 0)
                .as(read.substring(0, Math.min(300, read.length())))
                .isTrue();
    }

    @Test
    void shouldLeaseOverRestThroughAnotherBroker() throws Exception {
        succeeds(new AdminTool(cluster).run("create-queue", "leases", "--partitions", "1"));
        producer.sendAndWait(ProducerRecord.of("leases", VALUE));
        int leader = client.admin()
                .describeTopic("leases")
                .topic()
                .partitions()
                .get(0)
                .leader();
        URI leases = URI.create(
                "http://127.0.0.1:" + cluster.node(3 - leader).ports().http() + "/api/v1/queues/leases/leases");

        HttpResponse<String> leased = send(HttpRequest.newBuilder(leases)
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString("{\"worker\":\"w\",\"wait_ms\":20000}")));

        assertThat(leased.body().length()).as("status " + leased.statusCode()).isGreaterThan(VALUE.length);
    }

    @Test
    void shouldLeaseLargeRecordsOverGrpcAndKafkaWithABudgetForOnlyOne() throws Exception {
        List<String> settings = List.of(
                "storage.disk_reserve_bytes=16MB",
                "groups.shards=1",
                "max_message_size=4MB",
                "fetch.process_bytes_max=1MB");
        try (EmbeddedBroker broker = EmbeddedBroker.start(folder.resolve("budget"), settings);
                GqClient gq = GqClient.connect(broker.bootstrap());
                Producer writer = gq.producer().build();
                Admin admin = Admin.create(Map.of("bootstrap.servers", broker.kafkaBootstrap()))) {
            succeeds(Tool.GQ_ADMIN.run("create-queue", "q", "--partitions", "1", "--bootstrap", broker.bootstrap()));
            for (int i = 0; i < 3; i++) {
                writer.sendAndWait(ProducerRecord.of("q", Arrays.copyOf(VALUE, 3 << 20)));
            }
            var fromStart =
                    new AlterConfigOp(new ConfigEntry("share.auto.offset.reset", "earliest"), AlterConfigOp.OpType.SET);
            admin.incrementalAlterConfigs(
                            Map.of(new ConfigResource(ConfigResource.Type.GROUP, "shared"), List.of(fromStart)))
                    .all()
                    .get();

            AtomicInteger received = new AtomicInteger();
            try (QueueConsumer worker = gq.queueConsumer("q").build()) {
                await().atMost(PATIENCE).until(() -> {
                    worker.poll(POLL, 1)
                            .forEach(record -> worker.acknowledge(record)
                                    .thenRun(received::incrementAndGet)
                                    .join());
                    return received.get() == 3;
                });
            }
            try (var member = new KafkaShareConsumer<>(
                    Map.<String, Object>of("bootstrap.servers", broker.kafkaBootstrap(), "group.id", "shared"),
                    new ByteArrayDeserializer(),
                    new ByteArrayDeserializer())) {
                member.subscribe(List.of("q"));
                await().atMost(PATIENCE)
                        .pollInSameThread()
                        .until(() -> received.addAndGet(member.poll(POLL).count()) == 6);
            }
        }
    }

    @Test
    void shouldCommitOffsetsThatExceedTheBrokersBatchLimit() throws Exception {
        List<String> settings = List.of("storage.disk_reserve_bytes=16MB", "groups.shards=1", "max_message_size=1KB");
        try (EmbeddedBroker broker = EmbeddedBroker.start(folder.resolve("small"), settings);
                GqClient gq = GqClient.connect(broker.bootstrap())) {
            gq.admin().createTopic(new NewTopic("t", 1, 1, Map.of()));
            var offsets = Map.of(new TopicPartition("t", 0), new CommittedOffset(0, "x".repeat(1_024)));

            gq.groups().setCommitted("g", offsets);

            assertThat(gq.groups().committed("g")).isEqualTo(offsets);
        }
    }

    @Test
    void shouldCompactWhatTheCommandLineWrote() throws IOException {
        create("table", Map.of("cleanup_policy", "compact", "max_compaction_lag_ms", "1", "segment_bytes", "1MB"));
        String line = "x".repeat(VALUE.length);
        Path file = Files.writeString(folder.resolve("lines"), "k=old\nk=" + line + "\n");

        succeeds(new AdminTool(cluster).gq("produce", "table", "--key-separator", "=", "--file", file.toString()));

        await().atMost(PATIENCE).until(() -> Arrays.equals(first(client, "table"), line.getBytes(US_ASCII)));
    }

    @Test
    void shouldCommitAHalfMessage() {
        create("half", Map.of());

        try (HalfMessageProducer half = client.halfMessages()
                .producer("half", "g", message -> Decision.UNKNOWN)
                .build()) {
            half.commit(half.prepare(ProducerRecord.of("half", VALUE)));
        }

        assertIntact(first(client, "half"));
    }

    @Test
    @Order(1) // before the other tests add to the backup
    void shouldRestoreAndImportWhatAKafkaClientWrote() throws Exception {
        create("kafka", Map.of());
        Map<String, Object> settings =
                Map.of("bootstrap.servers", cluster.kafkaBootstrap(), "max.request.size", RecordLimits.BATCH_BYTES_MAX);
        try (var kafka = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            kafka.send(new org.apache.kafka.clients.producer.ProducerRecord<>("kafka", VALUE))
                    .get();
        }
        String backup = folder.resolve("backup").toString();
        succeeds(new AdminTool(cluster).run("backup", "--to", backup));

        succeeds(atDefaults("restore --topics kafka --rename kafka=restored --from", backup));
        assertThat(succeeds(atDefaults("import-kafka --topics kafka --from", cluster.kafkaBootstrap())))
                .contains("raise max_message_size on the brokers");

        try (GqClient copy = GqClient.connect(defaults.bootstrap())) {
            assertIntact(first(copy, "restored"));
            assertIntact(first(copy, "kafka"));
        }
    }

    @Test
    void shouldApplyKafkasDefaultLimitAndNameTheSettingForAHigherOne() throws Exception {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", defaults.kafkaBootstrap()));
                GqClient gq = GqClient.connect(defaults.bootstrap());
                Producer writer = gq.producer().build()) {
            admin.createTopics(limitedTo("1048588")).all().get();
            int fillsTheBatch = 1_048_588 - 72;

            writer.sendAndWait(ProducerRecord.of("limit-1048588", new byte[fillsTheBatch]));

            assertThatThrownBy(
                            () -> writer.sendAndWait(ProducerRecord.of("limit-1048588", new byte[fillsTheBatch + 1])))
                    .hasMessageContaining("1048589 bytes");
            assertThatThrownBy(() ->
                            admin.createTopics(limitedTo("10485760")).all().get())
                    .hasMessageContaining("set max_message_size to 10MB or more in every broker's configuration");
        }
    }

    @Test
    void shouldNotPutMoreIntoAResponseThanAClientCanReceive() {
        client.admin().createTopic(new NewTopic("wide", 10, 1, Map.of()));
        // Not by leader, which the broker that describes the topic may not know yet.
        Map<List<Integer>, List<Integer>> byBroker = client.admin().describeTopic("wide").topic().partitions().stream()
                .collect(groupingBy(p -> p.replicas(), mapping(p -> p.partition(), toList())));
        List<TopicPartition> together = Collections.max(byBroker.values(), comparing(List::size)).stream()
                .limit(5)
                .map(partition -> new TopicPartition("wide", partition))
                .toList();
        assertThat(together).hasSize(5);
        // Four of these leave room in the largest fetch, and the fifth would take the response beyond 64 MB.
        byte[] value = new byte[14 << 20];
        together.forEach(
                name -> producer.sendAndWait(ProducerRecord.of("wide", value).toPartition(name.partition())));

        try (Consumer consumer = client.consumer()
                .start(OffsetReset.EARLIEST)
                .fetchBytes(60 << 20)
                .build()) {
            consumer.assign(together);
            AtomicInteger received = new AtomicInteger();
            await().atMost(PATIENCE)
                    .until(() -> received.addAndGet(consumer.poll(POLL).size()) == 5);
        }
    }

    private static List<org.apache.kafka.clients.admin.NewTopic> limitedTo(String bytes) {
        return List.of(new org.apache.kafka.clients.admin.NewTopic("limit-" + bytes, 1, (short) 1)
                .configs(Map.of("max.message.bytes", bytes)));
    }

    private static void create(String topic, Map<String, String> settings) {
        client.admin().createTopic(new NewTopic(topic, 1, 1, settings));
    }

    private static QueueRecord take(QueueConsumer worker) {
        QueueRecord taken = await().atMost(PATIENCE)
                .until(() -> worker.poll(POLL, 1), records -> !records.isEmpty())
                .get(0);
        assertIntact(taken.record().valueBytes());
        return taken;
    }

    private static byte[] first(GqClient from, String topic) {
        try (Consumer consumer = from.consumer().build()) {
            consumer.assignTopics(List.of(topic));
            consumer.seekToStart(consumer.partitionsOf(topic));
            List<ConsumedRecord> records =
                    await().atMost(PATIENCE).until(() -> consumer.poll(POLL), polled -> !polled.isEmpty());
            return records.get(0).valueBytes();
        }
    }

    /** Keeps the values out of the failure message. */
    private static void assertIntact(byte[] value) {
        assertThat(Arrays.mismatch(value, VALUE)).isEqualTo(-1);
    }

    private static HttpResponse<String> send(HttpRequest.Builder request) throws IOException, InterruptedException {
        return HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .build()
                .send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    private static Tool.Run atDefaults(String words, String last) {
        List<String> arguments = new ArrayList<>(List.of(words.split(" ", -1)));
        arguments.addAll(List.of(last, "--bootstrap", defaults.bootstrap()));
        return Tool.GQ_ADMIN.run(arguments.toArray(String[]::new));
    }

    private static String succeeds(Tool.Run run) {
        assertThat(run.exit()).as(run.err() + run.out()).isZero();
        return run.err() + run.out();
    }
}
