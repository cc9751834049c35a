package io.gq.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import io.gq.client.GqClient;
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
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.Topics;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Delayed records and recurring jobs that become due as the brokers' clocks advance. */
@Tag("cluster")
class DueTimesTest {

    private static final Duration LONG = Duration.ofSeconds(60);
    private static final Duration DELAY = Duration.ofSeconds(30);
    private static final Duration INTERVAL = Duration.ofSeconds(10);
    private static final int BURST = 10_000;
    private static final Duration IN_TIME = Duration.ofSeconds(5);

    private final ClusterFixture cluster = ClusterFixture.named("due-times").start();

    @AfterEach
    void stop() {
        cluster.close();
    }

    /** Much more than one entry of a partition's log takes. */
    @Test
    void shouldDeliverABurstThatIsDueAtOnceInTimeAndOnceWithoutWhatWasCancelled() {
        new Topics(cluster).create("burst", 1, 3);
        String padding = "-".repeat(200);
        Set<String> seen = new HashSet<>();
        try (GqClient client = GqClient.connect(cluster.bootstrap());
                Producer producer = client.producer().build();
                Consumer consumer = client.consumer().build()) {
            consumer.assignTopics(List.of("burst"));
            Instant due = Instant.now().plus(DELAY);
            RecordMetadata unwanted = producer.sendAndWait(
                    ProducerRecord.ofText("burst", "unwanted").deliverAt(due));
            client.schedules().cancel("burst", 0, unwanted.offset());
            for (int i = 0; i < BURST; i++) {
                var unused = producer.send(
                        ProducerRecord.ofText("burst", i + padding).deliverAt(due));
            }
            producer.flush();
            assertThat(consumer.poll(Duration.ofMillis(300))).isEmpty();

            // The last second passes in real time, so that an early delivery shows.
            Duration ahead = Duration.between(Instant.now(), due.minusSeconds(1));
            cluster.advance(ahead);
            Instant start = Collections.max(List.of(due, Instant.now().plus(ahead)));

            await().atMost(LONG).pollInterval(Duration.ofMillis(1)).until(() -> {
                for (ConsumedRecord record : consumer.poll(Duration.ofMillis(200))) {
                    assertThat(Instant.now().plus(ahead)).isAfterOrEqualTo(due);
                    assertThat(seen.add(record.valueText()))
                            .as("%s for the first time", record)
                            .isTrue();
                }
                return seen.size() >= BURST;
            });
            assertThat(Duration.between(start, Instant.now().plus(ahead))).isLessThan(IN_TIME);
            assertThat(consumer.poll(Duration.ofMillis(300))).isEmpty();
            assertThat(seen).hasSize(BURST).doesNotContain("unwanted");
        }
    }

    @Test
    void shouldEnqueueEachFiringOfARecurringJobUnderItsOwnId() {
        try (GqClient client = GqClient.connect(cluster.bootstrap());
                JobQueue jobs = client.jobs("recurring").create(2)) {
            Instant first = jobs.schedule("sweep", NewJob.ofText("sweep", "{}").type("cleanup"), INTERVAL)
                    .due();

            for (int firings : List.of(1, 2)) {
                cluster.advance(INTERVAL);
                await().atMost(LONG).until(() -> jobs.list(JobState.PENDING, 10).size() >= firings);
            }
            assertThat(jobs.status("sweep@" + first)).map(JobStatus::state).hasValue(JobState.PENDING);
            assertThat(client.schedules().next("recurring", 10).next())
                    .extracting(Scheduled::name, Scheduled::jobId, Scheduled::jobType)
                    .containsExactly(tuple("sweep", "sweep", "cleanup"));
            client.schedules().delete("recurring", "sweep");
        }
    }
}
