package io.gq.it;

import static io.gq.it.Operator.PATIENCE;
import static io.gq.it.Operator.eventually;
import static io.gq.it.Operator.transferTo;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gq.client.GqClient;
import io.gq.core.TopicPartition;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.RawClient;
import io.gq.it.cluster.Topics;
import io.gq.proto.v1.ReadLevel;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import java.util.function.IntSupplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Settings that change at run time, and transfers of leadership. */
@Tag("cluster")
class MaintenanceTest {

    private static ClusterFixture cluster;
    private static Topics topics;
    private static Operator operator;

    @BeforeAll
    static void start() {
        cluster = ClusterFixture.named("maintenance")
                .set("scrub.bytes_per_second", "0")
                .start();
        topics = new Topics(cluster);
        operator = new Operator(cluster);
        topics.create("logs", 1, 3);
        for (int i = 0; i < 5; i++) {
            topics.append("logs", 0, new byte[2000]);
        }
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void shouldChangeNoBrokerIfOneRejectsTheChange() {
        operator.run(0, "set-config --broker 3 storage.stored_bytes_max=2GB");
        assertThat(operator.run(1, "set-config storage.disk_reserve_bytes=1500MB"))
                .contains("Broker 3", "at least twice");
        assertThat(operator.run(1, "set-config logging.level=warn rack=a"))
                .contains("RESTART_REQUIRED", "rack needs a restart");
        assertThat(operator.run(3, "set-config logging.level=warn --broker 1,9"))
                .contains("broker: 9");
        assertThat(operator.run(0, "set-config logging.level=warn --validate-only -o json"))
                .contains("\"value\":\"warn\"");
        assertThat(operator.metric(1, "gq_config_overrides")).isZero();
        operator.run(0, "set-config --reset storage.stored_bytes_max");
    }

    @Test
    void shouldRejectWritesWhileTheReserveIsRaised() {
        operator.run(0, "set-config storage.disk_reserve_bytes=1000TB");
        await().atMost(PATIENCE).until(() -> produceError().equals("DISK_FULL"));
        assertThat(operator.run(10, "doctor -o json")).contains("{\"check\":\"disks\",\"status\":\"error\"");
        operator.run(0, "set-config --reset storage.disk_reserve_bytes");
        await().atMost(PATIENCE).until(() -> produceError().isEmpty());
    }

    @Test
    void shouldNotMoveLeadersToAFullDisk() {
        int preferred = topics.partition("logs", 0).getReplicas(0);
        String transfer = "transfer-leader logs --partition 0 --timeout 3s --to " + preferred;
        operator.run(0, "set-config storage.disk_reserve_bytes=1000TB --broker " + preferred);
        try {
            await().atMost(PATIENCE).until(() -> topics.leader("logs", 0).node() != preferred);
            eventually(() ->
                    assertThat(operator.run(10, "balance-leaders --dry-run")).contains("immovable", "logs-0"));
            eventually(
                    () -> assertThat(operator.run(5, transfer)).contains("Broker " + preferred + " has a full disk"));
            eventually(() -> assertThat(operator.run(10, "balance-leaders")).contains("moved 0,"));
        } finally {
            operator.run(0, "set-config --reset storage.disk_reserve_bytes");
        }
        eventually(() -> operator.run(0, transfer));
    }

    @Test
    void shouldLimitFetchesOnAnOpenConnection() {
        topics.awaitReplicasEqual("logs");
        try (RawClient client = new RawClient(cluster.node(1).address())) {
            IntSupplier fetch = () -> client.fetch("logs", 0, 0, ReadLevel.READ_LEVEL_COMMITTED)
                    .getBatches()
                    .size();
            int all = fetch.getAsInt();
            operator.run(0, "set-config fetch.partition_bytes_max=3KB");
            int limited = fetch.getAsInt();
            operator.run(0, "set-config --reset fetch.partition_bytes_max");
            assertThat(all).isGreaterThan(10_000);
            assertThat(limited).isBetween(2000, 3072);
            assertThat(operator.metric(1, "gq_topic_fetch_bytes_total")).isEqualTo((double) (all + limited));
            assertThat(operator.metric(1, "gq_topic_stored_bytes")).isEqualTo((double) all);
            assertThat(operator.total("gq_topic_produce_bytes_total")).isGreaterThan(10_000);
        }
    }

    /** The brokers learn of a new leader a moment after the transfer has ended. */
    @Test
    void shouldTransferLeadershipBackThroughABrokerThatMissedTheLastTransfer() {
        List<Integer> replicas = topics.partition("logs", 0).getReplicasList();
        String group = topics.groupId("logs", 0);
        try (RawClient preferred = cluster.node(replicas.get(0)).connect();
                RawClient third = cluster.node(replicas.get(2)).connect()) {
            for (int round = 0; round < 50; round++) {
                transfer(preferred, replicas.get(1));
                transfer(third, replicas.get(0));
                assertThat(preferred.replica(group, false).getRole())
                        .as("round %d", round)
                        .isEqualTo("LEADER");
            }
        }
        topics.preferredLeader("logs", 0); // the next test looks it up
    }

    private static void transfer(RawClient through, int to) {
        await().pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(10))
                .atMost(PATIENCE)
                .ignoreExceptionsInstanceOf(StatusRuntimeException.class)
                .untilAsserted(() -> through.admin().transferLeader(transferTo(to)));
    }

    @Test
    void shouldStartBalancingLeaders() {
        List<Integer> replicas = topics.partition("logs", 0).getReplicasList();
        try (GqClient client = GqClient.connect(cluster.bootstrap())) {
            client.admin().transferLeader(new TopicPartition("logs", 0), replicas.get(1));
        }
        await().atMost(PATIENCE).until(() -> topics.leader("logs", 0).node() != replicas.get(0));
        operator.run(0, "set-config balance.enabled=true balance.delay=0s balance.interval=50ms");
        await().atMost(PATIENCE).until(() -> topics.leader("logs", 0).node() == replicas.get(0));
        operator.run(0, "set-config --reset balance.enabled --reset balance.delay --reset balance.interval");
    }

    private static String produceError() {
        try (RawClient client = new RawClient(topics.leader("logs", 0).address())) {
            return client.produce("logs", 0, Topics.batch(new byte[1]), PATIENCE)
                    .getError()
                    .getName();
        }
    }
}
