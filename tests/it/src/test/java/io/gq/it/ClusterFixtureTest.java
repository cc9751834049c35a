package io.gq.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gq.client.GqClient;
import io.gq.client.producer.Producer;
import io.gq.client.producer.ProducerRecord;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.FixtureBroker;
import io.gq.it.cluster.Profile;
import io.gq.it.cluster.Topics;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("cluster")
class ClusterFixtureTest {

    /** Brokers that outlive their test would slow down all later tests. */
    @ParameterizedTest
    @EnumSource(names = {"EMBEDDED", "PROCESSES"})
    void shouldEndAllBrokersWhenATimeoutHasInterruptedTheTest(Profile profile) {
        try (ClusterFixture cluster =
                ClusterFixture.named("interrupted").profile(profile).build()) {
            cluster.brokers().forEach(FixtureBroker::start);

            Thread.currentThread().interrupt();
            try {
                cluster.close();
            } finally {
                assertThat(Thread.interrupted()).isTrue();
            }

            assertThat(cluster.brokers()).noneMatch(FixtureBroker::alive);
        }
    }

    @Test
    void shouldAdvanceTimeWithoutAnElection() {
        try (ClusterFixture cluster = ClusterFixture.named("advanced").start();
                GqClient client = cluster.connect();
                Producer producer = client.producer().build()) {
            Topics topics = new Topics(cluster);
            topics.create("later", 3, 3);
            producer.send(ProducerRecord.ofText("later", "v").deliverAfter(Duration.ofMinutes(2)))
                    .join();
            List<String> leaders = leaders(topics);
            assertThat(client.schedules().next("later", 1).next()).hasSize(1);

            cluster.advance(Duration.ofMinutes(2));

            await().atMost(Duration.ofMinutes(1))
                    .until(() -> client.schedules().next("later", 1).next().isEmpty());
            assertThat(leaders(topics)).isEqualTo(leaders);
            assertThat(cluster.brokers())
                    .allSatisfy(
                            broker -> assertThat(broker.output().lines().filter(line -> line.contains("starting gq")))
                                    .singleElement()
                                    .asString()
                                    .contains("node=" + broker.node()));
        }
    }

    private static List<String> leaders(Topics topics) {
        return topics.info("later").getPartitionsList().stream()
                .map(partition -> partition.getLeader() + " in term " + partition.getLeaderTerm())
                .toList();
    }
}
