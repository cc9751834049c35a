package io.gq.it.mirror;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gq.cli.Tool;
import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.admin.NewTopic;
import io.gq.client.admin.TopicDescription;
import io.gq.client.consumer.ConsumedRecord;
import io.gq.client.consumer.Consumer;
import io.gq.client.load.Loads;
import io.gq.client.load.PartitionLoader;
import io.gq.client.load.PlannedLoad;
import io.gq.client.producer.Producer;
import io.gq.client.producer.ProducerRecord;
import io.gq.core.TopicPartition;
import io.gq.core.record.Compression;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatchBuilder;
import io.gq.it.cluster.ClusterFixture;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Uuid;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Mirrors from one broker to another. {@code tests/kafka/check-migration.sh} adds real Kafka and kills. */
@Tag("node")
class MirrorTest {

    private static Path password;
    private static ClusterFixture eastBroker;
    private static ClusterFixture westBroker;
    private static GqClient east;
    private static GqClient west;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        password = Files.writeString(folder.resolve("password"), "the password of admin");
        eastBroker = broker("east", "topics.segment_bytes", "32MB");
        westBroker = broker("west", "security.admin_password_file", password.toString());
        east = GqClient.connect(eastBroker.bootstrap());
        west = GqClient.connect(westBroker.bootstrap());
    }

    private static ClusterFixture broker(String name, String key, String value) {
        return ClusterFixture.named("mirror-" + name)
                .nodes(1)
                .kafka()
                .set("storage.cleanup_interval", "200ms")
                .set("storage.replicas_max", "2000")
                .set("topics.segment_bytes", "256MB")
                .set("groups.shards", "1")
                .set(key, value)
                .start();
    }

    @AfterAll
    static void stop() throws Exception {
        for (AutoCloseable part : new AutoCloseable[] {east, west, eastBroker, westBroker}) {
            if (part != null) {
                part.close();
            }
        }
    }

    @Test
    void shouldPromoteWithTheSourcesLatestSettingsAndTheMirrorsOverrides() {
        create("set.old", Map.of("retention_ms", "1h"));
        write(east, "set.old", "k", "v");
        mirror("set.old", 1, "--config retention_bytes=1GB");
        east.admin().alterTopic("set.old", Map.of("retention_ms", "-1", "retention_bytes", "5MB"), List.of());
        west.admin().alterTopic("set.old", Map.of("timestamp_type", "append"), List.of());
        create("set.new", Map.of());
        String[] notes = {
            "set.old: retention_ms changes from 3600000 to -1.",
            "set.old: timestamp_type is append here and create in the source.",
            "set.new: retention_bytes is 1073741824 here and -1 in the source, because of --config.",
            "queues, jobs, delayed records"
        };

        assertThat(succeeds("promote --topics set.* --dry-run")).contains(notes);
        assertThat(topic(west, "set.old").config()).containsEntry("retention_ms", "3600000");
        assertThat(succeeds("promote --topics set.*")).contains(notes);

        assertThat(topic(west, "set.old").config())
                .containsEntry("retention_ms", "-1")
                .containsEntry("retention_bytes", "1073741824")
                .containsEntry("timestamp_type", "append")
                .containsEntry("segment_bytes", "33554432");
        assertThat(topic(west, "set.new").config()).containsEntry("retention_bytes", "1073741824");

        assertThat(succeeds("promote --topics set.* --config retention_bytes=1024MB"))
                .contains("already open");
        assertThat(fails("promote --topics set.* --config retention_bytes=2GB")).contains("with another --config");
        assertThat(fails("import-kafka --topics set.* --replicas 2 --dry-run")).contains("with another --config");
    }

    @Test
    void shouldWarnUntilTheTopicOfASchemaRegistryIsCopied() {
        String warning = "The source has the topic _schemas, which is not selected.";
        create("avro", Map.of());
        assertThat(succeeds("import-kafka --topics avro --dry-run")).doesNotContain("_schemas");
        create("_schemas", Map.of("cleanup_policy", "compact"));
        try {
            assertThat(succeeds("import-kafka --topics avro --dry-run")).containsOnlyOnce(warning);
            assertThat(succeeds("import-kafka --topics avro,_schemas --exclude _.* --dry-run"))
                    .contains(warning);
            assertThat(succeeds("import-kafka --topics avro,_schemas --dry-run"))
                    .doesNotContain(warning);
            Tool.Run json = Tool.GQ_ADMIN.run(copying("import-kafka --topics avro --dry-run -o json"));
            assertThat(json.err()).containsPattern("\\{\"notice\": ?\"" + warning);
            assertThat(json.out()).doesNotContain(warning);
            try (RunningMirror mirror = follow("avro", "")) {
                mirror.awaitOutput("(?s)" + warning + ".*1 mirroring");
            }
            assertThat(succeeds("promote --topics avro")).containsOnlyOnce(warning);

            // A new registry has created a topic of its own, whose ids mean other schemas.
            west.admin().createTopic(NewTopic.of("_schemas", 1, 1));
            assertThat(succeeds("import-kafka --topics avro")).containsOnlyOnce(warning);
            west.admin().deleteTopic("_schemas");

            succeeds("import-kafka --topics _schemas");
            assertThat(succeeds("import-kafka --topics avro")).doesNotContain(warning);
        } finally {
            east.admin().deleteTopic("_schemas");
        }
    }

    @Test
    void shouldReportTheSameBoundaryAfterProducersHaveWrittenBeyondIt() {
        create("lost", Map.of());
        write(east, "lost", "k", "mirrored");
        mirror("lost", 1, "");
        write(east, "lost", "k", "never mirrored");
        east.groups().setOffsets("lost-readers", Map.of(new TopicPartition("lost", 0), 1L));
        String[] failover = words("promote --source-lost --topics lost -o json --bootstrap " + westBroker.bootstrap());

        String first = Tool.GQ_ADMIN.run(failover).out();
        write(west, "lost", "k", "written in the west");
        String second = Tool.GQ_ADMIN.run(failover).out();

        assertThat(first).containsPattern("\"missing_from_offset\": ?1,\\s*\"last_timestamp_ms\": ?\\d+");
        assertThat(second).startsWith(first.substring(0, first.indexOf("already_open")));
        assertThat(succeeds("promote --topics lost"))
                .contains("offsets 1 to 1 of lost-0 are only in the source", "Group lost-readers has offsets");
    }

    @Test
    void shouldResumeOnceATenantsLimitsAreRaised() {
        create("acme.a", Map.of());
        create("acme.b", Map.of());
        write(east, "acme.a", "k", "x".repeat(50_000));
        setTenant("acme --max-topics 1");
        assertThat(fails("import-kafka --topics acme.* --dry-run"))
                .containsPattern("acme.a +create")
                .contains("acme.b: Tenant 'acme' has 1 of at most 1 topics");
        setTenant("acme --max-topics 1 --max-bytes 10KB");
        assertThat(fails("import-kafka --topics acme.a --dry-run"))
                .containsPattern("acme.a: Tenant 'acme' stores 0 of at most 10240 bytes, .* add 50\\d{3}\\.");

        try (RunningMirror mirror = follow("acme.*", "")) {
            mirror.awaitOutput("2 mirroring.*\\n  retrying: Tenant 'acme' has 1 of at most 1 topics");
            // The brokers report sizes periodically, so the limit applies only to a later record.
            patiently().until(() -> {
                write(east, "acme.a", "k", "more");
                return mirror.output().contains("retrying: Tenant 'acme' stores");
            });

            setTenant("acme --max-topics 2 --max-bytes 1GB");
            write(east, "acme.b", "k", "v");

            awaitEnd("acme.a", end(east, "acme.a"));
            awaitEnd("acme.b", 1);
            assertThat(mirror.output()).doesNotContain("stopped acme");
        }
    }

    @Test
    void shouldRememberThatATopicWasCompactedAfterItsCopyHasTheNewPolicy() {
        create("prices", Map.of("cleanup_policy", "compact"));
        List.of("1", "2", "3").forEach(price -> write(east, "prices", "apple", price));
        mirror("prices", 3, "");
        east.admin().alterTopic("prices", Map.of("max_compaction_lag_ms", "1"), List.of());
        patiently().until(() -> keys(east, "prices").size() == 1);
        east.admin().alterTopic("prices", Map.of("cleanup_policy", "delete"), List.of());
        try (RunningMirror mirror = follow("prices", "")) {
            mirror.awaitOutput("cleanup_policy changes from compact to delete");
        }

        succeeds("promote --topics prices");

        assertThat(topic(west, "prices").loading()).isFalse();
    }

    @Test
    void shouldNotBringBackAKeyThatTheSourceDeletedUnderAnEarlierPolicy() throws Exception {
        TopicDescription source = east.loads().create(NewTopic.of("users", 1, 1), "a log after compaction");
        load(east, source, Map.of(5000L, "kept"));
        east.loads().open(source, List.of());
        TopicDescription copy = copyWithoutAnnotations(source, Map.of("cleanup_policy", "compact"));
        load(west, copy, Map.of(0L, "deleted", 5000L, "kept"));

        assertThat(succeeds("promote --topics users"))
                .contains("removed a tombstone", "cleanup_policy is compact here and delete in the source.");

        assertThat(keys(west, "users")).containsExactly("kept");
    }

    @Test
    void shouldFailADryRunForWhatFailsTheRealRun() throws Exception {
        for (String name : List.of("dry.differs", "dry.expired", "dry.shorter")) {
            TopicDescription source = east.loads().create(NewTopic.of(name, 1, 1), "a prepared log");
            load(east, source, Map.of(5L, "original"));
            try (PartitionLoader loader = east.loads().partition(source, 0)) {
                loader.advanceStart(5);
            }
            east.loads().open(source, List.of());
            long offset = Map.of("dry.differs", 5L, "dry.expired", 1L, "dry.shorter", 9L)
                    .get(name);
            load(west, copyWithoutAnnotations(source, Map.of()), Map.of(offset, "other"));
        }
        create("dry.fine", Map.of());
        east.groups().setOffsets("dry-readers", Map.of(new TopicPartition("dry.fine", 0), 0L));

        assertThat(fails("promote --topics dry.* --dry-run"))
                .containsPattern("dry.fine +create")
                .contains("dry.differs-0 differs", "deleted offsets 2 to 4", "has truncated dry.shorter-0");
        assertThat(fails("promote --topics dry.expired --skip-expired --config durability=replicated --dry-run"))
                .contains("cannot be changed");

        try (Consumer member = east.consumer().build()) {
            member.subscribe("dry-readers", List.of("dry.fine"));
            patiently().pollInSameThread().until(() -> {
                member.poll(Duration.ofMillis(10));
                return !member.assignment().isEmpty();
            });
            assertThat(fails("import-kafka --topics dry.fine --dry-run")).contains("still has members in the source");
            succeeds("import-kafka --topics dry.fine --dry-run --allow-active");
            succeeds("import-kafka --topics dry.fine --dry-run --follow");
        }
    }

    @Test
    void shouldApplyLimitsToTheSumOfTopicsThatNeedSeveralRequests() {
        setTenant("many --max-topics 2 --max-bytes 1KB");
        List<PlannedLoad> planned = new ArrayList<>(List.of(planned("many.first", 1000)));
        IntStream.range(1, Loads.VALIDATED_TOPICS_MAX).forEach(i -> planned.add(planned("filler-" + i, 0)));
        planned.addAll(List.of(planned("many.large", 1000), planned("many.second", 0), planned("many.third", 0)));

        assertThat(west.loads().validate(planned))
                .filteredOn(result -> result.error() != null)
                .map(result -> result.error().getMessage())
                .satisfiesExactly(
                        bytes -> assertThat(bytes).contains("would add 2000"),
                        topics -> assertThat(topics).contains("2 of at most 2 topics"));
    }

    private static PlannedLoad planned(String name, long bytes) {
        return new PlannedLoad(
                NewTopic.of(name, 1, 1),
                false,
                List.of(),
                false,
                new PlannedLoad.Restored(List.of(bytes), Set.of(), false));
    }

    @Test
    void shouldWaitForASourceThatIsDownWhenTheMirrorStarts() throws IOException {
        try (FakeKafka source = new FakeKafka()) {
            source.refuseConnections();
            try (RunningMirror mirror =
                    new RunningMirror(words("import-kafka --follow --topics t --timeout 200ms --from "
                            + source.address() + " --bootstrap " + westBroker.bootstrap()))) {
                mirror.awaitOutput("(?s)Retrying: Could not connect.*Retrying: Could not connect");
            }
        }
    }

    private static void create(String name, Map<String, String> config) {
        east.admin().createTopic(new NewTopic(name, 1, 1, config));
    }

    /** Creates a copy as a mirror does below feature level 4. */
    private static TopicDescription copyWithoutAnnotations(TopicDescription source, Map<String, String> config)
            throws Exception {
        try (Admin kafka = Admin.create(Map.of("bootstrap.servers", eastBroker.kafkaBootstrap()))) {
            UUID id = source.id();
            String origin = "kafka:" + kafka.describeCluster().clusterId().get() + "/"
                    + new Uuid(id.getMostSignificantBits(), id.getLeastSignificantBits());
            return west.loads().create(new NewTopic(source.name(), 1, 1, config), origin);
        }
    }

    private static void load(GqClient client, TopicDescription topic, Map<Long, String> keys) {
        try (PartitionLoader loader = client.loads().partition(topic, 0)) {
            keys.keySet().stream().sorted().forEach(offset -> {
                RecordBatchBuilder builder = new RecordBatchBuilder(Compression.NONE, 1024);
                builder.append(1, UTF_8.encode(keys.get(offset)), UTF_8.encode("value"), List.of());
                ByteBuffer batch = builder.build();
                RecordBatch.at(batch, 0).assign(offset, 1);
                loader.append(batch);
            });
            loader.flush();
        }
    }

    private static void write(GqClient client, String topic, String key, String value) {
        try (Producer producer = client.producer().build()) {
            producer.sendAndWait(ProducerRecord.ofText(topic, key, value));
        }
    }

    private static List<String> keys(GqClient client, String topic) {
        TopicPartition partition = new TopicPartition(topic, 0);
        long end = end(client, topic);
        List<String> keys = new ArrayList<>();
        try (Consumer consumer = client.consumer().build()) {
            consumer.assign(List.of(partition));
            consumer.seek(partition, 0);
            while (consumer.position(partition) < end) {
                consumer.poll(Duration.ofMillis(50)).stream()
                        .map(ConsumedRecord::keyText)
                        .forEach(keys::add);
            }
        }
        return keys;
    }

    private static long end(GqClient client, String topic) {
        TopicPartition partition = new TopicPartition(topic, 0);
        try (Consumer consumer = client.consumer().build()) {
            return consumer.endOffsets(List.of(partition)).get(partition);
        }
    }

    private static void awaitEnd(String topic, long end) {
        patiently().ignoreExceptionsInstanceOf(GqException.class).until(() -> end(west, topic) == end);
    }

    private static TopicDescription topic(GqClient client, String name) {
        return client.admin().describeTopic(name).topic();
    }

    /** Runs a mirror until the copy has this end. */
    private static void mirror(String topic, long end, String options) {
        try (RunningMirror mirror = follow(topic, options)) {
            mirror.awaitOutput("1 mirroring");
            awaitEnd(topic, end);
        }
    }

    private static RunningMirror follow(String topics, String options) {
        return new RunningMirror(copying("import-kafka --follow --interval 100ms --topics " + topics + " " + options));
    }

    private static String succeeds(String command) {
        return output(Tool.GQ_ADMIN.run(copying(command)), 0);
    }

    private static String fails(String command) {
        return output(Tool.GQ_ADMIN.run(copying(command)), 1);
    }

    private static void setTenant(String options) {
        Stream<String> login = Stream.of("--login-user", "admin", "--login-password-file", password.toString());
        String[] command = words("set-tenant " + options + " --bootstrap " + westBroker.bootstrap());
        output(Tool.GQ_ADMIN.run(Stream.concat(Stream.of(command), login).toArray(String[]::new)), 0);
    }

    private static String output(Tool.Run run, int exit) {
        assertThat(run.exit()).as(run.err() + run.out()).isEqualTo(exit);
        return run.err() + run.out();
    }

    private static String[] copying(String command) {
        return words(command + " --from " + eastBroker.kafkaBootstrap() + " --bootstrap " + westBroker.bootstrap());
    }

    private static String[] words(String command) {
        return command.split(" +", -1);
    }

    private static ConditionFactory patiently() {
        return await().atMost(Duration.ofSeconds(60));
    }
}
