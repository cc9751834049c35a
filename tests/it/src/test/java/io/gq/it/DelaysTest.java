package io.gq.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.consumer.ConsumedRecord;
import io.gq.client.consumer.Consumer;
import io.gq.client.jobs.JobQueue;
import io.gq.client.jobs.JobState;
import io.gq.client.jobs.JobStatus;
import io.gq.client.jobs.NewJob;
import io.gq.client.producer.Producer;
import io.gq.client.producer.ProducerRecord;
import io.gq.client.producer.RecordMetadata;
import io.gq.client.schedule.Scheduled;
import io.gq.client.schedule.Schedules;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.it.cluster.AdminTool;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.FixtureBroker;
import io.gq.it.cluster.Profile;
import io.gq.it.cluster.SharedCluster;
import io.gq.it.cluster.Topics;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Records that readers get later, on a cluster whose brokers die. */
@Tag("cluster")
@SharedCluster(Profile.PROCESSES)
class DelaysTest {

    private static final Duration LONG = Duration.ofSeconds(60);
    private static final int RECORDS = 3_000;
    private static final int BURST = 10_000;
    private static final Duration IN_TIME = Duration.ofSeconds(5);


    /** Much more than one entry of a partition's log takes. */
    @Test
    void shouldDeliverABurstThatIsDueAtOnceInTimeAndOnceWithoutWhatWasCancelled(ClusterFixture cluster) {
        new Topics(cluster).create("burst", 1, 3);
        String padding = "-".repeat(200);
        Set<String> seen = new HashSet<>();
        try (GqClient client = GqClient.connect(cluster.bootstrap());
                Producer producer = client.producer().build();
                Consumer consumer = client.consumer().build()) {
            consumer.assignTopics(List.of("burst"));
            Instant due = Instant.now().plusSeconds(3);
            RecordMetadata unwanted = producer.sendAndWait(
                    ProducerRecord.ofText("burst", "unwanted").deliverAt(due));
            client.schedules().cancel("burst", 0, unwanted.offset());
            for (int i = 0; i < BURST; i++) {
                var unused = producer.send(
                        ProducerRecord.ofText("burst", i + padding).deliverAt(due));
            }
            producer.flush();

            await().atMost(LONG).until(() -> {
                for (ConsumedRecord record : consumer.poll(Duration.ofMillis(200))) {
                    assertThat(Instant.now()).isAfterOrEqualTo(due);
                    assertThat(seen.add(record.valueText()))
                            .as("%s for the first time", record)
                            .isTrue();
                }
                return seen.size() >= BURST;
            });
            assertThat(Duration.between(due, Instant.now())).isLessThan(IN_TIME);
            assertThat(consumer.poll(Duration.ofMillis(300))).isEmpty();
            assertThat(seen).hasSize(BURST).doesNotContain("unwanted");
        }
    }

    @Test
    @Tag("smoke")
    void shouldShowAndTakeBackWhatWaits(ClusterFixture cluster) throws Exception {
        new Topics(cluster).create("reminders", 1, 3);
        AdminTool tool = new AdminTool(cluster);
        Path file = Files.writeString(cluster.dir().resolve("reminders.txt"), "call Ada\ncall Bob\n");
        assertThat(tool.gq("produce", "reminders", "--delay", "1h", "--file", file.toString())
                        .exit())
                .isZero();
        assertThat(tool.gq("schedule", "list", "reminders").out())
                .containsPattern("0-0 .* call Ada")
                .containsPattern("0-1 .* call Bob")
                .contains("2 records wait");
        assertThat(tool.gq("schedule", "list", "reminders", "--key", "ada").err())
                .contains("--key does not apply to gq schedule list");
        assertThat(tool.gq("schedule", "delete", "reminders", "0-0", "--max", "1")
                        .err())
                .contains("--max does not apply to gq schedule delete");
        assertThat(tool.gq("schedule", "delete", "reminders", "0-0").err()).contains("deleted: 1");
        assertThat(tool.gq("schedule", "delete", "reminders", "0-0").err()).contains("GQ-1800");

        assertThat(tool.gq("schedule", "create", "reminders", "tick", "--every", "1s", "--key", "clock")
                        .err())
                .contains("created: reminders 0-2");
        assertThat(tool.gq("consume", "reminders", "--from-beginning", "--max", "2")
                        .out())
                .isEqualTo("tick\ntick\n");
        assertThat(tool.gq(
                                "schedule",
                                "create",
                                "reminders",
                                "report",
                                "--cron",
                                "0 3 * * 1-5",
                                "--zone",
                                "Europe/Berlin")
                        .exit())
                .isZero();
        assertThat(tool.gq("schedule", "list", "reminders").out())
                .contains("every 1s")
                .contains("0 3 * * 1-5 Europe/Berlin");
    }

