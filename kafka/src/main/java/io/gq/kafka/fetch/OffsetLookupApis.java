package io.gq.kafka.fetch;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.gq.core.service.FetchService.At;
import io.gq.core.service.FetchService.Listed;
import io.gq.core.service.FetchService.OffsetQuery;
import io.gq.core.service.Isolation;
import io.gq.core.service.ReadLevel;
import io.gq.core.service.TopicSpec;
import io.gq.kafka.api.ApiRegistry;
import io.gq.kafka.api.Duplicates;
import io.gq.kafka.api.Futures;
import io.gq.kafka.api.KafkaEnvironment;
import io.gq.kafka.api.KafkaErrors;
import io.gq.kafka.api.RequestContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.EpochEndOffset;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.OffsetForLeaderTopicResult;
import org.apache.kafka.common.protocol.Errors;

/** ListOffsets and OffsetForLeaderEpoch. Both are linearizable: clients act on the end of a log, and a deposed leader's end is stale. */
public final class OffsetLookupApis {
    private static final long LATEST = -1;
    private static final long EARLIEST = -2;
    private static final long MAX_TIMESTAMP = -3;
    private static final long EARLIEST_LOCAL = -4;
    private static final long LATEST_TIERED = -5;
    private static final long EARLIEST_PENDING_UPLOAD = -6;

    /** The first version of ListOffsets that has each special timestamp. */
    private static final Map<Long, Integer> VERSIONS_MIN = Map.of(
            LATEST, 1, EARLIEST, 1, MAX_TIMESTAMP, 7, EARLIEST_LOCAL, 8, LATEST_TIERED, 9, EARLIEST_PENDING_UPLOAD, 11);

    private static final int LEADER_EPOCH_VERSION_MIN = 4;

    private final KafkaEnvironment env;

    private OffsetLookupApis(KafkaEnvironment env) {
        this.env = env;
    }

    public static void register(ApiRegistry apis, KafkaEnvironment env) {
        OffsetLookupApis handlers = new OffsetLookupApis(env);
        apis.add(ListOffsetsRequestData.class, 1, 11, KafkaErrors::ofRead, handlers::listOffsets);
        apis.add(OffsetForLeaderEpochRequestData.class, 2, 4, KafkaErrors::ofRead, handlers::endOffsets);
    }

    private CompletableFuture<ListOffsetsResponseData> listOffsets(
            RequestContext context, ListOffsetsRequestData request) {
        Duplicates<Map.Entry<String, Integer>> duplicates = new Duplicates<>(request.topics().stream()
                .flatMap(topic -> topic.partitions().stream()
                        .map(partition -> Map.entry(topic.name(), partition.partitionIndex()))));
        Isolation isolation = Isolations.of(request.isolationLevel());
        List<CompletableFuture<ListOffsetsTopicResponse>> topics = new ArrayList<>();
        for (ListOffsetsTopic topic : request.topics()) {
            topics.add(Futures.each(
                            topic.partitions(),
                            partition -> {
                                duplicates.reject(Map.entry(topic.name(), partition.partitionIndex()));
                                return listOffset(context, topic.name(), partition, isolation);
                            },
                            (partition, failure) -> new ListOffsetsPartitionResponse()
                                    .setPartitionIndex(partition.partitionIndex())
                                    .setErrorCode(errorCode(failure)))
                    .thenApply(results -> new ListOffsetsTopicResponse()
                            .setName(topic.name())
                            .setPartitions(results.stream().distinct().toList())));
        }
        return Futures.all(topics).thenApply(new ListOffsetsResponseData()::setTopics);
    }

