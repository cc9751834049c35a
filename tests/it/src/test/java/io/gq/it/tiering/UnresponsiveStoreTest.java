package io.gq.it.tiering;

import static io.gq.it.tiering.TieredCluster.EAGER;
import static org.assertj.core.api.Assertions.assertThat;

import io.gq.it.cluster.ClusterFixture;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A store that accepts connections and never responds fails only after minutes, which no command waits for. */
@Tag("node")
class UnresponsiveStoreTest {

    @Test
    void shouldNameTheStoreInEveryCommandThatWaitsForIt(@TempDir Path folder) throws IOException {
        try (SlowBucket bucket = new SlowBucket(folder, Duration.ZERO);
                TieredCluster cluster = new TieredCluster(
                        folder,
                        bucket.serve(ClusterFixture.named("unresponsive-store").nodes(1)))) {
            cluster.topics.create("events", 1, 1, EAGER);
            cluster.produce("events", 0, 500);
            cluster.awaitEvicted("events");

            bucket.latency(Duration.ofMinutes(10));

            assertThat(cluster.admin
                            .gq("consume", "events", "--from-time", "2020-01-01", "--max", "1")
                            .err())
                    .contains("The object store has not responded");
            assertThat(cluster.admin.run("doctor").out()).contains("The object store has not responded");
            assertThat(cluster.admin.run("verify", "events", "--timeout", "10s").out())
                    .contains("while waiting for the object store")
                    .doesNotContain("UNREACHABLE");
            cluster.admin.run(
                    "create-queue", "replay", "--topic", "events", "--from-time", "2020-01-01", "--timeout", "3s");
            assertThat(cluster.admin
                            .run("describe-queue", "replay", "--timeout", "3s")
                            .err())
                    .contains("time range", "describe-topic events");
        }
    }
}
