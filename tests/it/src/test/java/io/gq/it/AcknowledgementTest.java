package io.gq.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.jobs.JobQueue;
import io.gq.client.jobs.NewJob;
import io.gq.client.producer.Producer;
import io.gq.client.producer.ProducerRecord;
import io.gq.client.producer.RecordMetadata;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.FixtureBroker;
import io.gq.it.cluster.Profile;
import io.gq.it.cluster.RawClient;
import io.gq.it.cluster.SharedCluster;
import io.gq.it.cluster.Topics;
import io.gq.proto.v1.ReadLevel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What clients are told of their writes while most replicas stand still, and afterwards. */
@Tag("cluster")
@SharedCluster(Profile.SHIPPED)
class AcknowledgementTest {

    private static final Duration LONG = Duration.ofSeconds(60);
    private static final Duration SHORT = Duration.ofSeconds(1);

    @Test
    void shouldAcknowledgeRecordsAndJobsOnlyWhenAMajorityHasThem(ClusterFixture cluster) {
        Topics topics = new Topics(cluster);
        topics.create("counted", 1, 3);
        try (GqClient client = GqClient.connect(cluster.bootstrap());
                Producer producer = client.producer().build();
                JobQueue jobs = client.jobs("counted-jobs").create(1)) {
            producer.sendAndWait(ProducerRecord.ofText("counted", "before"));
            jobs.enqueue(NewJob.ofText("before", "")).join();

            List<CompletableFuture<?>> sent = whileMostStandStill(topics, "counted", () -> {
                List<CompletableFuture<?>> both = List.of(
                        producer.send(ProducerRecord.ofText("counted", "meanwhile")),
                        jobs.enqueue(NewJob.ofText("meanwhile", "")));
                await().during(SHORT)
                        .atMost(SHORT.multipliedBy(3))
                        .until(() -> both.stream().noneMatch(CompletableFuture::isDone));
                return both;
            });

            assertThat(sent).allSatisfy(one -> assertThat(one).succeedsWithin(LONG));
            assertThat(values(topics, "counted").values()).containsExactly("before", "meanwhile");
            assertThat(jobs.status("meanwhile")).isPresent();
        }
    }

    @Test
    void shouldTellWithEachAsyncSendWhatBecameOfItsRecord(ClusterFixture cluster) {
        Topics topics = new Topics(cluster);
        topics.create("told", 1, 3);
        Map<String, CompletableFuture<RecordMetadata>> sent = new HashMap<>();
        try (GqClient client = GqClient.connect(cluster.bootstrap());
                Producer patient = client.producer().build();
                Producer hasty = client.producer().deliveryTimeout(SHORT).build()) {
            sent.put("before", patient.send(ProducerRecord.ofText("told", "before")));
            sent.get("before").join();
            whileMostStandStill(topics, "told", () -> {
                for (int i = 0; i < 20; i++) {
                    sent.put("hasty-" + i, hasty.send(ProducerRecord.ofText("told", "hasty-" + i)));
                }
                await().atMost(LONG).until(() -> sent.values().stream().allMatch(CompletableFuture::isDone));
                return sent;
            });
            sent.put("after", patient.send(ProducerRecord.ofText("told", "after")));
            sent.get("after").join();
        }

        Map<Long, String> stored = values(topics, "told");
        sent.forEach((value, outcome) -> {
            assertThat(outcome.isCompletedExceptionally()).as(value).isEqualTo(value.startsWith("hasty"));
            try {
                assertThat(stored.get(outcome.join().offset())).isEqualTo(value);
            } catch (CompletionException e) {
                assertThat(e.getCause()).isInstanceOfSatisfying(GqException.class, reason -> {
                    if (!reason.outcomeUnknown()) {
                        assertThat(stored).as("refused for certain: %s", reason).doesNotContainValue(value);
                    }
                });
            }
        });
    }

    /** Of three replicas the leader goes on alone. */
    private static <T> T whileMostStandStill(Topics topics, String topic, Supplier<T> task) {
        List<FixtureBroker> others = topics.followers(topic, 0);
        others.forEach(FixtureBroker::pause);
        try {
            return task.get();
        } finally {
            others.forEach(FixtureBroker::resume);
        }
    }

    private static Map<Long, String> values(Topics topics, String topic) {
        Map<Long, String> values = new LinkedHashMap<>();
        try (RawClient client = new RawClient(topics.leader(topic, 0).address())) {
            client.dump(topic, 0, ReadLevel.READ_LEVEL_LINEARIZABLE)
                    .rows()
                    .forEach(row -> values.put(
                            row.offset(),
                            StandardCharsets.UTF_8.decode(row.value()).toString()));
        }
        return values;
    }
}
