package io.gq.it.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gq.core.record.Compression;
import io.gq.core.record.RecordBatchBuilder;
import io.gq.it.cluster.RawKafkaClient;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.record.internal.MemoryRecords;

/** Raw requests for one topic. They carry its name and its id, so that they fit every version. */
record RecordRequests(String topic, Uuid id) {
    static RecordRequests of(String topic) {
        return new RecordRequests(topic, KafkaTestBroker.topicId(topic));
    }

    /** Returns a batch with one record per timestamp. */
    static RecordBatchBuilder batch(long... timestampsMs) {
        RecordBatchBuilder batch = new RecordBatchBuilder(Compression.NONE, 256);
        for (long timestampMs : timestampsMs) {
            batch.append(timestampMs, null, UTF_8.encode("at " + timestampMs), List.of());
        }
        return batch;
    }

    ProduceRequestData produce(int partition, ByteBuffer batch) {
        ProduceRequestData request =
                new ProduceRequestData().setAcks((short) -1).setTimeoutMs(30_000);
        request.topicData()
                .add(new TopicProduceData()
                        .setName(topic)
                        .setTopicId(id)
                        .setPartitionData(List.of(new PartitionProduceData()
                                .setIndex(partition)
                                .setRecords(MemoryRecords.readableRecords(batch)))));
        return request;
    }

    PartitionProduceResponse append(RawKafkaClient client, int partition, ByteBuffer batch) {
        return only(client.call(produce(partition, batch), 12, ProduceResponseData.class));
    }

    static PartitionProduceResponse only(ProduceResponseData response) {
        return response.responses().iterator().next().partitionResponses().get(0);
    }

    /** @param offsets one for each partition, from partition 0 */
    FetchRequestData fetch(long... offsets) {
        List<FetchPartition> partitions = IntStream.range(0, offsets.length)
                .mapToObj(i -> new FetchPartition()
                        .setPartition(i)
                        .setFetchOffset(offsets[i])
                        .setPartitionMaxBytes(1 << 20))
                .toList();
        return new FetchRequestData()
                .setTopics(
                        List.of(new FetchTopic().setTopic(topic).setTopicId(id).setPartitions(partitions)));
    }

    ListOffsetsPartitionResponse listOffset(RawKafkaClient client, int version, long timestamp) {
        ListOffsetsRequestData request = new ListOffsetsRequestData()
                .setReplicaId(-1)
                .setTopics(List.of(new ListOffsetsTopic()
                        .setName(topic)
                        .setPartitions(List.of(new ListOffsetsPartition().setTimestamp(timestamp)))));
        return client.call(request, version, ListOffsetsResponseData.class)
                .topics()
                .get(0)
                .partitions()
                .get(0);
    }
}
