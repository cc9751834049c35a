package io.gq.it.tiering;

import static io.gq.it.tiering.TieredCluster.EAGER;
import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.TopicPartition;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.FixtureBroker;
import io.gq.it.cluster.Profile;
import io.gq.it.cluster.RawClient;
import io.gq.it.load.ReplicaScan;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A broker that loses its disk while most of a topic is in the store. */
@Tag("cluster")
class TieredRebuildTest {

    @Test
    void shouldRebuildAReplicaFromTheLocalTailAlone(@TempDir Path store) throws IOException {
        try (TieredCluster cluster =
                new TieredCluster(ClusterFixture.named("tiered-rebuild").profile(Profile.PROCESSES), store)) {
            cluster.topics.create("rebuilt", 1, 3, EAGER);
            cluster.produce("rebuilt", 0, 2_000);
            cluster.awaitEvicted("rebuilt");
            FixtureBroker wiped = cluster.topics.followers("rebuilt", 0).get(0);
            wiped.terminate();
            wiped.wipe();
            cluster.brokers.startAll();
            cluster.topics.awaitReplicasEqual("rebuilt");

            assertThat(wiped.metric("gq_tier_downloaded_bytes_total")).contains(0.0);
            cluster.awaitEvicted("rebuilt");
            cluster.run("verify", "rebuilt");
            try (RawClient client = new RawClient(wiped.address())) {
                assertThat(ReplicaScan.of(client, "replica", new TopicPartition("rebuilt", 0)).stream()
                                .flatMap(scan -> scan.rows().stream()))
                        .hasSize(2_000);
            }
        }
    }
}
