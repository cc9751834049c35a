package io.gq.broker.groups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import io.gq.broker.grpc.FrontDoorFixture;
import io.gq.broker.wire.ErrorMapping;
import io.gq.controller.image.Wire;
import io.gq.core.ErrorCode;
import io.gq.core.TopicId;
import io.gq.core.service.GroupService;
import io.gq.proto.v1.CommitGroupOffsetsRequest;
import io.gq.proto.v1.CommitGroupOffsetsResponse;
import io.gq.proto.v1.DescribeGroupRequest;
import io.gq.proto.v1.GroupHeartbeatRequest;
import io.gq.proto.v1.GroupHeartbeatResponse;
import io.gq.proto.v1.GroupOffset;
import io.gq.proto.v1.GroupPartitions;
import io.gq.proto.v1.GroupSubscription;
import io.gq.proto.v1.GroupsGrpc;
import io.gq.proto.v1.ListGroupsRequest;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class GroupsEndpointTest {

    private final FakeGroups groups = new FakeGroups();

    private static final TopicId TOPIC = new TopicId(new UUID(1, 2));
    private static final ByteString ID = Wire.topicId(TOPIC);

    @Test
    void shouldPassAHeartbeatOnAndAnswerWithTheAssignment() throws Exception {
        try (FrontDoorFixture f = new FrontDoorFixture(new GroupsEndpoint(groups))) {
            ListenableFuture<GroupHeartbeatResponse> call = GroupsGrpc.newFutureStub(f.channel())
                    .heartbeat(GroupHeartbeatRequest.newBuilder()
                            .setGroup("g")
                            .setMemberId("m")
                            .setEpoch(3)
                            .setSubscription(GroupSubscription.newBuilder().addTopics("logs"))
                            .addReading(
                                    GroupPartitions.newBuilder().setTopicId(ID).addPartitions(1))
                            .setSessionMs(10_000)
                            .setWaitMs(5_000)
                            .build());
            await().until(() -> groups.heartbeats.size() == 1);
            GroupService.Heartbeat heartbeat = groups.heartbeats.get(0);
            assertThat(heartbeat.group()).isEqualTo("g");
            assertThat(heartbeat.epoch()).isEqualTo(3);
            assertThat(heartbeat.subscription().orElseThrow().topics()).containsExactly("logs");
            assertThat(heartbeat.reading()).containsExactly(new GroupService.Partitions(TOPIC, List.of(1)));
            assertThat(heartbeat.session()).isEqualTo(Duration.ofSeconds(10));
            assertThat(heartbeat.consumer().host()).contains("127.0.0.1");
            assertThat(call.isDone()).as("waits for news").isFalse();

            groups.assignment.complete(new GroupService.Assignment(
                    4, List.of(new GroupService.Assigned(TOPIC, "logs", 2, List.of(0, 1)))));
            GroupHeartbeatResponse answer = call.get(10, TimeUnit.SECONDS);
            assertThat(answer.getEpoch()).isEqualTo(4);
            assertThat(answer.getPartitions(0).getTopicId()).isEqualTo(ID);
            assertThat(answer.getPartitions(0).getPartitionsList()).containsExactly(0, 1);
        }
    }

    @Test
    void shouldCallOffTheWaitOfAConsumerThatIsGone() throws Exception {
        try (FrontDoorFixture f = new FrontDoorFixture(new GroupsEndpoint(groups))) {
            ListenableFuture<GroupHeartbeatResponse> call =
                    GroupsGrpc.newFutureStub(f.channel()).heartbeat(GroupHeartbeatRequest.getDefaultInstance());
            await().until(() -> groups.heartbeats.size() == 1);
            call.cancel(true);
            await().until(groups.assignment::isCancelled);
        }
    }

    @Test
    void shouldAnswerEachOffsetForItselfAndWhatIsWrongWithItsCode() throws Exception {
        try (FrontDoorFixture f = new FrontDoorFixture(new GroupsEndpoint(groups))) {
            GroupsGrpc.GroupsBlockingStub stub = GroupsGrpc.newBlockingStub(f.channel());
            GroupOffset.Builder offset =
                    GroupOffset.newBuilder().setTopicId(ID).setName("logs").setOffset(7);
            CommitGroupOffsetsResponse answer = stub.commit(CommitGroupOffsetsRequest.newBuilder()
                    .setGroup("g")
                    .addOffsets(offset)
                    .addOffsets(offset.clone().setPartition(1).setOffset(100))
                    .build());
            assertThat(answer.getErrors(0).getName()).isEmpty();
            assertThat(answer.getErrors(1).getName()).isEqualTo(ErrorCode.MEMBER_FENCED.name());
            assertThat(stub.list(ListGroupsRequest.getDefaultInstance())
                            .getGroups(0)
                            .getGroup())
                    .isEqualTo("g");

            StatusRuntimeException refused = catchThrowableOfType(
                    StatusRuntimeException.class,
                    () -> stub.describe(
                            DescribeGroupRequest.newBuilder().setGroup("g").build()));
            assertThat(ErrorMapping.toBrokerException(refused).code()).isEqualTo(ErrorCode.UNKNOWN_GROUP);
        }
    }
}
