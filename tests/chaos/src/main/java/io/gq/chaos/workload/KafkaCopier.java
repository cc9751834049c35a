package io.gq.chaos.workload;

import io.gq.it.load.Pace;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;

/** A consume-transform-produce loop with Kafka's clients, which commits each batch of copies together with its input offsets. */
record KafkaCopier(KafkaClients clients, TransactionalTopics topics, Pace pace) {

    private static final Duration INTERVAL = Duration.ofMillis(300);

    /** Copies until it is stopped or a call fails. The next call resumes from the committed offsets with new clients. */
    void copyWhile(BooleanSupplier running) {
        Producer<String, String> producer = clients.producer(topics.group());
        Consumer<String, String> consumer = clients.member(topics.group());
        try {
            producer.initTransactions();
            consumer.subscribe(List.of(topics.topic()));
            while (running.getAsBoolean()) {
                long startNs = System.nanoTime();
                ConsumerRecords<String, String> records = consumer.poll(Workers.POLL);
                if (!records.isEmpty()) {
                    producer.beginTransaction();
                    for (var record : records) {
                        var unused = producer.send(new ProducerRecord<>(topics.copyTopic(), record.value()));
                    }
                    producer.sendOffsetsToTransaction(records.nextOffsets(), consumer.groupMetadata());
                    producer.commitTransaction();
                }
                var unused = pace.next(startNs, INTERVAL.toNanos());
            }
        } finally {
            producer.close(Duration.ZERO);
            consumer.close(CloseOptions.timeout(Workers.POLL));
        }
    }
}
