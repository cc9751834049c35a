package io.gq.broker.groups;

import io.gq.broker.grpc.Answers;
import io.gq.broker.grpc.Connection;
import io.gq.broker.wire.ErrorMapping;
import io.gq.controller.image.Wire;
import io.gq.core.BrokerException;
import io.gq.core.service.GroupService;
import io.gq.proto.v1.AssignedPartitions;
import io.gq.proto.v1.CommitGroupOffsetsRequest;
import io.gq.proto.v1.CommitGroupOffsetsResponse;
import io.gq.proto.v1.CommittedGroupOffsetsRequest;
import io.gq.proto.v1.CommittedGroupOffsetsResponse;
import io.gq.proto.v1.DeleteGroupRequest;
import io.gq.proto.v1.DeleteGroupResponse;
import io.gq.proto.v1.DescribeGroupRequest;
import io.gq.proto.v1.DescribeGroupResponse;
import io.gq.proto.v1.Error;
import io.gq.proto.v1.GroupHeartbeatRequest;
import io.gq.proto.v1.GroupHeartbeatResponse;
import io.gq.proto.v1.GroupMemberInfo;
import io.gq.proto.v1.GroupMemberPartition;
import io.gq.proto.v1.GroupOffset;
import io.gq.proto.v1.GroupPartitions;
import io.gq.proto.v1.GroupSubscription;
import io.gq.proto.v1.GroupsGrpc;
import io.gq.proto.v1.LeaveGroupRequest;
import io.gq.proto.v1.LeaveGroupResponse;
import io.gq.proto.v1.ListGroupsRequest;
import io.gq.proto.v1.ListGroupsResponse;
import io.gq.proto.v1.ListedGroup;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The Groups service of the wire, call by call. */
public final class GroupsEndpoint extends GroupsGrpc.GroupsImplBase {

    private final GroupService groups;

    public GroupsEndpoint(GroupService groups) {
        this.groups = groups;
    }

    @Override
    public void heartbeat(GroupHeartbeatRequest request, StreamObserver<GroupHeartbeatResponse> out) {
        Connection connection = Connection.current();
        Answers.answer(
                out,
                () -> groups.heartbeat(
                        connection.principal(),
                        new GroupService.Heartbeat(
                                request.getGroup(),
                                request.getMemberId(),
                                request.getInstanceId(),
                                request.getEpoch(),
                                request.hasSubscription()
                                        ? Optional.of(subscription(request.getSubscription()))
                                        : Optional.empty(),
                                new GroupService.Consumer(
                                        request.getClientId(), connection.remote(), request.getRack()),
                                partitions(request.getReadingList()),
                                partitions(request.getStoppingList()),
                                Duration.ofMillis(request.getSessionMs()),
                                Duration.ofMillis(request.getWaitMs()))),
                GroupsEndpoint::assignment);
    }

    private static GroupService.Subscription subscription(GroupSubscription wanted) {
        return new GroupService.Subscription(wanted.getTopicsList(), wanted.getPattern(), wanted.getAssignor());
    }

    private static List<GroupService.Partitions> partitions(List<GroupPartitions> all) {
        return all.stream()
                .map(topic -> new GroupService.Partitions(Wire.topicId(topic.getTopicId()), topic.getPartitionsList()))
                .toList();
    }

    private static GroupHeartbeatResponse assignment(GroupService.Assignment assignment) {
        GroupHeartbeatResponse.Builder response =
                GroupHeartbeatResponse.newBuilder().setEpoch(assignment.epoch());
        assignment
                .partitions()
                .forEach(topic -> response.addPartitions(AssignedPartitions.newBuilder()
                        .setTopicId(Wire.topicId(topic.topic()))
                        .setName(topic.name())
                        .setFirstPartitions(topic.firstPartitions())
                        .addAllPartitions(topic.partitions())));
        return response.build();
    }

    @Override
    public void leave(LeaveGroupRequest request, StreamObserver<LeaveGroupResponse> out) {
        Answers.respond(
                out,
                caller -> groups.leave(caller, request.getGroup(), request.getMemberId()),
                left -> LeaveGroupResponse.getDefaultInstance());
    }

