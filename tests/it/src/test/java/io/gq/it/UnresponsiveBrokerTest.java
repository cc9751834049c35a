package io.gq.it;

import static io.gq.it.cluster.Topics.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.gq.cli.Tool;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.Profile;
import io.gq.it.cluster.Topics;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Commands that query replicas, with their default timeouts, while a broker neither responds nor closes its connections. */
@Tag("cluster")
class UnresponsiveBrokerTest {

    /** Earlier load on a shared cluster could place two of the partitions on one broker. */
    private final ClusterFixture cluster =
            ClusterFixture.named("unresponsive").profile(Profile.SHIPPED).start();

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void shouldReportTheReplicasOfAPausedBrokerAsUnknown() {
        Topics topics = new Topics(cluster);
        topics.create("logs", 3, 1);
        for (int partition = 0; partition < 3; partition++) {
            topics.append("logs", partition, bytes("record"));
        }
        int paused = topics.leader("logs", 0).node();
        String healthy = cluster.node(paused % 3 + 1).address();

        cluster.node(paused).pause();
        try {
            // The commands run concurrently, because each of them waits for the paused broker.
            CompletableFuture<String> table = output(healthy, "describe-topic logs");
            CompletableFuture<String> json = output(healthy, "describe-topic logs -o json");
            CompletableFuture<String> diagnosis = output(healthy, "why-no-leader logs 0");
            CompletableFuture<String> sizes = output(healthy, "list-topics --size");
            CompletableFuture<String> sizesJson = output(healthy, "list-topics --size -o json");
            CompletableFuture<String> deletion = output(healthy, "delete-topic logs --dry-run");

            assertThat(table.join()).containsPattern("0 +" + paused + " +UNREACHABLE( +-){5} ");
            assertThat(json.join()).containsOnlyOnce("\"high_watermark\":-1");
            assertThat(diagnosis.join()).containsPattern(paused + " +no +UNREACHABLE( +-){5} ");
            assertThat(sizes.join())
                    .containsPattern("logs +3 +1 +\\d +2 ")
                    .contains("The size of topic logs may be too low: no leader responded for 1 partition.");
            assertThat(sizesJson.join()).contains("\"records\":2,", "\"exact\":false");
            assertThat(deletion.join()).contains("all records of 1 partition that did not respond");
        } finally {
            cluster.node(paused).resume();
        }
    }

    private static CompletableFuture<String> output(String bootstrap, String command) {
        return CompletableFuture.supplyAsync(
                () -> {
                    Tool.Run run = Tool.GQ_ADMIN.run((command + " --bootstrap " + bootstrap).split(" "));
                    return run.out() + run.err();
                },
                task -> new Thread(task, command).start());
    }
}
