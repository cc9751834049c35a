package io.gq.simulation.workload.kafka;

import io.gq.simulation.workload.client.Topic;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.record.internal.MemoryRecords;

/** Builds Produce requests. */
final class ProduceRequests {

    private static final int BROKER_TIMEOUT_MS = 3_000;

    private ProduceRequests() {}

    /** One batch with {@code acks=all}, for any version. */
    static ProduceRequestData of(Topic topic, int partition, ByteBuffer batch) {
        ProduceRequestData request =
                new ProduceRequestData().setAcks((short) -1).setTimeoutMs(BROKER_TIMEOUT_MS);
        request.topicData()
                .add(new TopicProduceData()
                        .setName(topic.name())
                        .setTopicId(KafkaCalls.id(topic))
                        .setPartitionData(List.of(new PartitionProduceData()
                                .setIndex(partition)
                                .setRecords(MemoryRecords.readableRecords(batch)))));
        return request;
    }
}
