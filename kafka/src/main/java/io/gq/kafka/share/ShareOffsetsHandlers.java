package io.gq.kafka.share;

import static io.gq.kafka.group.GroupFields.groupId;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.gq.core.ErrorCode;
import io.gq.core.TopicId;
import io.gq.core.service.ShareGroupService;
import io.gq.core.service.ShareGroupService.Progress;
import io.gq.kafka.api.Futures;
import io.gq.kafka.api.KafkaErrors;
import io.gq.kafka.api.RequestContext;
import io.gq.kafka.api.TopicLookup;
import io.gq.kafka.group.GroupErrors;
import io.gq.kafka.group.ResolvedTopic;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestPartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData.AlterShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData.AlterShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData.DeleteShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData.DeleteShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** DescribeShareGroupOffsets, AlterShareGroupOffsets and DeleteShareGroupOffsets. */
record ShareOffsetsHandlers(ShareGroupService shares, TopicLookup topics) {

    CompletableFuture<DescribeShareGroupOffsetsResponseData> describe(
            RequestContext context, DescribeShareGroupOffsetsRequestData request) {
        return Futures.each(
                        new LinkedHashSet<>(request.groups()),
                        group -> shares.progress(context.principal(), groupId(group.groupId()))
                                .thenApply(progress -> described(context, group, progress)),
                        (group, failure) -> new DescribeShareGroupOffsetsResponseGroup()
                                .setGroupId(group.groupId())
                                .setErrorCode(
                                        GroupErrors.ofServerAssigned(failure).code())
                                .setErrorMessage(KafkaErrors.message(failure)))
                .thenApply(groups -> new DescribeShareGroupOffsetsResponseData().setGroups(groups));
    }

    private DescribeShareGroupOffsetsResponseGroup described(
            RequestContext context, DescribeShareGroupOffsetsRequestGroup group, List<Progress> progress) {
        Map<String, Map<Integer, Progress>> known = new TreeMap<>();
        progress.forEach(one -> known.computeIfAbsent(one.topic(), name -> new TreeMap<>())
                .put(one.partition().index(), one));
        Map<String, Collection<Integer>> requested = new LinkedHashMap<>();
        if (group.topics() == null) {
            known.forEach((name, partitions) -> requested.put(name, partitions.keySet()));
        } else {
            group.topics().forEach(topic -> requested.put(topic.topicName(), topic.partitions()));
        }
        var response = new DescribeShareGroupOffsetsResponseGroup().setGroupId(group.groupId());
        requested.forEach((name, indexes) -> {
            Map<Integer, Progress> partitions = known.getOrDefault(name, Map.of());
            response.topics()
                    .add(new DescribeShareGroupOffsetsResponseTopic()
                            .setTopicName(name)
                            .setTopicId(
                                    ResolvedTopic.byName(topics, context, name).uuid())
                            .setPartitions(indexes.stream()
                                    .map(index -> partition(index, partitions.get(index)))
                                    .toList()));
        });
        return response;
    }

    private static DescribeShareGroupOffsetsResponsePartition partition(int index, @Nullable Progress progress) {
        return new DescribeShareGroupOffsetsResponsePartition()
                .setPartitionIndex(index)
                .setLeaderEpoch(-1)
                .setStartOffset(progress == null ? -1 : progress.startOffset())
                .setLag(progress == null ? -1 : progress.lag());
    }

    CompletableFuture<AlterShareGroupOffsetsResponseData> alter(
            RequestContext context, AlterShareGroupOffsetsRequestData request) {
        String group = groupId(request.groupId());
        return Futures.all(request.topics().stream()
                        .map(topic -> reset(context, group, topic))
                        .toList())
                .thenApply(results -> {
                    var response = new AlterShareGroupOffsetsResponseData();
                    response.responses().addAll(results);
                    return response;
                });
    }

    private CompletableFuture<AlterShareGroupOffsetsResponseTopic> reset(
            RequestContext context, String group, AlterShareGroupOffsetsRequestTopic requested) {
        ResolvedTopic topic = ResolvedTopic.byName(topics, context, requested.topicName());
        var response = new AlterShareGroupOffsetsResponseTopic()
                .setTopicName(requested.topicName())
                .setTopicId(topic.uuid());
        Map<Integer, Long> offsets = new HashMap<>();
        for (AlterShareGroupOffsetsRequestPartition partition : requested.partitions()) {
            Errors error =
                    partition.startOffset() < 0 ? Errors.INVALID_REQUEST : topic.errorOf(partition.partitionIndex());
            response.partitions()
                    .add(new AlterShareGroupOffsetsResponsePartition()
                            .setPartitionIndex(partition.partitionIndex())
                            .setErrorCode(error.code()));
            if (error == Errors.NONE) {
                offsets.put(partition.partitionIndex(), partition.startOffset());
            }
        }
        return offsets.isEmpty()
                ? completedFuture(response)
                : shares.resetOffsets(context.principal(), group, topic.get().id(), offsets)
                        .thenApply(done -> response);
    }

    CompletableFuture<DeleteShareGroupOffsetsResponseData> delete(
            RequestContext context, DeleteShareGroupOffsetsRequestData request) {
        String group = groupId(request.groupId());
        return Futures.each(
                        request.topics().stream()
                                .map(DeleteShareGroupOffsetsRequestTopic::topicName)
                                .distinct()
                                .toList(),
                        name -> {
                            TopicId id =
                                    topics.byName(context.principal(), name).id();
                            return shares.deleteOffsets(context.principal(), group, id)
                                    .thenApply(done -> new DeleteShareGroupOffsetsResponseTopic()
                                            .setTopicName(name)
                                            .setTopicId(TopicLookup.uuid(id)));
                        },
                        ShareOffsetsHandlers::notDeleted)
                .thenApply(results -> new DeleteShareGroupOffsetsResponseData().setResponses(results));
    }

    /** Any failure but an unknown topic concerns the group, and so fails the entire request. */
    private static DeleteShareGroupOffsetsResponseTopic notDeleted(String topic, Throwable failure) {
        if (!KafkaErrors.is(failure, ErrorCode.UNKNOWN_TOPIC)) {
            throw new CompletionException(failure);
        }
        return new DeleteShareGroupOffsetsResponseTopic()
                .setTopicName(topic)
                .setErrorCode(Errors.UNKNOWN_TOPIC_OR_PARTITION.code())
                .setErrorMessage(KafkaErrors.message(failure));
    }
}
