package io.gq.chaos.workload;

import io.gq.client.GqClient;
import io.gq.client.consumer.ConsumedRecord;
import io.gq.client.consumer.Consumer;
import io.gq.client.consumer.OffsetReset;
import io.gq.core.TopicPartition;
import io.gq.core.service.Isolation;
import io.gq.core.service.ReadLevel;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Reads the committed records of a topic with the SDK. */
final class TopicRead {

    private TopicRead() {}

    /** Returns a consumer that is at the start of every partition. */
    static Consumer open(GqClient client, String topic) {
        Consumer consumer = client.consumer()
                .isolation(Isolation.READ_COMMITTED)
                .start(OffsetReset.EARLIEST)
                .build();
        consumer.assign(consumer.partitionsOf(topic));
        return consumer;
    }

    /** Reads at least up to the last stable offsets at the time of the call. */
    static List<ConsumedRecord> all(GqClient client, String topic) {
        List<ConsumedRecord> records = new ArrayList<>();
        try (Consumer consumer = open(client, topic)) {
            Map<TopicPartition, Long> ends = consumer.endOffsets(consumer.partitionsOf(topic), ReadLevel.LINEARIZABLE);
            long deadlineNs = System.nanoTime() + Workers.PATIENCE.toNanos();
            while (ends.entrySet().stream().anyMatch(end -> consumer.position(end.getKey()) < end.getValue())) {
                if (System.nanoTime() - deadlineNs >= 0) {
                    throw new IllegalStateException("The read of " + topic + " did not reach " + ends + ".");
                }
                consumer.poll(Workers.POLL).forEach(records::add);
            }
        }
        return records;
    }
}
