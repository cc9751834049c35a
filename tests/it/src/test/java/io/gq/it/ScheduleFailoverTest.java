package io.gq.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gq.client.GqClient;
import io.gq.client.consumer.ConsumedRecord;
import io.gq.client.consumer.Consumer;
import io.gq.client.producer.Producer;
import io.gq.client.producer.ProducerRecord;
import io.gq.client.schedule.Scheduled;
import io.gq.core.TopicPartition;
import io.gq.it.cluster.AdminTool;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.FixtureBroker;
import io.gq.it.cluster.Profile;
import io.gq.it.cluster.SharedCluster;
import io.gq.it.cluster.Topics;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A named schedule whose leader is killed. */
@Tag("cluster")
@SharedCluster(Profile.PROCESSES)
class ScheduleFailoverTest {

    private static final Duration LONG = Duration.ofSeconds(60);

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
}