    private CompletableFuture<ListOffsetsPartitionResponse> listOffset(
            RequestContext context, String topic, ListOffsetsPartition partition, Isolation isolation) {
        long timestamp = partition.timestamp();
        if (timestamp < 0 && context.version() < VERSIONS_MIN.getOrDefault(timestamp, Integer.MAX_VALUE)) {
            throw Errors.UNSUPPORTED_VERSION.exception();
        }
        return lookUp(
                        context,
                        topic,
                        partition.partitionIndex(),
                        partition.currentLeaderEpoch(),
                        position(timestamp),
                        isolation)
                .thenApply(listed -> {
                    ListOffsetsPartitionResponse result =
                            new ListOffsetsPartitionResponse().setPartitionIndex(partition.partitionIndex());
                    // If no record matches, the service returns the high watermark and Kafka returns -1.
                    if ((timestamp < 0 && timestamp != MAX_TIMESTAMP) || listed.timestampMs() >= 0) {
                        result.setOffset(listed.offset()).setTimestamp(listed.timestampMs());
                    }
                    // Earlier records may be from earlier terms, so their epoch stays unknown.
                    return timestamp == LATEST && context.version() >= LEADER_EPOCH_VERSION_MIN
                            ? result.setLeaderEpoch((int) listed.term())
                            : result;
                });
    }

    private static At position(long timestamp) {
        if (timestamp >= 0) {
            return new At.Timestamp(timestamp);
        }
        if (timestamp == MAX_TIMESTAMP) {
            return new At.MaxTimestamp();
        }
        if (timestamp == EARLIEST_LOCAL) {
            return new At.EarliestLocal();
        }
        if (timestamp == LATEST_TIERED) {
            return new At.LatestTiered();
        }
        if (timestamp == EARLIEST_PENDING_UPLOAD) {
            return new At.EarliestPendingUpload();
        }
        return timestamp == LATEST ? new At.Latest() : new At.Earliest();
    }

    private CompletableFuture<OffsetForLeaderEpochResponseData> endOffsets(
            RequestContext context, OffsetForLeaderEpochRequestData request) {
        List<CompletableFuture<OffsetForLeaderTopicResult>> topics = new ArrayList<>();
        for (OffsetForLeaderTopic topic : request.topics()) {
            topics.add(Futures.each(
                            topic.partitions(),
                            partition -> endOffset(context, topic.topic(), partition),
                            (partition, failure) -> new EpochEndOffset()
                                    .setPartition(partition.partition())
                                    .setErrorCode(errorCode(failure)))
                    .thenApply(new OffsetForLeaderTopicResult().setTopic(topic.topic())::setPartitions));
        }
        return Futures.all(topics).thenApply(results -> {
            OffsetForLeaderEpochResponseData response = new OffsetForLeaderEpochResponseData();
            response.topics().addAll(results);
            return response;
        });
    }

    /**
     * Consumers ask after a leader change whether what they read was truncated. That happens only if the cluster has lost committed records.
     * An epoch or offset of -1 would make them reset their position, which may skip more than it saves. Terms start at 1, so epoch 0 comes
     * from Kafka and is no evidence of a truncation.
     */
    private CompletableFuture<EpochEndOffset> endOffset(
            RequestContext context, String topic, OffsetForLeaderPartition partition) {
        return lookUp(
                        context,
                        topic,
                        partition.partition(),
                        partition.currentLeaderEpoch(),
                        partition.leaderEpoch() < 1 ? new At.Latest() : new At.TermEnd(partition.leaderEpoch()),
                        Isolation.READ_UNCOMMITTED)
                .thenApply(listed -> new EpochEndOffset()
                        .setPartition(partition.partition())
                        .setLeaderEpoch(partition.leaderEpoch() < 0 ? (int) listed.term() : partition.leaderEpoch())
                        .setEndOffset(listed.offset()));
    }

    private CompletableFuture<Listed> lookUp(
            RequestContext context, String topic, int partition, int clientEpoch, At at, Isolation isolation) {
        TopicSpec spec = env.topics().spec(topic);
        LeaderEpochs.check(env.services().cluster(), context, spec, partition, clientEpoch);
        return env.services()
                .fetch()
                .listOffsets(
                        context.principal(),
                        List.of(new OffsetQuery(spec, partition, at, isolation)),
                        ReadLevel.LINEARIZABLE)
                .thenApply(results -> results.get(0))
                .thenCompose(listed -> listed.error() == null ? completedFuture(listed) : failedFuture(listed.error()));
    }

    private short errorCode(Throwable failure) {
        env.metrics().failed(failure);
        return KafkaErrors.ofRead(failure).code();
    }
}
