package io.gq.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gq.cli.Tool;
import io.gq.client.Credentials;
import io.gq.client.GqClient;
import io.gq.client.consumer.CommittedOffset;
import io.gq.client.consumer.Consumer;
import io.gq.client.jobs.NewJob;
import io.gq.client.producer.Producer;
import io.gq.client.producer.ProducerRecord;
import io.gq.client.producer.TransactionalProducer;
import io.gq.client.queue.DeadLetterFilter;
import io.gq.client.queue.QueueConsumer;
import io.gq.client.queue.QueueRecord;
import io.gq.core.TopicPartition;
import io.gq.core.security.AclFilter;
import io.gq.core.security.QuotaEntity;
import io.gq.it.cluster.AdminTool;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.RawKafkaClient;
import io.gq.testing.TestProvider;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Backs up a cluster with every kind of state, and restores it into another. {@code tests/backup/check.sh} adds S3 and kills. */
@Tag("node")
@Timeout(120)
class RestoreTest {

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final TopicPartition LOGS_0 = new TopicPartition("logs", 0);
    private static final TopicPartition TRIMMED = new TopicPartition("trimmed", 0);

    @TempDir
    static Path folder;

    private static ClusterFixture source;
    private static ClusterFixture target;
    private static GqClient before;
    private static GqClient after;
    private static String logsAtFirstPoint;
    private static String token;
    private static String jwt;

    @BeforeAll
    static void backUpAndRestore() throws IOException {
        source = ClusterFixture.named("restore-source")
                .nodes(1)
                .kafka()
                .set("topics.retention", "30d")
                .start();
        target = ClusterFixture.named("restore-target").nodes(1).start();
        for (ClusterFixture cluster : List.of(source, target)) {
            Files.writeString(password(cluster), "password of " + cluster.name());
            ok(new AdminTool(cluster)
                    .run(
                            "create-user",
                            "admin",
                            "--superuser",
                            "--password-file",
                            password(cluster).toString()));
        }
        before = connect(source, Credentials.password("admin", "password of " + source.name()));
        after = connect(target, Credentials.password("admin", "password of " + target.name()));

        fillLogs();
        logsAtFirstPoint = records(source, "logs");
        ok(admin(source, "backup --to", backup()));
        fillQueues();
        fillTrimmed();
        commitSentinel("trimmed", -2);
        commitSentinel("logs", -1001);
        fillSecurity();
        ok(admin(source, "backup --to", backup()));

        Tool.Run anonymous = new AdminTool(target).run("restore", "--from", backup());
        assertThat(anonymous.err()).contains("superuser", "--no-security");
        assertThat(ok(admin(target, "restore --dry-run --from", backup()))).contains("to restore");
        assertThat(after.admin().listTopics()).isEmpty();
        assertThat(ok(admin(target, "restore --from", backup())))
                .contains("keep their passwords", "restore point 2", "default retention_ms=2592000000 is kept");
    }

    @AfterAll
    static void stop() {
        Stream.of(before, after).filter(client -> client != null).forEach(GqClient::close);
        Stream.of(source, target).filter(cluster -> cluster != null).forEach(ClusterFixture::close);
    }

    private static void fillLogs() {
        ok(admin(source, "create-topic logs --partitions 2 --config retention_ms=3d"));
        try (Producer producer = before.producer().build();
                TransactionalProducer transactions = before.producer().buildTransactional("tx")) {
            for (int i = 0; i < 200; i++) {
                var unused = producer.send(ProducerRecord.ofText("logs", "k" + i, "v" + i)
                        .header("n", "é" + i)
                        .toPartition(i % 2));
            }
            producer.flush();
            transactions.begin();
            var aborted =
                    transactions.send(ProducerRecord.ofText("logs", "aborted").toPartition(0));
            transactions.flush();
            transactions.abort();
            assertThat(aborted).isDone();
            transactions.begin();
            var unused =
                    transactions.send(ProducerRecord.ofText("logs", "committed").toPartition(0));
            transactions.commit();
        }
        before.groups().setCommitted("billing", Map.of(LOGS_0, new CommittedOffset(60, "note")));
    }

