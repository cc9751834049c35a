package io.gq.it;

import static io.gq.it.HalfMessageClient.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gq.client.GqClient;
import io.gq.client.half.Decision;
import io.gq.client.half.HalfMessageProducer;
import io.gq.client.producer.ProducerRecord;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.FixtureBroker;
import io.gq.it.cluster.Profile;
import io.gq.it.cluster.SharedCluster;
import io.gq.it.cluster.Topics;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Undecided half messages whose leader is killed. */
@Tag("cluster")
@SharedCluster(Profile.PROCESSES)
class HalfMessageFailoverTest {

    private static final Duration LONG = Duration.ofSeconds(60);

    @Test
    void shouldAskAnotherProducerOfTheGroupAfterALeaderDied(ClusterFixture cluster) throws Exception {
        String topic = "half-failover";
        Topics topics = new Topics(cluster);
        topics.create(topic, 3, 3);
        try (GqClient client = cluster.connect()) {
            HalfMessageClient halves = new HalfMessageClient(client);
            try (HalfMessageProducer gone = halves.producer(topic, any -> Decision.UNKNOWN)
                    .checksMax(10_000)
                    .checkInterval(Duration.ofSeconds(1))
                    .build()) {
                IntStream.range(0, 60).forEach(i -> gone.prepare(ProducerRecord.ofText(topic, "k" + i, "" + i)));
            }
            client.halfMessages()
                    .producer(topic, "other", any -> Decision.COMMIT)
                    .build();
            assertThat(halves.read(topic)).isEmpty();
            FixtureBroker leader = topics.leader(topic, 0);
            leader.kill();

            halves.producer(
                            topic,
                            message -> Integer.parseInt(value(message)) % 2 == 0 ? Decision.COMMIT : Decision.ROLLBACK)
                    .build();
            leader.start();

            await().atMost(LONG).until(() -> halves.undecided(topic).isEmpty());
            assertThat(halves.read(topic))
                    .containsExactlyInAnyOrderElementsOf(
                            IntStream.range(0, 30).mapToObj(i -> "" + 2 * i).toList());
        }
    }
}
