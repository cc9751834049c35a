package io.gq.chaos.workload;

import io.gq.core.TopicPartition;
import io.gq.testing.history.TransactionHistory.End;
import io.gq.testing.history.TransactionHistory.Seen;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.IsolationLevel;

/** Reads partitions from their start with Kafka's consumer and {@code read_committed}. */
record KafkaTopicRead(KafkaClients clients, List<TopicPartition> partitions) {

    /** Returns what it has read by the time it is stopped. */
    List<Seen> follow(BooleanSupplier running) {
        List<Seen> records = new ArrayList<>();
        try (Consumer<String, String> consumer = open()) {
            while (running.getAsBoolean()) {
                consumer.poll(Workers.POLL).forEach(record -> records.add(seen("kafka-reader", record)));
            }
        }
        return records;
    }

    /** Waits until no transaction is open. If one stays open, the result shows it. */
    Map<TopicPartition, End> stableEnds() {
        Map<TopicPartition, End> ends = new HashMap<>();
        try (var committed = clients.consumer(IsolationLevel.READ_COMMITTED);
                var uncommitted = clients.consumer(IsolationLevel.READ_UNCOMMITTED)) {
            var unused = Workers.await(() -> {
                var high = uncommitted.endOffsets(kafkaPartitions());
                var stable = committed.endOffsets(kafkaPartitions());
                partitions.forEach(one -> ends.put(one, new End(stable.get(kafka(one)), high.get(kafka(one)))));
                return ends.values().stream().allMatch(End::stable);
            });
        }
        return ends;
    }

    List<Seen> upTo(Map<TopicPartition, End> ends) {
        List<Seen> records = new ArrayList<>();
        long deadlineNs = System.nanoTime() + Workers.PATIENCE.toNanos();
        try (Consumer<String, String> consumer = open()) {
            while (partitions.stream()
                    .anyMatch(
                            one -> consumer.position(kafka(one)) < ends.get(one).lastStableOffset())) {
                if (System.nanoTime() - deadlineNs >= 0) {
                    throw new IllegalStateException("The final read did not reach " + ends + ".");
                }
                consumer.poll(Workers.POLL).forEach(record -> records.add(seen("kafka-final", record)));
            }
        }
        return records;
    }

    private Consumer<String, String> open() {
        Consumer<String, String> consumer = clients.consumer(IsolationLevel.READ_COMMITTED);
        consumer.assign(kafkaPartitions());
        return consumer;
    }

    private List<org.apache.kafka.common.TopicPartition> kafkaPartitions() {
        return partitions.stream().map(KafkaTopicRead::kafka).toList();
    }

    private static org.apache.kafka.common.TopicPartition kafka(TopicPartition partition) {
        return new org.apache.kafka.common.TopicPartition(partition.topic(), partition.partition());
    }

    private static Seen seen(String reader, ConsumerRecord<String, String> record) {
        TopicPartition partition = new TopicPartition(record.topic(), record.partition());
        return new Seen(reader, partition, record.offset(), record.value(), System.nanoTime());
    }
}
