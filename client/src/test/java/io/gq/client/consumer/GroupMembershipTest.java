package io.gq.client.consumer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.gq.client.BrokerAddress;
import io.gq.client.ClientConfig;
import io.gq.client.GqException;
import io.gq.client.fake.FakeCluster;
import io.gq.client.fake.FakeGroupService;
import io.gq.client.fake.HeldCalls;
import io.gq.client.internal.ClientRuntime;
import io.gq.core.CoordinatorTopic;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.core.service.Isolation;
import io.gq.proto.v1.AssignedPartitions;
import io.gq.proto.v1.CommitGroupOffsetsResponse;
import io.gq.proto.v1.Error;
import io.gq.proto.v1.GroupHeartbeatRequest;
import io.gq.proto.v1.GroupHeartbeatResponse;
import io.gq.proto.v1.GroupSubscription;
import io.gq.proto.v1.LeaveGroupResponse;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The test plays the coordinator, one request at a time. No request times out. */
@Timeout(30)
class GroupMembershipTest {

    private static final Duration LONG = Duration.ofMinutes(1);
    private static final TopicPartition T0 = new TopicPartition("t", 0);
    private static final TopicPartition T1 = new TopicPartition("t", 1);

    private final FakeCluster cluster = FakeCluster.start(2);
    private final FakeGroupService coordinator = cluster.broker(1).groups();
    private ClientRuntime runtime;
    private GroupMembership member;
    /** The heartbeat that is waiting at the coordinator. */
    private HeldCalls.Call<GroupHeartbeatRequest, GroupHeartbeatResponse> heartbeat;

    @BeforeEach
    void connect() {
        cluster.createTopic(CoordinatorTopic.NAME, 1);
        ClientConfig defaults = ClientConfig.of(BrokerAddress.parseList(cluster.bootstrap()));
        runtime = new ClientRuntime(
                new ClientConfig(
                        defaults.bootstrap(),
                        "test",
                        Optional.empty(),
                        LONG,
                        LONG,
                        LONG,
                        defaults.keepAlive(),
                        defaults.retryBackoff(),
                        defaults.retryBackoffMax(),
                        Optional.empty()),
                new ClientRuntime.Outside(
                        InstantSource.system(),
                        System::nanoTime,
                        new Random(1),
                        name -> task -> new Thread(task, name),
                        TimeUnit.NANOSECONDS::sleep));
        runtime.metadata().track(CoordinatorTopic.NAME);
        runtime.metadata().requestRefresh();
        await().until(() -> runtime.metadata().view().topics().containsKey(CoordinatorTopic.NAME));
    }

    @AfterEach
    void close() {
        runtime.close();
        cluster.close();
    }

    @Test
    void shouldJoinAsTheSameMemberWhenTheFirstResponseIsLost() throws Exception {
        join("");

        loseHeartbeatResponse();
        assertThat(heartbeat.request().getSubscription().getTopicsList()).containsExactly("t");
        assign(1, 0, 1);

        assertThat(member.task().reading()).containsOnlyKeys(T0, T1);
        assertThat(member.joins()).isOne();
    }

    @Test
    void shouldReportARevokedPartitionUntilItIsReleasedThoughResponsesAreLost() throws Exception {
        join("");
        assign(1, 0, 1);
        assign(2, 0);

        loseHeartbeatResponse();
        assertThat(heartbeat.request().getStopping(0).getPartitionsList()).containsExactly(1);

        member.stopped(Set.of(T1));
        await().until(heartbeat::cancelled);
        heartbeat = coordinator.heartbeats.next();
        loseHeartbeatResponse();

        assertThat(heartbeat.request().getStoppingList()).isEmpty();
        assertThat(heartbeat.request().getReading(0).getPartitionsList()).containsExactly(0);
    }

    @Test
    void shouldKeepItsPartitionsWhenTheCoordinatorDies() throws Exception {
        join("");
        assign(1, 0);

        cluster.broker(1).kill();
        cluster.failOver(1);

        assertThat(cluster.broker(2).groups().heartbeats.next().request()).isEqualTo(heartbeat.request());
        assertThat(member.task().reading()).containsOnlyKeys(T0);
    }

    @Test
    void shouldRetryACommitBeforeSendingANewerOne() throws Exception {
        join("");
        assign(1, 0);
        CompletableFuture<Void> older = commit(5);
        CompletableFuture<Void> newer = commit(9);

        coordinator.commits.next().loseResponse();

        assertThat(acceptCommit()).isEqualTo(5);
        older.get();
        assertThat(newer).isNotDone();
        assertThat(acceptCommit()).isEqualTo(9);
        newer.get();
    }

