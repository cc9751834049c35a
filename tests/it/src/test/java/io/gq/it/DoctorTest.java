package io.gq.it;

import static io.gq.it.Operator.PATIENCE;
import static io.gq.it.Operator.eventually;
import static io.gq.it.Operator.transferTo;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.FixtureBroker;
import io.gq.it.cluster.Profile;
import io.gq.it.cluster.RawClient;
import io.gq.it.cluster.Topics;
import io.gq.proto.v1.AdminGrpc;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** The doctor and the log level, on brokers that each have a log of their own. The last test kills two of them. */
@Tag("cluster")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class DoctorTest {

    private static ClusterFixture cluster;
    private static Topics topics;
    private static Operator operator;

    @BeforeAll
    static void start() {
        cluster = ClusterFixture.named("doctor")
                .profile(Profile.PROCESSES)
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
    void shouldStartTheScrubAndLogItOnOneBroker() {
        operator.run(0, "set-config --broker 2 scrub.bytes_per_second=8MB scrub.interval=200ms logging.level=debug");
        await().atMost(PATIENCE).until(() -> cluster.node(2).output().contains("scrub round complete"));
        assertThat(operator.metric(2, "gq_scrub_bytes_total")).isPositive();
        assertThat(operator.metric(1, "gq_scrub_bytes_total")).isZero();
        assertThat(operator.run(0, "describe-config scrub"))
                .containsPattern("second +2 +8MB +at run time +set-config \\(at startup: 0\\)")
                .containsPattern("second +1,3 +0 ");
        assertThat(operator.run(10, "doctor --strict")).contains("A restart will revert logging.level on broker 2");
        operator.run(0, "set-config --reset scrub.bytes_per_second --reset scrub.interval --reset logging.level");
        assertThat(operator.metric(2, "gq_config_overrides")).isZero();
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void shouldStayUsefulWhileBrokersFail() {
        eventually(() -> assertThat(operator.run(0, "doctor"))
                .contains("addresses  ok", "quorum     ok", "replicas   ok", "clocks     ok", "versions   ok"));
        eventually(() -> assertThat(
                        operator.total("gq_replica_lag_entries") + operator.total("gq_partitions_under_replicated"))
                .isZero());
        eventually(() -> assertThat(operator.total("gq_controller_leader")).isOne());
        assertThat(operator.total("gq_disk_sync_seconds_sum")).isPositive();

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
        eventually(() ->
                assertThat(operator.total("gq_partitions_under_replicated")).isOne());
        eventually(() -> assertThat(operator.total("gq_replica_lag_entries")).isPositive());
        eventually(() -> assertThat(operator.run(10, "doctor"))
                .contains(followers.get(0).address() + " is down", "Under-replicated"));
        eventually(() -> assertThat(transferError(down)).contains("Broker " + down + " is down", "still leads logs-0"));
        eventually(() -> assertThat(operator.run(1, "transfer-leader logs --partition 0 --timeout 3s --to " + down))
                .contains("Broker " + down + " is down"));

        followers.get(1).kill();
        eventually(() -> assertThat(operator.run(10, "doctor")).contains("has no quorum", "why-no-leader logs 0"));
        assertThat(operator.run(10, "set-config logging.level=warn")).contains("is down or unreachable");
        assertThat(operator.total("gq_config_overrides")).isOne();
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
}