    private static void fillQueues() {
        ok(admin(source, "create-queue mail --partitions 1 --lease 1h"));
        ok(admin(source, "create-topic later --partitions 1"));
        try (Producer producer = before.producer().build();
                QueueConsumer worker = before.queueConsumer("mail").build()) {
            producer.sendAndWait(ProducerRecord.ofText("logs", "second point").toPartition(1));
            List.of("done", "dead", "open", "done too")
                    .forEach(value -> producer.sendAndWait(ProducerRecord.ofText("mail", value)));
            List<QueueRecord> mail = take(worker, 4);
            worker.acknowledge(mail.get(0)).join();
            worker.reject(mail.get(1), "bounced").join();
            worker.acknowledge(mail.get(3)).join();
            producer.sendAndWait(ProducerRecord.ofText("later", "tomorrow").deliverAfter(Duration.ofDays(1)));
        }
        before.schedules()
                .put("weekly", ProducerRecord.ofText("later", "report").every(Duration.ofDays(7)));
        await().atMost(PATIENCE).until(() -> before.queues().deadLetters("mail").count(DeadLetterFilter.ALL) == 1);

        before.jobs("work").create(1).enqueueAll(List.of(NewJob.ofText("finished", "result")));
        ok(gq(source, "jobs run --queue work --until-empty --exec cat"));
        before.jobs("work").enqueueAll(List.of(NewJob.ofText("pending", "input")));
    }

    private static void fillTrimmed() {
        ok(admin(source, "create-topic trimmed --partitions 1 --config retention_bytes=1MB"));
        try (Producer producer = before.producer().build()) {
            for (int i = 0; i < 4; i++) {
                producer.sendAndWait(ProducerRecord.of("trimmed", new byte[900_000]));
            }
            await().atMost(PATIENCE).until(() -> start(before, TRIMMED) > 0);
            ok(admin(source, "alter-topic trimmed --config retention_bytes=-1"));
            producer.sendAndWait(ProducerRecord.ofText("trimmed", "kept"));
        }
    }

    private static void commitSentinel(String topic, long sentinel) {
        var request = new OffsetCommitRequestData()
                .setGroupId("replay")
                .setTopics(List.of(new OffsetCommitRequestTopic()
                        .setName(topic)
                        .setPartitions(List.of(new OffsetCommitRequestPartition().setCommittedOffset(sentinel)))));
        try (RawKafkaClient kafka = new RawKafkaClient(source.kafkaBootstrap())) {
            await().atMost(PATIENCE)
                    .until(() -> kafka.call(request, 8, OffsetCommitResponseData.class)
                                    .topics()
                                    .get(0)
                                    .partitions()
                                    .get(0)
                                    .errorCode()
                            == 0);
        }
    }

    private static long start(GqClient client, TopicPartition partition) {
        try (Consumer consumer = client.consumer().build()) {
            return consumer.beginningOffsets(List.of(partition)).get(partition);
        }
    }

    private static void fillSecurity() throws IOException {
        Path password = Files.writeString(folder.resolve("ann"), "password of ann");
        ok(admin(source, "create-user ann --password-file", password.toString()));
        ok(admin(source, "grant ann --operation read --topic logs"));
        token = before.security().createToken("ann", "", Duration.ZERO).text();
        try (TestProvider provider = new TestProvider(InstantSource.system())) {
            before.security().issuers().put(provider.issuer("corp").withKeys(provider.publicKeys()));
            jwt = provider.token("bob");
        }
    }

    @Test
    void shouldRestoreAKafkaClientsResetToTheEarliestOffsetAsThatOffset() {
        assertThat(before.groups().committed("replay")).isEmpty();
        assertThat(after.groups().committed("replay"))
                .isEqualTo(Map.of(TRIMMED, new CommittedOffset(start(after, TRIMMED))));
    }

    @Test
    void shouldRestoreRecordsSettingsAndOffsetsAndThenAcceptWrites() {
        assertThat(records(target, "logs"))
                .isEqualTo(records(source, "logs"))
                .contains("committed", "second point")
                .doesNotContain("aborted");
        assertThat(after.admin().describeTopic("logs").topic().config())
                .isEqualTo(before.admin().describeTopic("logs").topic().config());
        assertThat(after.groups().committed("billing")).containsEntry(LOGS_0, new CommittedOffset(60, "note"));

        ProducerRecord next =
                ProducerRecord.ofText("logs", "next").toPartition(0).at(1);
        try (Producer original = before.producer().build();
                Producer restored = after.producer().build()) {
            assertThat(restored.sendAndWait(next).offset())
                    .isEqualTo(original.sendAndWait(next).offset());
        }
    }

    @Test
    void shouldKeepTheLogStart() {
        assertThat(start(after, TRIMMED)).isPositive().isEqualTo(start(before, TRIMMED));
        assertThat(records(target, "trimmed"))
                .isEqualTo(records(source, "trimmed"))
                .contains("kept");
    }