    @Test
    void shouldNotCommitOffsetsOfAnExpiredSessionUnderTheNewEpoch() throws Exception {
        join("");
        assign(1, 0);
        CompletableFuture<Void> sent = commit(5);
        CompletableFuture<Void> queued = commit(9);
        var lost = coordinator.commits.next();

        heartbeat.reject(ErrorCode.UNKNOWN_MEMBER);
        heartbeat = coordinator.heartbeats.next();
        assertThat(heartbeat.request().getEpoch()).isZero();
        assertThat(member.task().reading()).isEmpty();
        assign(7, 0);
        lost.loseResponse();

        var retry = coordinator.commits.next();
        assertThat(retry.request().getEpoch()).isOne();
        retry.reject(ErrorCode.MEMBER_FENCED);
        assertFails(sent, ErrorCode.MEMBER_FENCED);
        assertFails(queued, ErrorCode.UNKNOWN_MEMBER);
    }

    @Test
    void shouldFailWhenAnotherConsumerTookItsInstanceId() throws Exception {
        join("worker-1");
        assign(1, 0);
        loseHeartbeatResponse();

        heartbeat.reject(ErrorCode.MEMBER_FENCED);

        await().untilAsserted(() -> assertThatThrownBy(member::task).hasMessageContaining("MEMBER_FENCED"));
        assertThat(member.joins()).isOne();
    }

    @Test
    void shouldRetryLeavingWhenTheResponseIsLost() throws Exception {
        join("");
        CompletableFuture<?> left = member.leave(LONG);

        coordinator.leaves.next().loseResponse();
        var retry = coordinator.leaves.next();

        assertThat(retry.request().getMemberId()).isEqualTo("m");
        retry.respond(LeaveGroupResponse.getDefaultInstance());
        assertThat(left).succeedsWithin(LONG);
    }

    @Test
    void shouldOnlyDisconnectWhenAStaticMemberCloses() throws Exception {
        join("worker-1");

        assertThat(member.leave(LONG)).isCompleted();

        await().until(heartbeat::cancelled);
        assertThat(cluster.broker(1).calls()).doesNotContain("Leave");
    }

    private void join(String instanceId) throws InterruptedException {
        GroupConfig config = new GroupConfig(
                Duration.ZERO, instanceId, "", LONG, 1, HandlerOrder.PARTITION, null, null, Isolation.READ_COMMITTED);
        member = new GroupMembership(
                runtime, "g", "m", GroupSubscription.newBuilder().addTopics("t").build(), config, () -> {});
        member.start();
        heartbeat = coordinator.heartbeats.next();
    }

    /** Returns once the next heartbeat shows that the member has processed the assignment. */
    private void assign(int epoch, Integer... partitions) throws InterruptedException {
        heartbeat.respond(GroupHeartbeatResponse.newBuilder()
                .setEpoch(epoch)
                .addPartitions(AssignedPartitions.newBuilder()
                        .setName("t")
                        .setTopicId(ByteString.copyFrom(new byte[16]))
                        .addAllPartitions(List.of(partitions)))
                .build());
        heartbeat = coordinator.heartbeats.next();
        assertThat(heartbeat.request().getEpoch()).isEqualTo(epoch);
    }

    private void loseHeartbeatResponse() throws InterruptedException {
        GroupHeartbeatRequest lost = heartbeat.request();
        heartbeat.loseResponse();
        heartbeat = coordinator.heartbeats.next();
        assertThat(heartbeat.request()).as("the retry").isEqualTo(lost);
    }

    private CompletableFuture<Void> commit(long offset) {
        return member.commit(Map.of(T0, new CommittedOffset(offset)), LONG);
    }

    private long acceptCommit() throws InterruptedException {
        var call = coordinator.commits.next();
        call.respond(CommitGroupOffsetsResponse.newBuilder()
                .addErrors(Error.getDefaultInstance())
                .build());
        return call.request().getOffsets(0).getOffset();
    }

    private static void assertFails(CompletableFuture<?> commit, ErrorCode code) {
        assertThatThrownBy(commit::get)
                .cause()
                .isInstanceOfSatisfying(
                        GqException.class, e -> assertThat(e.code()).isEqualTo(code));
    }
}
