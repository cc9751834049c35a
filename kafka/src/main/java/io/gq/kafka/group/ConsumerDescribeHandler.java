package io.gq.kafka.group;

import static io.gq.kafka.group.GroupFields.groupId;
import static io.gq.kafka.group.GroupFields.orNull;

import io.gq.core.service.GroupService;
import io.gq.core.service.GroupView;
import io.gq.core.service.KafkaGroupService;
import io.gq.kafka.api.ApiHandler;
import io.gq.kafka.api.AuthorizedOperations;
import io.gq.kafka.api.Futures;
import io.gq.kafka.api.KafkaErrors;
import io.gq.kafka.api.RequestContext;
import io.gq.kafka.api.TopicLookup;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.Assignment;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.Member;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.TopicPartitions;

/** ConsumerGroupDescribe, which also shows the groups of gq's own consumers. */
record ConsumerDescribeHandler(KafkaGroupService groups, AuthorizedOperations operations)
        implements ApiHandler<ConsumerGroupDescribeRequestData> {

    private static final byte CONSUMER_MEMBER = 1;

    @Override
    public CompletableFuture<ConsumerGroupDescribeResponseData> handle(
            RequestContext context, ConsumerGroupDescribeRequestData request) {
        return Futures.each(
                        new LinkedHashSet<>(request.groupIds()),
                        id -> groups.describe(context.principal(), groupId(id))
                                .thenApply(ConsumerDescribeHandler::group)
                                .thenApply(group -> request.includeAuthorizedOperations()
                                        ? group.setAuthorizedOperations(operations.group(context, id))
                                        : group),
                        (id, failure) -> new DescribedGroup()
                                .setGroupId(id)
                                .setErrorCode(KafkaErrors.ofCoordinator(failure).code())
                                .setErrorMessage(KafkaErrors.message(failure)))
                .thenApply(described -> new ConsumerGroupDescribeResponseData().setGroups(described));
    }

    private static DescribedGroup group(GroupView group) {
        GroupFields.requireType(group, GroupView.Type.CONSUMER);
        return new DescribedGroup()
                .setGroupId(group.name())
                .setGroupState(GroupFields.state(group))
                .setGroupEpoch(group.epoch())
                .setAssignmentEpoch(group.epoch())
                .setAssignorName(group.assignor())
                .setMembers(group.members().stream()
                        .map(ConsumerDescribeHandler::member)
                        .toList());
    }

    private static Member member(GroupView.Member member) {
        return new Member()
                .setMemberId(member.id())
                .setMemberEpoch(member.epoch())
                .setRackId(orNull(member.consumer().rack()))
                .setClientId(member.consumer().clientId())
                .setClientHost(GroupFields.host(member.consumer()))
                .setSubscribedTopicNames(member.subscription().topics())
                .setAssignment(assignment(member.owned()))
                .setTargetAssignment(assignment(member.target()))
                .setInstanceId(orNull(member.instance()))
                .setSubscribedTopicRegex(member.subscription().pattern())
                .setMemberType(CONSUMER_MEMBER);
    }

    private static Assignment assignment(List<GroupService.Assigned> topics) {
        return new Assignment()
                .setTopicPartitions(topics.stream()
                        .map(topic -> new TopicPartitions()
                                .setTopicId(TopicLookup.uuid(topic.topic()))
                                .setTopicName(topic.name())
                                .setPartitions(topic.partitions()))
                        .toList());
    }
}
