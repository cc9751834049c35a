package io.gq.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.gq.cli.Tool;
import io.gq.client.GqClient;
import io.gq.core.TopicPartition;
import io.gq.it.cluster.AdminTool;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.DataFiles;
import io.gq.it.cluster.SharedCluster;
import io.gq.it.cluster.Topics;
import io.gq.it.load.Load;
import io.gq.it.load.Pace;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Replica moves through the CLI and the SDK. */
@Tag("cluster")
@SharedCluster
class MovesTest {

    private static final Duration LONG = Duration.ofSeconds(60);

    @Test
    void shouldMoveASingleReplicaAwayAndBackUnderLoadWithoutAFailedCall(ClusterFixture cluster) {
        AdminTool tool = new AdminTool(cluster);
        try (Load load = Load.start(cluster, "moving", 1, Map.of(), 150, new Pace(false))) {
            assertThat(tool.run("set-replicas", "moving", "1").err()).contains("Reassigned 1 partition.");
            int from = load.topics().partition("moving", 0).getReplicas(0);
            int to = from % 3 + 1;

            Tool.Run moved =
                    tool.run("move-replica", "moving", "--partition=0", "--from=" + from, "--to=" + to, "-o", "json");

            assertThat(moved.out())
                    .as(moved.err())
                    .containsIgnoringWhitespaces("\"target\":[" + to + "]", "\"finished\":true");
            String group = load.topics().groupId("moving", 0);
            await().atMost(LONG)
                    .until(() -> DataFiles.ofGroup(cluster.node(from).dataDir(), group)
                            .isEmpty());
            assertThat(cluster.node(from).metrics())
                    .containsPattern("gq_move_sent_bytes_total\\S* [1-9]")
                    .contains("gq_replica_moves{");

            assertThat(tool.run("set-replicas", "moving", "3").exit()).isZero();
            load.awaitAcknowledged(20);
            load.assertNothingLost(100);
            assertThat(load.errors()).isEmpty();
            load.topics().delete("moving");
        }
    }

    @Test
    void shouldRejectImpossibleMovesWithTheReason(ClusterFixture cluster) {
        AdminTool tool = new AdminTool(cluster);
        new Topics(cluster).create("staying", 1, 3);

        assertThat(tool.run("move-replica", "staying", "--partition=0", "--from=1", "--to=9")
                        .err())
                .contains("broker 9, which is not in the cluster");
        assertThat(tool.run("move-replica", "staying", "--partition=0", "--from=1", "--to=2")
                        .err())
                .contains("it is assigned to");
        assertThat(tool.run("move-replica", "staying", "--partition=0", "--from=1", "--to=0")
                        .err())
                .contains("GQ-1200");
        assertThat(tool.run("set-replicas", "staying", "4").err()).contains("expected: 1 to 3");
        assertThat(tool.run("set-replicas", "absent", "1").exit()).isEqualTo(3);
        assertThat(tool.run("cancel-moves").exit()).isEqualTo(2);
        assertThat(tool.run("cancel-moves", "staying").err()).contains("Nothing to change.");
        try (GqClient client = GqClient.connect(cluster.bootstrap())) {
            Map<TopicPartition, List<Integer>> partlyValid =
                    Map.of(new TopicPartition("staying", 0), List.of(1), new TopicPartition("staying", 1), List.of(1));
            assertThatThrownBy(() -> client.admin().moves().reassign(partlyValid))
                    .hasMessageContaining("partition: 1");
        }
        assertThat(tool.run("list-moves", "-o", "json").out()).isEqualToIgnoringWhitespace("[]");
    }
}
