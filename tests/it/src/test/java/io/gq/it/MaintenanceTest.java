package io.gq.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.gq.cli.Tool;
import io.gq.client.GqClient;
import io.gq.core.TopicPartition;
import io.gq.it.cluster.AdminTool;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.FixtureBroker;
import io.gq.it.cluster.Profile;
import io.gq.it.cluster.RawClient;
import io.gq.it.cluster.Topics;
import io.gq.proto.v1.AdminGrpc;
import io.gq.proto.v1.ReadLevel;
import io.gq.proto.v1.TransferLeaderRequest;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.IntSupplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** Settings, metrics and the doctor on a real cluster, which the last test takes apart. */
@Tag("cluster")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class MaintenanceTest {

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static ClusterFixture cluster;
    private static Topics topics;

    @BeforeAll
    static void start() {
        cluster = ClusterFixture.named("maintenance")
                .profile(Profile.PROCESSES)
                .set("scrub.bytes_per_second", "0")
                .start();
        topics = new Topics(cluster);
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
    void shouldStartTheScrubAndLogItOnOneBroker() {
        run(0, "set-config --broker 2 scrub.bytes_per_second=8MB scrub.interval=200ms logging.level=debug");
        await().atMost(PATIENCE).until(() -> cluster.node(2).output().contains("scrub round complete"));
        assertThat(metric(2, "gq_scrub_bytes_total")).isPositive();
        assertThat(metric(1, "gq_scrub_bytes_total")).isZero();
        assertThat(run(0, "describe-config scrub"))
                .containsPattern("second +2 +8MB +at run time +set-config \\(at startup: 0\\)")
                .containsPattern("second +1,3 +0 ");
        assertThat(run(10, "doctor --strict")).contains("A restart will revert logging.level on broker 2");
        run(0, "set-config --reset scrub.bytes_per_second --reset scrub.interval --reset logging.level");
        assertThat(metric(2, "gq_config_overrides")).isZero();
    }

    @Test
    void shouldChangeNoBrokerIfOneRejectsTheChange() {
        run(0, "set-config --broker 3 storage.stored_bytes_max=2GB");
        assertThat(run(1, "set-config storage.disk_reserve_bytes=1500MB")).contains("Broker 3", "at least twice");
        assertThat(run(1, "set-config logging.level=warn rack=a")).contains("RESTART_REQUIRED", "rack needs a restart");
        assertThat(run(3, "set-config logging.level=warn --broker 1,9")).contains("broker: 9");
        assertThat(run(0, "set-config logging.level=warn --validate-only -o json"))
                .contains("\"value\":\"warn\"");
        assertThat(metric(1, "gq_config_overrides")).isZero();
        run(0, "set-config --reset storage.stored_bytes_max");
    }

    @Test
    void shouldRejectWritesWhileTheReserveIsRaised() {
        run(0, "set-config storage.disk_reserve_bytes=1000TB");
        await().atMost(PATIENCE).until(() -> produceError().equals("DISK_FULL"));
        assertThat(run(10, "doctor -o json")).contains("{\"check\":\"disks\",\"status\":\"error\"");
        run(0, "set-config --reset storage.disk_reserve_bytes");
        await().atMost(PATIENCE).until(() -> produceError().isEmpty());
    }

    @Test
    void shouldNotMoveLeadersToAFullDisk() {
        int preferred = topics.partition("logs", 0).getReplicas(0);
        String transfer = "transfer-leader logs --partition 0 --timeout 3s --to " + preferred;
        run(0, "set-config storage.disk_reserve_bytes=1000TB --broker " + preferred);
        try {
            await().atMost(PATIENCE).until(() -> topics.leader("logs", 0).node() != preferred);
            eventually(() -> assertThat(run(10, "balance-leaders --dry-run")).contains("immovable", "logs-0"));
            eventually(() -> assertThat(run(5, transfer)).contains("Broker " + preferred + " has a full disk"));
            eventually(() -> assertThat(run(10, "balance-leaders")).contains("moved 0,"));
        } finally {
            run(0, "set-config --reset storage.disk_reserve_bytes");
        }
        eventually(() -> run(0, transfer));
    }

    @Test
    void shouldLimitFetchesOnAnOpenConnection() {
        topics.awaitReplicasEqual("logs");
        try (RawClient client = new RawClient(cluster.node(1).address())) {
            IntSupplier fetch = () -> client.fetch("logs", 0, 0, ReadLevel.READ_LEVEL_COMMITTED)
                    .getBatches()
                    .size();
            int all = fetch.getAsInt();
            run(0, "set-config fetch.partition_bytes_max=3KB");
            int limited = fetch.getAsInt();
            run(0, "set-config --reset fetch.partition_bytes_max");
            assertThat(all).isGreaterThan(10_000);
            assertThat(limited).isBetween(2000, 3072);
            assertThat(metric(1, "gq_topic_fetch_bytes_total")).isEqualTo((double) (all + limited));
            assertThat(metric(1, "gq_topic_stored_bytes")).isEqualTo((double) all);
            assertThat(total("gq_topic_produce_bytes_total")).isGreaterThan(10_000);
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
        run(0, "set-config balance.enabled=true balance.delay=0s balance.interval=50ms");
        await().atMost(PATIENCE).until(() -> topics.leader("logs", 0).node() == replicas.get(0));
        run(0, "set-config --reset balance.enabled --reset balance.delay --reset balance.interval");
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void shouldStayUsefulWhileBrokersFail() {
        eventually(() -> assertThat(run(0, "doctor"))
                .contains("addresses  ok", "quorum     ok", "replicas   ok", "clocks     ok", "versions   ok"));
        eventually(() -> assertThat(total("gq_replica_lag_entries") + total("gq_partitions_under_replicated"))
                .isZero());
        eventually(() -> assertThat(total("gq_controller_leader")).isOne());
        assertThat(total("gq_disk_sync_seconds_sum")).isPositive();

        List<FixtureBroker> followers = topics.followers("logs", 0);
        int down = followers.get(0).node();
        try (RawClient leader = topics.leader("logs", 0).connect()) {
            assertThat(dryRunOfTransfer(leader, down)).contains("DRY_RUN_PASSED");
            followers.get(0).kill();
            assertThat(dryRunOfTransfer(leader, down))
                    .as("before the failure is detected")
                    .contains("BROKER_UNAVAILABLE");
        }
        topics.append("logs", 0, new byte[1]);
        eventually(() -> assertThat(total("gq_partitions_under_replicated")).isOne());
        eventually(() -> assertThat(total("gq_replica_lag_entries")).isPositive());
        eventually(() ->
                assertThat(run(10, "doctor")).contains(followers.get(0).address() + " is down", "Under-replicated"));
        eventually(() -> assertThat(transferError(down)).contains("Broker " + down + " is down", "still leads logs-0"));
        eventually(() -> assertThat(run(1, "transfer-leader logs --partition 0 --timeout 3s --to " + down))
                .contains("Broker " + down + " is down"));

        followers.get(1).kill();
        eventually(() -> assertThat(run(10, "doctor")).contains("has no quorum", "why-no-leader logs 0"));
        assertThat(run(10, "set-config logging.level=warn")).contains("is down or unreachable");
        assertThat(total("gq_config_overrides")).isOne();
    }

    private static void eventually(Runnable assertion) {
        await().atMost(PATIENCE).untilAsserted(assertion::run);
    }

    private static String transferError(int to) {
        try (RawClient client = new RawClient(topics.leader("logs", 0).address())) {
            client.admin().transferLeader(transferTo(to));
            return "";
        } catch (StatusRuntimeException e) {
            return e.getMessage();
        }
    }

    private static String dryRunOfTransfer(RawClient through, int to) {
        var method = AdminGrpc.getTransferLeaderMethod().toBuilder()
                .setFullMethodName("gq.dryrun.v1.Admin/TransferLeader")
                .build();
        return catchThrowable(() -> ClientCalls.blockingUnaryCall(
                        through.channel(), method, through.admin().getCallOptions(), transferTo(to)))
                .getMessage();
    }

    private static TransferLeaderRequest transferTo(int node) {
        return TransferLeaderRequest.newBuilder()
                .setTopic("logs")
                .setToNode(node)
                .build();
    }

    private static String produceError() {
        try (RawClient client = new RawClient(topics.leader("logs", 0).address())) {
            return client.produce("logs", 0, Topics.batch(new byte[1]), PATIENCE)
                    .getError()
                    .getName();
        }
    }

    private static String run(int exit, String command) {
        Tool.Run run = new AdminTool(cluster).run(command.split(" ", -1));
        assertThat(run.exit()).as(run.out() + run.err()).isEqualTo(exit);
        return run.out() + run.err();
    }

    private static double total(String name) {
        return cluster.brokers().stream()
                .filter(FixtureBroker::alive)
                .mapToDouble(broker -> metric(broker.node(), name))
                .sum();
    }

    private static double metric(int node, String name) {
        String scrape = await().pollDelay(Duration.ZERO)
                .atMost(PATIENCE)
                .until(() -> cluster.node(node).get("/metrics"), Optional::isPresent)
                .orElseThrow()
                .body();
        return scrape.lines()
                .filter(line -> line.startsWith(name + "{"))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .reduce(Double::sum)
                .orElseThrow();
    }
}
