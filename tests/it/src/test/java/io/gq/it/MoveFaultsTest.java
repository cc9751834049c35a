package io.gq.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gq.client.GqClient;
import io.gq.core.TopicPartition;
import io.gq.it.cluster.AdminTool;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.DataFiles;
import io.gq.it.cluster.FixtureBroker;
import io.gq.it.cluster.Profile;
import io.gq.it.cluster.Topics;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Throttled moves that are cancelled, or lose their topic or one of their brokers, in the middle of the copy. */
@Tag("cluster")
@Tag("long")
class MoveFaultsTest {

    private static final Duration LONG = Duration.ofSeconds(60);
    private static final int RECORDS = 24;
    private static final int RECORD_BYTES = 512 << 10;

    private static ClusterFixture cluster;
    private static Topics topics;
    private static GqClient client;

    @BeforeAll
    static void start() {
        cluster = ClusterFixture.named("move-faults")
                .profile(Profile.SHIPPED)
                .nodes(4)
                .set("moves.bytes_per_second", "2MB")
                .start();
        topics = new Topics(cluster);
        client = GqClient.connect(cluster.bootstrap());
    }

    @AfterAll
    static void stop() {
        client.close();
        cluster.close();
    }

    @BeforeEach
    void restart() {
        cluster.startAll();
    }

    @Test
    void shouldLeaveNoFilesAfterACancellationOrADeletion() {
        List<Integer> origin = fill("cancelled", 2, "fsync");
        String group = topics.groupId("cancelled", 0);
        int to = outside(origin);

        copyPartly("cancelled", origin.get(0), to);
        assertThat(new AdminTool(cluster).run("list-moves").out()).contains("copying to broker " + to, "% of 12.6 MB");
        assertThat(cluster.node(to).ready()).isTrue();
        assertThat(new AdminTool(cluster).run("cancel-moves", "--all").exit()).isZero();
        awaitOnlyOn("cancelled", origin);

        copyPartly("cancelled", origin.get(0), to);
        topics.delete("cancelled");
        awaitFilesOnlyOn(group, List.of());
        assertThat(client.admin().moves().list()).isEmpty();
    }

    @Test
    void shouldKeepASingleReplicaThatMovesBackToItsFounderThroughKills() {
        int founder = fill("single", 1, "replicated").get(0);
        int other = outside(List.of(founder));
        copyPartly("single", founder, other);
        awaitOnlyOn("single", List.of(other));

        copyPartly("single", other, founder);
        cluster.killAll();
        cluster.startAll();

        awaitOnlyOn("single", List.of(founder));
    }

    @Test
    void shouldFinishWithoutTheSourceAndDeleteItsFilesIfItReturns() {
        List<Integer> replicas = new ArrayList<>(fill("orphaned", 3, "fsync"));
        FixtureBroker source = topics.leader("orphaned", 0);
        int to = outside(replicas);
        Collections.replaceAll(replicas, source.node(), to);

        copyPartly("orphaned", source.node(), to);
        source.kill();
        awaitOnlyOn("orphaned", replicas);

        cluster.startAll();
        awaitOnlyOn("orphaned", replicas);
    }

    private static List<Integer> fill(String topic, int replicas, String durability) {
        topics.create(topic, 1, replicas, Map.of("durability", durability));
        IntStream.range(0, RECORDS).forEach(record -> topics.append(topic, 0, new byte[RECORD_BYTES]));
        return topics.partition(topic, 0).getReplicasList();
    }

    private static int outside(List<Integer> replicas) {
        return IntStream.rangeClosed(1, 4)
                .filter(node -> !replicas.contains(node))
                .findFirst()
                .orElseThrow();
    }

    private static void copyPartly(String topic, int from, int to) {
        client.admin().moves().moveReplica(new TopicPartition(topic, 0), from, to);
        await().atMost(LONG)
                .until(
                        client.admin().moves()::list,
                        moves -> moves.stream().anyMatch(move -> move.bytesCopied() > 2 << 20));
    }

    private static void awaitOnlyOn(String topic, List<Integer> replicas) {
        await().atMost(LONG).until(client.admin().moves()::list, List::isEmpty);
        await().atMost(LONG).until(() -> topics.partition(topic, 0).getReplicasList(), replicas::equals);
        assertThat(topics.awaitReplicasEqual(topic).get(0)).allSatisfy(replica -> {
            assertThat(replica.getHighWatermark()).isEqualTo(RECORDS);
            assertThat(replica.getVotersList()).hasSameElementsAs(replicas);
        });
        awaitFilesOnlyOn(topics.groupId(topic, 0), replicas);
    }

    private static void awaitFilesOnlyOn(String group, List<Integer> replicas) {
        await().atMost(LONG)
                .untilAsserted(() -> assertThat(cluster.brokers())
                        .filteredOn(broker -> broker.alive() && !replicas.contains(broker.node()))
                        .allSatisfy(broker -> assertThat(DataFiles.ofGroup(broker.dataDir(), group))
                                .isEmpty()));
    }
}