    @Test
    void shouldSayWhatIsWrongWithADelay(ClusterFixture cluster) throws Exception {
        new Topics(cluster).create("wrong", 1, 3);
        try (GqClient client = GqClient.connect(cluster.bootstrap());
                Producer producer = client.producer().build()) {
            assertThatThrownBy(() -> producer.sendAndWait(
                            ProducerRecord.ofText("wrong", "x").header("gq-priority", "high")))
                    .isInstanceOfSatisfying(
                            GqException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_REQUEST))
                    .hasMessageContaining("header gq-priority: 'high'");
            assertThatThrownBy(() -> producer.sendAndWait(
                            ProducerRecord.ofText("wrong", "x").cron("61 * * * *", ZoneOffset.UTC)))
                    .hasMessageContaining("cron: '61 * * * *'")
                    .hasMessageContaining("expected: minute, hour, day");
            assertThatThrownBy(() -> client.schedules().cancel("wrong", 0, 17))
                    .isInstanceOfSatisfying(
                            GqException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNKNOWN_SCHEDULE));
        }
    }

    @Test
    void shouldKeepANameUniqueAndFireOncePerDueTimeThroughChangesAndALeaderKill(ClusterFixture cluster)
            throws Exception {
        Topics topics = new Topics(cluster);
        topics.create("named", 1, 3);
        AdminTool tool = new AdminTool(cluster);
        assertThat(tool.gq(
                                "schedule",
                                "create",
                                "named",
                                "old",
                                "--name",
                                "tick",
                                "--key",
                                "old",
                                "--cron",
                                "0 0 29 2 *")
                        .err())
                .contains("created: named 0-0");
        try (GqClient client = GqClient.connect(cluster.bootstrap())) {
            var unused = client.admin().addPartitions("named", 3);
        }
        try (GqClient client = GqClient.connect(cluster.bootstrap());
                Producer producer = client.producer().build();
                Consumer consumer = client.consumer().build()) {
            TopicPartition ofKey = producer.sendAndWait(
                            ProducerRecord.ofText("named", "a", "later").deliverAfter(Duration.ofHours(1)))
                    .topicPartition();
            assertThat(ofKey.partition()).isPositive();
            consumer.assignTopics(List.of("named"));
            assertThat(client.schedules()
                            .put(
                                    "tick",
                                    ProducerRecord.ofText("named", "a", "new").every(Duration.ofSeconds(1)))
                            .replaced())
                    .isTrue();
            List<ConsumedRecord> fired = new ArrayList<>();
            Callable<Integer> poll = () -> {
                consumer.poll(Duration.ofMillis(200)).forEach(fired::add);
                return fired.size();
            };
            int before = await().atMost(LONG).until(poll, count -> count > 0);
            FixtureBroker leader = topics.leader("named", 0);
            leader.kill();
            await().atMost(LONG).until(poll, count -> count > before + 1);
            leader.start();

            assertThat(fired)
                    .allMatch(record -> record.topicPartition().equals(ofKey) && "new".equals(record.valueText()));
            assertThat(fired)
                    .extracting(record -> record.record().timestampMs())
                    .doesNotHaveDuplicates();
            assertThat(tool.gq("schedule", "delete", "named", "--name", "tick").err())
                    .contains("deleted: 1");
            assertThat(client.schedules().next("named", 10).next())
                    .extracting(Scheduled::valueText)
                    .containsExactly("later");
        }
    }

    @Test
    void shouldPageDeleteByKeyAndDeliverBeyondTheFirstThousand(ClusterFixture cluster) throws Exception {
        new Topics(cluster).create("paged", 3, 3);
        AdminTool tool = new AdminTool(cluster);
        Instant due = Instant.now().plus(Duration.ofHours(1));
        try (GqClient client = GqClient.connect(cluster.bootstrap());
                Producer producer = client.producer().build()) {
            for (int i = 0; i < RECORDS; i++) {
                var unused = producer.send(ProducerRecord.ofText("paged", i % 1_000 == 0 ? "wanted" : "other", "v" + i)
                        .toPartition(i % 3)
                        .deliverAt(due.plusSeconds(i % 7)));
            }
            producer.flush();
            List<Scheduled> listed = new ArrayList<>();
            String cursor = "";
            do {
                Schedules.Page page = client.schedules().list("paged", cursor, 700);
                listed.addAll(page.records());
                cursor = page.cursor();
            } while (!cursor.isEmpty());

            assertThat(listed)
                    .hasSize(RECORDS)
                    .doesNotHaveDuplicates()
                    .extracting(Scheduled::due)
                    .isSorted();
            assertThat(tool.gq("schedule", "delete", "paged", "--key", "wanted").err())
                    .contains("deleted: 3");
            Scheduled last = listed.get(RECORDS - 1);
            assertThat(tool.gq("schedule", "deliver", "paged", last.partition() + "-" + last.offset())
                            .exit())
                    .isZero();
            assertThat(tool.gq("consume", "paged", "--from-beginning", "--max", "1")
                            .out())
                    .isEqualTo(last.valueText() + "\n");
        }
    }

    @Test
    void shouldEnqueueEachFiringOfARecurringJobUnderItsOwnId(ClusterFixture cluster) {
        try (GqClient client = GqClient.connect(cluster.bootstrap());
                JobQueue jobs = client.jobs("recurring").create(2)) {
            Instant first = jobs.schedule("sweep", NewJob.ofText("sweep", "{}").type("cleanup"), Duration.ofSeconds(1))
                    .due();

            await().atMost(LONG).until(() -> jobs.list(JobState.PENDING, 10).size() >= 2);
            assertThat(jobs.status("sweep@" + first)).map(JobStatus::state).hasValue(JobState.PENDING);
            assertThat(client.schedules().next("recurring", 10).next())
                    .extracting(Scheduled::name, Scheduled::jobId, Scheduled::jobType)
                    .containsExactly(tuple("sweep", "sweep", "cleanup"));
            client.schedules().delete("recurring", "sweep");
        }
    }
}
