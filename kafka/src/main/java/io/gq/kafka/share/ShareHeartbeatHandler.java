package io.gq.kafka.share;

import static io.gq.kafka.group.GroupFields.require;

import io.gq.core.service.KafkaGroupService;
import io.gq.core.service.ShareGroupService;
import io.gq.kafka.api.ApiHandler;
import io.gq.kafka.api.Futures;
import io.gq.kafka.api.KafkaErrors;
import io.gq.kafka.api.RequestContext;
import io.gq.kafka.api.TopicLookup;
import io.gq.kafka.group.GroupErrors;
import io.gq.kafka.group.GroupFields;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData.Assignment;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData.TopicPartitions;

/** ShareGroupHeartbeat. */
record ShareHeartbeatHandler(ShareGroupService shares) implements ApiHandler<ShareGroupHeartbeatRequestData> {

    @Override
    public CompletableFuture<ShareGroupHeartbeatResponseData> handle(
            RequestContext context, ShareGroupHeartbeatRequestData request) {
        return Futures.attempt(() -> shares.heartbeat(context.principal(), parse(context, request)))
                .thenApply(result -> response(request.memberId(), result))
                .exceptionally(failure -> new ShareGroupHeartbeatResponseData()
                        .setErrorCode(GroupErrors.ofServerAssigned(failure).code())
                        .setErrorMessage(KafkaErrors.message(failure)));
    }

    private static ShareGroupService.Heartbeat parse(RequestContext context, ShareGroupHeartbeatRequestData request) {
        int epoch = request.memberEpoch();
        List<String> topics = request.subscribedTopicNames();
        require(epoch >= KafkaGroupService.LEAVE_EPOCH, "member epoch: " + epoch + " (expected: >= -1)");
        require(
                epoch != KafkaGroupService.JOIN_EPOCH || (topics != null && !topics.isEmpty()),
                "A joining member must subscribe to topics.");
        return new ShareGroupService.Heartbeat(
                new ShareGroupService.Member(request.groupId(), request.memberId()),
                epoch,
                GroupFields.consumer(context, request.rackId()),
                topics);
    }

    private static ShareGroupHeartbeatResponseData response(String member, KafkaGroupService.HeartbeatResult result) {
        ShareGroupHeartbeatResponseData response = new ShareGroupHeartbeatResponseData()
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