    @Test
    void shouldDeliverOnlyUnsettledRecordsAndKeepDeadLetters() {
        assertThat(after.queues().describe("mail")).isEqualTo(before.queues().describe("mail"));
        try (QueueConsumer worker = after.queueConsumer("mail").build()) {
            QueueRecord open = take(worker, 1).get(0);
            assertThat(open.valueText()).isEqualTo("open");
            worker.acknowledge(open).join();
            assertThat(after.queues().depth("mail").drained()).isTrue();

            assertThat(after.queues().deadLetters("mail").redrive(DeadLetterFilter.ALL))
                    .isOne();
            assertThat(take(worker, 1).get(0).valueText()).isEqualTo("dead");
        }
    }

    @Test
    void shouldRememberJobsAndTheirResults() {
        assertThat(ok(gq(target, "jobs status finished --queue work"))).contains("completed", "result");
        after.jobs("work").enqueueAll(List.of(NewJob.ofText("finished", "again")));

        assertThat(ok(gq(target, "jobs run --queue work --until-empty --exec cat")))
                .contains("pending  completed", "completed: 1,");
    }

    @Test
    void shouldKeepDelayedRecordsAndSchedulesWaiting() {
        assertThat(after.schedules().next("later", 10))
                .isEqualTo(before.schedules().next("later", 10));
        assertThat(after.schedules().next("later", 10).waiting()).isEqualTo(2);
        assertThat(records(target, "later")).isEmpty();

        after.schedules().deliverNow("later", 0, 0);
        after.schedules().delete("later", "weekly");

        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(records(target, "later")).containsOnlyOnce("tomorrow"));
        assertThat(after.schedules().next("later", 10).waiting()).isZero();
    }

    @Test
    void shouldRestoreLoginsAndAclsButKeepAnExistingUser() {
        Map<Credentials, String> logins = Map.of(
                Credentials.password("ann", "password of ann"),
                "user:ann",
                Credentials.token(token),
                "user:ann",
                Credentials.token(jwt),
                "user:corp:bob",
                Credentials.password("admin", "password of " + target.name()),
                "user:admin");
        logins.forEach((login, principal) -> {
            try (GqClient client = connect(target, login)) {
                assertThat(client.security().status().principal()).isEqualTo(principal);
            }
        });
        assertThat(after.security().acls(AclFilter.ANY))
                .isNotEmpty()
                .isEqualTo(before.security().acls(AclFilter.ANY));
    }

    @Test
    void shouldNeverOverwriteATopic() {
        assertThat(ok(admin(target, "restore --topics logs --from", backup()))).contains("restored earlier");

        Tool.Run intoTheOriginal = admin(source, "restore --topics logs --from", backup());
        assertThat(intoTheOriginal.exit()).isOne();
        assertThat(intoTheOriginal.err()).contains("TOPIC_EXISTS", "logs");
    }

    @Test
    void shouldRestoreAnEarlierPointOrAPrefixUnderAnotherName() {
        ok(admin(target, "restore --topics logs --rename logs=old --point 1 --from", backup()));
        assertThat(records(target, "old")).isEqualTo(logsAtFirstPoint);

        ok(admin(
                target, "restore --topics logs --rename logs=cut --end-offset 0=37 --end-offset 1=0 --from", backup()));
        assertThat(records(target, "cut").lines())
                .hasSize(37)
                .isSubsetOf(logsAtFirstPoint.lines().toList());
        assertThat(after.groups().committed("billing"))
                .containsEntry(new TopicPartition("cut", 0), new CommittedOffset(37, "note"));
    }

    @Test
    void shouldApplyRetentionToARenamedCopyOfARoutesSource() {
        String location = folder.resolve("routed").toString();
        ok(admin(source, "create-topic routed --partitions 1 --config retention_bytes=1MB"));
        ok(admin(source, "create-route copy --from routed --rule", "key = none -> logs"));
        ok(admin(source, "backup --to", location));
        ok(admin(source, "restore --topics routed --rename routed=routed-old --from", location));

        try (Producer producer = before.producer().build()) {
            for (int i = 0; i < 4; i++) {
                producer.sendAndWait(ProducerRecord.of("routed-old", new byte[900_000]));
            }
        }
        await().atMost(PATIENCE).until(() -> start(before, new TopicPartition("routed-old", 0)) > 0);
    }

    @Test
    void shouldNameACorruptObjectAndLeaveNoTopic() throws IOException {
        Path object;
        try (Stream<Path> files = Files.walk(Path.of(backup(), "data"))) {
            object = files.filter(file -> file.toString().endsWith(".records"))
                    .sorted()
                    .findFirst()
                    .orElseThrow();
        }
        byte[] intact = Files.readAllBytes(object);
        String name = Path.of(backup()).relativize(object).toString();
        String restore = "restore --topics logs --rename logs=broken --point 1 --from";
        try {
            Files.writeString(object, "x".repeat(intact.length), StandardCharsets.US_ASCII);
            assertThat(admin(target, restore, backup()).err()).contains(name + " does not match its checksum");
            Files.delete(object);
            assertThat(admin(target, restore, backup()).err()).contains(name + " is missing");
        } finally {
            Files.write(object, intact);
        }
        await().atMost(PATIENCE).until(() -> !ok(admin(target, "list-topics")).contains("broken"));
    }

    @Test
    void shouldKeepTheDefaultsOfTheOriginalCluster() {
        assertThat(after.admin().describeTopic("later").topic().config())
                .containsEntry("retention_ms", "2592000000")
                .isEqualTo(before.admin().describeTopic("later").topic().config());
    }

    @Test
    void shouldAdoptDeadLettersInEitherOrderOfRestoring() {
        String location = folder.resolve("letters").toString();
        before.jobs("bills").create(1).enqueueAll(List.of(NewJob.ofText("bill-1", "input")));
        try (QueueConsumer worker = before.queueConsumer("bills").build()) {
            worker.reject(take(worker, 1).get(0), "declined").join();
        }
        await().atMost(PATIENCE)
                .until(() -> before.queues().deadLetters("bills").count(DeadLetterFilter.ALL) == 1);
        ok(admin(source, "backup --to", location));

        assertThat(ok(admin(target, "restore --topics bills --from", location))).contains("adopts its earlier letters");
        await().atMost(PATIENCE).until(() -> after.queues().depth("bills").deadLetters() == 0);
        ok(admin(target, "restore --topics bills-dead --from", location));
        assertThat(after.queues().deadLetters("bills").count(DeadLetterFilter.ALL))
                .isOne();

        after.admin().deleteTopic("bills");
        ok(admin(target, "restore --topics bills --from", location));
        assertThat(after.queues().deadLetters("bills").count(DeadLetterFilter.ALL))
                .isOne();

        after.admin().deleteTopic("bills-dead");
        assertThat(ok(admin(target, "restore --topics bills-dead --from", location)))
                .contains("Queue bills adopts");
        assertThat(ok(gq(target, "jobs status bill-1 --queue bills"))).contains("dead");
        ok(gq(target, "jobs retry bill-1 --queue bills"));
        assertThat(ok(gq(target, "jobs run --queue bills --until-empty --exec cat")))
                .contains("bill-1  completed");
    }

    @Test
    void shouldKeepDeadLettersThroughTwoRenames() {
        String location = folder.resolve("renamed").toString();
        String restore = "restore --topics mail,mail-dead --rename mail=post --rename mail-dead=post-dead --from";
        assertThat(ok(admin(source, restore, backup()))).doesNotContain("cannot list");
        ok(admin(source, "backup --to", location));

        ok(admin(target, "restore --topics post --rename post=parcels --rename-queue post=couriers --from", location));
        ok(admin(target, "restore --topics post-dead --from", location));

        assertThat(before.queues().deadLetters("post").count(DeadLetterFilter.ALL))
                .isOne();
        assertThat(ok(gq(target, "dead list couriers"))).contains("bounced");
        after.queues().deadLetters("couriers").redrive(DeadLetterFilter.ALL);
        try (QueueConsumer worker = after.queueConsumer("couriers").build()) {
            assertThat(take(worker, 2)).map(QueueRecord::valueText).containsExactlyInAnyOrder("dead", "open");
        }
    }

    @Test
    void shouldFailADryRunForLimitsThatTheTopicsExceedTogether() {
        String restore = "restore --no-offsets --topics logs,later --rename logs=acme.logs --rename later=acme.later";
        ok(admin(target, "set-tenant acme --max-partitions 2"));
        assertThat(admin(target, restore + " --dry-run --from", backup()).err())
                .contains("Topic acme.logs cannot be restored", "at most 2 partitions", "--exclude");

        ok(admin(target, "set-tenant acme --max-partitions 0 --max-bytes 2KB"));
        assertThat(admin(target, restore + " --dry-run --from", backup()).err())
                .contains("Topic acme.logs cannot be restored", "TENANT_LIMIT_EXCEEDED", "bytes");
        assertThat(admin(target, restore + " --from", backup()).exit()).isOne();

        ok(admin(target, "set-tenant acme --max-bytes 0"));
        assertThat(admin(target, restore + " --config max_message_size=1500000 --from", backup())
                        .err())
                .contains("Topic acme.later cannot be restored", "rejected too: acme.logs", "--config");
        assertThat(after.admin().listTopics()).noneMatch(topic -> topic.name().startsWith("acme."));
    }

    @Test
    void shouldNotReportAsDoneWhatWasRestoredWithOtherOptions() {
        String restore = "restore --topics logs --rename logs=again --config ";
        assertThat(ok(admin(target, restore + "retention_ms=1d --no-offsets --from", backup())))
                .contains("retention_ms is 86400000 instead of the backup's 259200000 in again");

        Tool.Run other = admin(target, restore + "retention_ms=2d --from", backup());
        assertThat(other.exit()).isOne();
        assertThat(other.err()).contains("retention_ms=86400000 instead of 172800000");

        assertThat(ok(admin(target, restore + "retention_ms=24h --from", backup())))
                .contains("restored earlier", "1 group");
        assertThat(after.groups().committed("billing")).containsKey(new TopicPartition("again", 0));
        assertThat(ok(admin(target, restore + "retention_ms=1d --from", backup())))
                .contains("0 groups");
    }

    @Test
    void shouldNameTheTopicsThatAFailedRestoreLeavesLoading() {
        String restore =
                "restore --topics trimmed,logs --rename trimmed=slow --rename logs=slower --parallel 1 --no-offsets --from";
        QuotaEntity admin = QuotaEntity.ofUser("admin");
        after.security().alterQuota(admin, Map.of("producer_byte_rate", 1024.0), Set.of());
        try {
            Tool.Run failed = admin(target, restore, backup(), "--timeout", "5s", "-o", "json");
            assertThat(failed.exit()).isNotZero();
            assertThat(failed.err()).contains("could not be restored", "still loading: slow, slower");
        } finally {
            after.security().alterQuota(admin, Map.of(), Set.of("producer_byte_rate"));
        }
        assertThat(ok(admin(target, restore, backup()))).contains("resumed");
    }

    @Test
    void shouldSlowDownUnderARequestQuota() {
        QuotaEntity admin = QuotaEntity.ofUser("admin");
        before.security().alterQuota(admin, Map.of("request_rate", 10.0), Set.of());
        try {
            assertThat(ok(admin(
                            source,
                            "backup --parallel 64 --to",
                            folder.resolve("throttled").toString())))
                    .doesNotContain("Capturing a new restore point");
        } finally {
            before.security().alterQuota(admin, Map.of(), Set.of("request_rate"));
        }
    }

    private static List<QueueRecord> take(QueueConsumer worker, int count) {
        List<QueueRecord> taken = new ArrayList<>();
        await().atMost(PATIENCE).until(() -> {
            taken.addAll(worker.poll(Duration.ofMillis(200), 10));
            return taken.size() >= count;
        });
        assertThat(taken).hasSize(count);
        return taken;
    }

    /** Every field of every record except the topic, sorted. */
    private static String records(ClusterFixture cluster, String topic) {
        Tool.Run run = gq(cluster, "consume " + topic + " --from-beginning --exit-at-end -o json");
        ok(run);
        return String.join(
                "\n",
                run.out()
                        .replace("\"topic\":\"" + topic + "\",", "")
                        .lines()
                        .sorted()
                        .toList());
    }

    private static String backup() {
        return folder.resolve("backup").toString();
    }

    private static Path password(ClusterFixture cluster) {
        return folder.resolve(cluster.name() + ".password");
    }

    private static GqClient connect(ClusterFixture cluster, Credentials login) {
        return GqClient.builder()
                .bootstrap(cluster.bootstrap())
                .credentials(login)
                .build();
    }

    private static Tool.Run admin(ClusterFixture cluster, String words, String... more) {
        List<String> arguments = new ArrayList<>(List.of(words.split(" ")));
        arguments.addAll(List.of(more));
        arguments.addAll(List.of(
                "--login-user",
                "admin",
                "--login-password-file",
                password(cluster).toString()));
        return new AdminTool(cluster).run(arguments.toArray(String[]::new));
    }

    private static Tool.Run gq(ClusterFixture cluster, String words) {
        return new AdminTool(cluster).gq(words.split(" "));
    }

    private static String ok(Tool.Run run) {
        assertThat(run.exit()).as(run.err()).isZero();
        return run.out() + run.err();
    }
}
