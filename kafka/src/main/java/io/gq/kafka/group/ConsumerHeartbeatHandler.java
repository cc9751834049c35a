package io.gq.kafka.group;

import static io.gq.kafka.group.GroupFields.orEmpty;
import static io.gq.kafka.group.GroupFields.require;

import io.gq.core.service.GroupService;
import io.gq.core.service.KafkaGroupService;
import io.gq.kafka.api.ApiHandler;
import io.gq.kafka.api.Futures;
import io.gq.kafka.api.KafkaErrors;
import io.gq.kafka.api.RequestContext;
import io.gq.kafka.api.TopicLookup;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData.Assignment;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData.TopicPartitions;

/** ConsumerGroupHeartbeat (KIP-848). */
record ConsumerHeartbeatHandler(KafkaGroupService groups, RandomGenerator random)
        implements ApiHandler<ConsumerGroupHeartbeatRequestData> {

    @Override
    public CompletableFuture<ConsumerGroupHeartbeatResponseData> handle(
            RequestContext context, ConsumerGroupHeartbeatRequestData request) {
        // From version 1 on, the client generates its member id.
        boolean needsId = context.version() == 0
                && request.memberEpoch() == KafkaGroupService.JOIN_EPOCH
                && request.memberId().isEmpty();
        String member = needsId ? new Uuid(random.nextLong(), random.nextLong()).toString() : request.memberId();
        return Futures.attempt(() -> groups.heartbeat(context.principal(), parse(context, member, request)))
                .thenApply(result -> response(member, result))
                .exceptionally(failure -> new ConsumerGroupHeartbeatResponseData()
                        .setErrorCode(GroupErrors.ofServerAssigned(failure).code())
                        .setErrorMessage(KafkaErrors.message(failure)));
    }

    private static KafkaGroupService.Heartbeat parse(
            RequestContext context, String member, ConsumerGroupHeartbeatRequestData request) {
        validate(request);
        List<GroupService.Partitions> owned = request.topicPartitions() == null
                ? null
                : request.topicPartitions().stream()
                        .map(topic -> new GroupService.Partitions(TopicLookup.id(topic.topicId()), topic.partitions()))
                        .toList();
        return new KafkaGroupService.Heartbeat(
                request.groupId(),
                member,
                orEmpty(request.instanceId()),
                request.memberEpoch(),
                GroupFields.consumer(context, request.rackId()),
                request.rebalanceTimeoutMs() < 0 ? null : Duration.ofMillis(request.rebalanceTimeoutMs()),
                request.subscribedTopicNames(),
                request.subscribedTopicRegex(),
                request.serverAssignor(),
                owned);
    }

    private static void validate(ConsumerGroupHeartbeatRequestData request) {
        int epoch = request.memberEpoch();
        require(epoch >= KafkaGroupService.TEMPORARY_LEAVE_EPOCH, "member epoch: " + epoch + " (expected: >= -2)");
        require(!"".equals(request.instanceId()), "The instance id must not be empty.");
        if (epoch == KafkaGroupService.JOIN_EPOCH) {
            require(request.rebalanceTimeoutMs() >= 0, "A joining member must specify its rebalance timeout.");
            require(
                    List.of().equals(request.topicPartitions()),
                    "A joining member must send an empty list of partitions.");
            require(
                    request.subscribedTopicNames() != null || request.subscribedTopicRegex() != null,
                    "A joining member must subscribe to topics or to a regular expression.");
        } else if (epoch == KafkaGroupService.TEMPORARY_LEAVE_EPOCH) {
            require(request.instanceId() != null, "Only a static member can leave temporarily.");
        }
    }

    private static ConsumerGroupHeartbeatResponseData response(
            String member, KafkaGroupService.HeartbeatResult result) {
        ConsumerGroupHeartbeatResponseData response = new ConsumerGroupHeartbeatResponseData()
                .setMemberId(member)
                .setMemberEpoch(result.epoch())
                .setHeartbeatIntervalMs((int) result.interval().toMillis());
        if (result.assignment() != null) {
            response.setAssignment(new Assignment()
                    .setTopicPartitions(result.assignment().stream()
                            .map(topic -> new TopicPartitions()
                                    .setTopicId(TopicLookup.uuid(topic.topic()))
                                    .setPartitions(topic.partitions()))
                            .toList()));
        }
        return response;
    }
}
