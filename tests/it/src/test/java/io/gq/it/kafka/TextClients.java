package io.gq.it.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Kafka's Java clients with text keys and values. */
final class TextClients {
    private TextClients() {}

    static KafkaProducer<String, String> producer(String bootstrap, Map<String, ?> settings) {
        return new KafkaProducer<>(with(bootstrap, settings), new StringSerializer(), new StringSerializer());
    }

    /** Returns a consumer at offset 0 of partition 0 that fails instead of resetting its position. */
    static KafkaConsumer<String, String> consumer(String bootstrap, String topic, Map<String, ?> settings) {
        Map<String, Object> all = with(bootstrap, settings);
        all.put("auto.offset.reset", "none");
        all.put("fetch.max.wait.ms", 20);
        KafkaConsumer<String, String> consumer =
                new KafkaConsumer<>(all, new StringDeserializer(), new StringDeserializer());
        consumer.assign(List.of(new TopicPartition(topic, 0)));
        consumer.seek(new TopicPartition(topic, 0), 0);
        return consumer;
    }

    /** Polls until the consumer's position has reached the offset. */
    static List<ConsumerRecord<String, String>> readTo(KafkaConsumer<String, String> consumer, long offset) {
        List<ConsumerRecord<String, String>> records = new ArrayList<>();
        await().pollInSameThread()
                .pollInterval(Duration.ofMillis(1))
                .atMost(Duration.ofSeconds(60))
                .until(() -> {
                    consumer.poll(Duration.ofMillis(50)).forEach(records::add);
                    return consumer.position(consumer.assignment().iterator().next()) >= offset;
                });
        return records;
    }

    /** @param headers names and values, alternating */
    static ProducerRecord<String, String> record(String topic, String value, String... headers) {
        ProducerRecord<String, String> record = new ProducerRecord<>(topic, 0, null, value);
        for (int i = 0; i < headers.length; i += 2) {
            record.headers().add(headers[i], headers[i + 1].getBytes(UTF_8));
        }
        return record;
    }

    private static Map<String, Object> with(String bootstrap, Map<String, ?> settings) {
        Map<String, Object> all = new HashMap<>(settings);
        all.put("bootstrap.servers", bootstrap);
        return all;
    }
}
