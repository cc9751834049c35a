package io.gq.it;

import static io.gq.it.CompactionTest.EAGER;
import static io.gq.it.CompactionTest.records;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gq.cli.Tool;
import io.gq.client.GqClient;
import io.gq.client.producer.Producer;
import io.gq.client.producer.ProducerRecord;
import io.gq.it.cluster.AdminTool;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.FixtureBroker;
import io.gq.it.cluster.Profile;
import io.gq.it.cluster.SharedCluster;
import io.gq.it.cluster.Topics;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A replica that was stopped while the others compacted their logs. */
@Tag("cluster")
@SharedCluster(Profile.PROCESSES)
class CompactionCatchUpTest {

    private static final Duration LONG = Duration.ofSeconds(60);

    /** More than the harness keeps in the Raft log for a lagging replica. */
    private static final int UPDATES = 150;

    @Test
    void shouldNotReviveADeletedKeyOnAReplicaThatWasAway(ClusterFixture cluster) {
        Topics topics = new Topics(cluster);
        topics.create("away", 1, 3, Map.of("cleanup_policy", "compact"));
        try (GqClient client = GqClient.connect(cluster.bootstrap());
                Producer producer = client.producer().build()) {
            producer.sendAndWait(ProducerRecord.ofText("away", "deleted", "1"));
            producer.sendAndWait(ProducerRecord.ofText("away", "kept", "1"));
            topics.awaitReplicasEqual("away");
            FixtureBroker away = topics.followers("away", 0).get(0);
            away.terminate();
            producer.sendAndWait(ProducerRecord.of("away", Topics.bytes("deleted"), null));
            // The first compaction may spare the last record, and later ones wait for the replica that is away.
            producer.sendAndWait(ProducerRecord.ofText("away", "hot", "first"));
            topics.alter("away", EAGER);
            FixtureBroker leader = topics.leader("away", 0);
            await().atMost(LONG)
                    .until(() -> leader.metric("gq_compaction_pending_offsets").orElse(0.0) > 0);
            for (int i = 0; i < UPDATES; i++) {
                producer.sendAndWait(ProducerRecord.ofText("away", "hot", "update-" + i));
            }
            await().atMost(LONG)
                    .untilAsserted(() -> assertThat(records(leader, "away"))
                            .contains("kept=1")
                            .noneMatch(record -> record.startsWith("deleted")));

            cluster.startAll();

            for (FixtureBroker broker : cluster.brokers()) {
                await().atMost(LONG)
                        .untilAsserted(() -> assertThat(records(broker, "away"))
                                .containsExactly("kept=1", "hot=update-" + (UPDATES - 1)));
            }
            assertThat(away.output()).contains("snapshot installed group=" + topics.groupId("away", 0));
            Tool.Run verified = new AdminTool(cluster).run("verify", "away", "-o", "json");
            assertThat(verified.exit()).as(verified.out() + verified.err()).isZero();
            assertThat(verified.out()).containsPattern("\"records_compared\" *: *true");
        }
    }
}
