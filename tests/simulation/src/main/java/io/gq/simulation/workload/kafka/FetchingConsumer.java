package io.gq.simulation.workload.kafka;

import static io.gq.simulation.workload.client.Checks.require;

import com.google.protobuf.ByteString;
import io.gq.core.TopicPartition;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.workload.client.StoredRecord;
import io.gq.simulation.workload.client.Topic;
import io.gq.simulation.world.Draw;
import io.gq.testing.history.HistoryRecorder;
import io.gq.testing.history.Read;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.jspecify.annotations.Nullable;

/** Follows a partition as Kafka's consumer does: it finds the leader in Kafka's metadata, and asks each new one about truncation. */
final class FetchingConsumer {

    private static final int WAIT_MS = 2_000;
    private static final int CONSUMER = -1;

    private final KafkaCalls calls;
    private final Topic topic;
    private final TopicPartition partition;
    private final String name;
    private final HistoryRecorder history;
    private final Map<Integer, Integer> leadersByEpoch;
    private @Nullable MetadataResponsePartition leader;
    private long position;
    private int lastBatchEpoch = -1;

    /** @param leadersByEpoch shared by the partition's consumers */
    FetchingConsumer(
            Router router,
            Topic topic,
            TopicPartition partition,
            String name,
            HistoryRecorder history,
            Map<Integer, Integer> leadersByEpoch) {
        this.calls = new KafkaCalls(router);
        this.topic = topic;
        this.partition = partition;
        this.name = name;
        this.history = history;
        this.leadersByEpoch = leadersByEpoch;
    }

    long position() {
        return position;
    }

    void step() {
        MetadataResponsePartition current = leader != null ? leader : findLeader();
        leader = null;
        if (Draw.oneIn(calls.router().stage().random(), 4)) {
            listEnd(current);
        } else {
            fetch(current);
        }
        leader = current;
    }

    private MetadataResponsePartition findLeader() {
        int node = calls.router().anyBroker();
        MetadataRequestData request = new MetadataRequestData()
                .setAllowAutoTopicCreation(false)
                .setTopics(List.of(new MetadataRequestTopic().setName(topic.name())));
        AbstractResponse response = calls.exchange(node, request, calls.version(7, 12), Router.ATTEMPT);
        MetadataResponseTopic described =
                ((MetadataResponseData) response.data()).topics().find(topic.name());
        // librdkafka fails its buffered records for a topic that is reported as unknown.
        require(described.errorCode() == Errors.NONE.code(), "Broker %s describes the topic as %s.", node, described);
        MetadataResponsePartition found = described.partitions().get(partition.partition());
        if (found.errorCode() != Errors.NONE.code()) {
            throw KafkaFailures.of(Errors.forCode(found.errorCode()), response);
        }
        int known = leadersByEpoch.computeIfAbsent(found.leaderEpoch(), epoch -> found.leaderId());
        require(known == found.leaderId(), "Broker %s reports %s, but %s has led that epoch.", node, found, known);
        if (lastBatchEpoch >= 0) {
            checkNotTruncated(found);
        }
        return found;
    }

    private void checkNotTruncated(MetadataResponsePartition current) {
        OffsetForLeaderEpochRequestData request = new OffsetForLeaderEpochRequestData().setReplicaId(CONSUMER);
        request.topics()
                .add(new OffsetForLeaderTopic()
                        .setTopic(topic.name())
                        .setPartitions(List.of(new OffsetForLeaderPartition()
                                .setPartition(partition.partition())
                                .setCurrentLeaderEpoch(current.leaderEpoch())
                                .setLeaderEpoch(lastBatchEpoch))));
        var response = (OffsetForLeaderEpochResponseData) calls.at(current.leaderId(), request, calls.version(2, 4));
        long end = response.topics().find(topic.name()).partitions().get(0).endOffset();
        require(end >= position, "Epoch %s of %s ends at %s, before %s.", lastBatchEpoch, partition, end, position);
    }

    private void listEnd(MetadataResponsePartition current) {
        long invokeNs = history.now();
        ListOffsetsRequestData request = new ListOffsetsRequestData()
                .setReplicaId(CONSUMER)
                .setTopics(List.of(new ListOffsetsTopic()
                        .setName(topic.name())
                        .setPartitions(List.of(new ListOffsetsPartition()
                                .setPartitionIndex(partition.partition())
                                .setCurrentLeaderEpoch(current.leaderEpoch())
                                .setTimestamp(ListOffsetsRequest.LATEST_TIMESTAMP)))));
        var response = (ListOffsetsResponseData) calls.at(current.leaderId(), request, calls.version(1, 11));
        long end = response.topics().get(0).partitions().get(0).offset();
        history.end(name, partition, invokeNs, end);
        calls.router().stage().note(partition + " ends at " + end);
    }

    private void fetch(MetadataResponsePartition current) {
        FetchRequestData request = new FetchRequestData()
                .setMaxWaitMs(WAIT_MS)
                .setMinBytes(1)
                .setTopics(List.of(new FetchTopic()
                        .setTopic(topic.name())
                        .setTopicId(KafkaCalls.id(topic))
                        .setPartitions(List.of(new FetchPartition()
                                .setPartition(partition.partition())
                                .setCurrentLeaderEpoch(current.leaderEpoch())
                                .setFetchOffset(position)
                                .setPartitionMaxBytes(
                                        Draw.oneOf(calls.router().stage().random(), List.of(500, 1 << 20)))))));
        var response = (FetchResponseData) calls.at(current.leaderId(), request, calls.version(4, 18));
        var records =
                (MemoryRecords) response.responses().get(0).partitions().get(0).records();
        long from = position;
        for (StoredRecord record : StoredRecord.in(ByteString.copyFrom(records.buffer()), position, Long.MAX_VALUE)) {
            history.read(new Read(name, partition, record.offset(), record.value(), false));
            position = record.offset() + 1;
        }
        records.batches().forEach(batch -> lastBatchEpoch = batch.partitionLeaderEpoch());
        calls.router().stage().note("fetched " + partition + " [" + from + ", " + position + ")");
    }
}
