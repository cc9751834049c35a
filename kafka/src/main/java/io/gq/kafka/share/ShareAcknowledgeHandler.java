package io.gq.kafka.share;

import io.gq.core.service.ShareGroupService;
import io.gq.core.service.ShareGroupService.Member;
import io.gq.core.service.ShareGroupService.Partition;
import io.gq.kafka.api.ApiHandler;
import io.gq.kafka.api.RequestContext;
import io.gq.kafka.api.TopicLookup;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgePartition;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgeTopic;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData.LeaderIdAndEpoch;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData.PartitionData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData.ShareAcknowledgeTopicResponse;
import org.apache.kafka.common.protocol.Errors;

/** ShareAcknowledge. */
record ShareAcknowledgeHandler(ShareGroupService shares, ShareSessions sessions)
        implements ApiHandler<ShareAcknowledgeRequestData> {

    @Override
    public CompletableFuture<ShareAcknowledgeResponseData> handle(
            RequestContext context, ShareAcknowledgeRequestData request) {
        Member member = ShareSessions.member(request.groupId(), request.memberId());
        int epoch = request.shareSessionEpoch();
        if (epoch == ShareSessions.OPEN_EPOCH) {
            throw Errors.INVALID_SHARE_SESSION_EPOCH.exception();
        }
        Set<Partition> named = new LinkedHashSet<>();
        Acknowledgements acknowledgements = new Acknowledgements(request.isRenewAck());
        for (AcknowledgeTopic topic : request.topics()) {
            for (AcknowledgePartition requested : topic.partitions()) {
                Partition partition = new Partition(TopicLookup.id(topic.topicId()), requested.partitionIndex());
                named.add(partition);
                requested
                        .acknowledgementBatches()
                        .forEach(batch -> acknowledgements.add(
                                partition, batch.firstOffset(), batch.lastOffset(), batch.acknowledgeTypes()));
            }
        }
        // This call authorizes the request, so it precedes any change to the session.
        Duration lock = shares.lockDuration(context.principal(), member.group(), named);
        sessions.advance(member, epoch, Set.of(), Set.of());
        return acknowledgements
                .apply(shares, context.principal(), member, epoch)
                .thenApply(results -> response(named, results).setAcquisitionLockTimeoutMs((int) lock.toMillis()));
    }

    private static ShareAcknowledgeResponseData response(
            Set<Partition> partitions, List<Acknowledgements.Result> results) {
        ShareAcknowledgeResponseData response = new ShareAcknowledgeResponseData();
        Map<Partition, PartitionData> entries = new HashMap<>();
        for (Partition partition : partitions) {
            Uuid topic = TopicLookup.uuid(partition.topic());
            if (response.responses().find(topic) == null) {
                response.responses().add(new ShareAcknowledgeTopicResponse().setTopicId(topic));
            }
            PartitionData entry = new PartitionData()
                    .setPartitionIndex(partition.index())
                    .setCurrentLeader(new LeaderIdAndEpoch().setLeaderId(-1).setLeaderEpoch(-1));
            response.responses().find(topic).partitions().add(entry);
            entries.put(partition, entry);
        }
        results.forEach(result -> entries.get(result.partition())
                .setErrorCode(result.error().code())
                .setErrorMessage(result.message()));
        return response;
    }
}
