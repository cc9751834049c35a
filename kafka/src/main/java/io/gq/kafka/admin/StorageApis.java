package io.gq.kafka.admin;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.gq.core.TopicName;
import io.gq.core.TopicPartition;
import io.gq.core.service.StorageService;
import io.gq.kafka.api.ApiRegistry;
import io.gq.kafka.api.Futures;
import io.gq.kafka.api.KafkaEnvironment;
import io.gq.kafka.api.KafkaErrors;
import io.gq.kafka.api.RequestContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData.AlterReplicaLogDirPartitionResult;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData.AlterReplicaLogDirTopicResult;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsPartitionResult;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsTopicResult;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsPartition;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsTopic;
import org.apache.kafka.common.protocol.Errors;

/** DeleteRecords, DescribeLogDirs and AlterReplicaLogDirs. */
public final class StorageApis {
    private static final long HIGH_WATERMARK = -1;

    private final KafkaEnvironment env;
    private final StorageService storage;

    private StorageApis(KafkaEnvironment env) {
        this.env = env;
        this.storage = env.services().storage();
    }

    public static void register(ApiRegistry apis, KafkaEnvironment env) {
        StorageApis handlers = new StorageApis(env);
        apis.add(DeleteRecordsRequestData.class, 0, 2, KafkaErrors::ofPartition, handlers::deleteRecords);
        apis.add(DescribeLogDirsRequestData.class, 1, 5, KafkaErrors::ofCluster, handlers::describeLogDirs);
        apis.add(AlterReplicaLogDirsRequestData.class, 1, 2, KafkaErrors::ofCluster, handlers::alterLogDirs);
    }

    private CompletableFuture<DeleteRecordsResponseData> deleteRecords(
            RequestContext context, DeleteRecordsRequestData request) {
        DeleteRecordsResponseData response = new DeleteRecordsResponseData();
        List<CompletableFuture<Void>> topics = new ArrayList<>();
        for (DeleteRecordsTopic topic : request.topics()) {
            DeleteRecordsTopicResult result = new DeleteRecordsTopicResult().setName(topic.name());
            response.topics().add(result);
            topics.add(Futures.each(
                            topic.partitions(),
                            partition -> delete(context, topic.name(), partition),
                            (partition, failure) -> result(partition, -1)
                                    .setErrorCode(
                                            KafkaErrors.ofPartition(failure).code()))
                    .thenAccept(result.partitions()::addAll));
        }
        return Futures.all(topics).thenApply(done -> response);
    }

    private CompletableFuture<DeleteRecordsPartitionResult> delete(
            RequestContext context, String topic, DeleteRecordsPartition partition) {
        OptionalLong before =
                partition.offset() == HIGH_WATERMARK ? OptionalLong.empty() : OptionalLong.of(partition.offset());
        return storage.deleteRecords(context.principal(), env.topics().spec(topic), partition.partitionIndex(), before)
                .thenApply(logStart -> result(partition, logStart));
    }

    private static DeleteRecordsPartitionResult result(DeleteRecordsPartition partition, long logStart) {
        return new DeleteRecordsPartitionResult()
                .setPartitionIndex(partition.partitionIndex())
                .setLowWatermark(logStart);
    }

    private CompletableFuture<DescribeLogDirsResponseData> describeLogDirs(
            RequestContext context, DescribeLogDirsRequestData request) {
        StorageService.Usage usage = storage.usage(context.principal());
        Map<String, DescribeLogDirsTopic> topics = new TreeMap<>();
        new TreeMap<>(usage.replicaBytes()).forEach((replica, bytes) -> {
            if (!TopicName.isInternal(replica.topic()) && isRequested(request, replica)) {
                topics.computeIfAbsent(replica.topic(), name -> new DescribeLogDirsTopic().setName(name))
                        .partitions()
                        .add(new DescribeLogDirsPartition()
                                .setPartitionIndex(replica.partition())
                                .setPartitionSize(bytes));
            }
        });
        return completedFuture(new DescribeLogDirsResponseData()
                .setResults(List.of(new DescribeLogDirsResult()
                        .setLogDir(usage.directory())
                        .setTotalBytes(usage.totalBytes())
                        .setUsableBytes(usage.freeBytes())
                        .setTopics(List.copyOf(topics.values())))));
    }

    /** A broker has one directory, so there is nothing to move. The rollback plans of kafka-reassign-partitions name it nonetheless. */
    private CompletableFuture<AlterReplicaLogDirsResponseData> alterLogDirs(
            RequestContext context, AlterReplicaLogDirsRequestData request) {
        String directory = storage.usage(context.principal()).directory();
        AlterReplicaLogDirsResponseData response = new AlterReplicaLogDirsResponseData();
        for (var target : request.dirs()) {
            Errors error = target.path().equals(directory) ? Errors.NONE : Errors.LOG_DIR_NOT_FOUND;
            for (var topic : target.topics()) {
                var partitions = topic.partitions().stream()
                        .map(index -> new AlterReplicaLogDirPartitionResult()
                                .setPartitionIndex(index)
                                .setErrorCode(error.code()))
                        .toList();
                response.results()
                        .add(new AlterReplicaLogDirTopicResult()
                                .setTopicName(topic.name())
                                .setPartitions(partitions));
            }
        }
        return completedFuture(response);
    }

    private static boolean isRequested(DescribeLogDirsRequestData request, TopicPartition replica) {
        return request.topics() == null
                || request.topics().findAll(replica.topic()).stream()
                        .anyMatch(topic -> topic.partitions().contains(replica.partition()));
    }
}