    @Override
    public void commit(CommitGroupOffsetsRequest request, StreamObserver<CommitGroupOffsetsResponse> out) {
        Answers.respond(
                out,
                caller -> groups.commit(
                        caller,
                        request.getGroup(),
                        request.getMemberId(),
                        request.getEpoch(),
                        request.getOffsetsList().stream()
                                .map(GroupsEndpoint::offset)
                                .toList()),
                GroupsEndpoint::committed);
    }

    public static GroupService.Offset offset(GroupOffset offset) {
        return new GroupService.Offset(
                        Wire.topicId(offset.getTopicId()),
                        offset.getName(),
                        offset.getPartition(),
                        offset.getOffset(),
                        offset.getMetadata())
                .withFloor(offset.getFloor());
    }

    public static CommitGroupOffsetsResponse committed(List<@Nullable BrokerException> refusals) {
        CommitGroupOffsetsResponse.Builder response = CommitGroupOffsetsResponse.newBuilder();
        for (BrokerException refusal : refusals) {
            response.addErrors(refusal == null ? Error.getDefaultInstance() : ErrorMapping.toProto(refusal));
        }
        return response.build();
    }

    @Override
    public void committed(CommittedGroupOffsetsRequest request, StreamObserver<CommittedGroupOffsetsResponse> out) {
        Answers.respond(
                out,
                caller -> groups.committed(caller, request.getGroup()),
                offsets -> CommittedGroupOffsetsResponse.newBuilder()
                        .addAllOffsets(
                                offsets.stream().map(GroupsEndpoint::offset).toList())
                        .build());
    }

    private static GroupOffset offset(GroupService.Offset offset) {
        return GroupOffset.newBuilder()
                .setTopicId(Wire.topicId(offset.topic()))
                .setName(offset.name())
                .setPartition(offset.partition())
                .setOffset(offset.offset())
                .setMetadata(offset.metadata())
                .build();
    }

    @Override
    public void describe(DescribeGroupRequest request, StreamObserver<DescribeGroupResponse> out) {
        Answers.respond(out, caller -> groups.describe(caller, request.getGroup()), GroupsEndpoint::description);
    }

    private static DescribeGroupResponse description(GroupService.Description group) {
        DescribeGroupResponse.Builder response =
                DescribeGroupResponse.newBuilder().setEpoch(group.epoch()).setRebalancing(group.rebalancing());
        group.members().forEach(member -> response.addMembers(member(member)));
        group.offsets().forEach(offset -> response.addOffsets(offset(offset)));
        return response.build();
    }

    private static GroupMemberInfo member(GroupService.Member member) {
        GroupMemberInfo.Builder info = GroupMemberInfo.newBuilder()
                .setMemberId(member.id())
                .setInstanceId(member.instance())
                .setClientId(member.consumer().clientId())
                .setHost(member.consumer().host())
                .setRack(member.consumer().rack())
                .setSubscription(GroupSubscription.newBuilder()
                        .addAllTopics(member.subscription().topics())
                        .setPattern(member.subscription().pattern())
                        .setAssignor(member.subscription().assignor()))
                .setSessionMs((int) member.session().toMillis());
        member.partitions()
                .forEach(partition -> info.addPartitions(GroupMemberPartition.newBuilder()
                        .setTopicId(Wire.topicId(partition.topic()))
                        .setName(partition.name())
                        .setPartition(partition.partition())
                        .setSinceMs(partition.since().toMillis())
                        .setReason(partition.reason())));
        return info.build();
    }

    @Override
    public void list(ListGroupsRequest request, StreamObserver<ListGroupsResponse> out) {
        Answers.respond(out, caller -> groups.list(caller, request.getShardsList()), listed -> {
            ListGroupsResponse.Builder response = ListGroupsResponse.newBuilder();
            listed.forEach(group -> response.addGroups(ListedGroup.newBuilder()
                    .setGroup(group.group())
                    .setMembers(group.members())
                    .setTopics(group.topics())));
            return response.build();
        });
    }

    @Override
    public void delete(DeleteGroupRequest request, StreamObserver<DeleteGroupResponse> out) {
        Answers.respond(
                out,
                caller -> groups.delete(caller, request.getGroup()),
                deleted -> DeleteGroupResponse.getDefaultInstance());
    }
}
