package io.gq.it.tiering;

import static io.gq.it.tiering.TieredCluster.EAGER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gq.cli.Tool;
import io.gq.it.cluster.ClusterFixture;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A store that accepts connections and never responds fails only after minutes, which no command waits for. */
@Tag("node")
class UnresponsiveStoreTest {

    private static final Duration READ_OVERDUE_AFTER = Duration.ofSeconds(5);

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

            CompletableFuture<Tool.Run> consume =
                    inThread(() -> cluster.admin.gq("consume", "events", "--from-time", "2020-01-01", "--max", "1"));
            await().atMost(TieredCluster.PATIENCE).untilAsserted(() -> {
                cluster.brokers.advance(READ_OVERDUE_AFTER);
                assertThat(cluster.admin.run("doctor").out()).contains("The object store has not responded");
            });
            CompletableFuture<Tool.Run> verify =
                    inThread(() -> cluster.admin.run("verify", "events", "--timeout", "10s"));
            cluster.admin.run(
                    "create-queue", "replay", "--topic", "events", "--from-time", "2020-01-01", "--timeout", "3s");
            assertThat(cluster.admin
                            .run("describe-queue", "replay", "--timeout", "3s")
                            .err())
                    .contains("time range", "describe-topic events");
            assertThat(consume.join().err()).contains("The object store has not responded");
            assertThat(verify.join().out())
                    .contains("while waiting for the object store")
                    .doesNotContain("UNREACHABLE");
        }
    }

    /** Each command runs until its timeout, so they wait side by side. */
    private static CompletableFuture<Tool.Run> inThread(Supplier<Tool.Run> command) {
        return CompletableFuture.supplyAsync(command, task -> new Thread(task).start());
    }
}
