import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.IntegerDeserializer;
import org.apache.kafka.common.serialization.IntegerSerializer;

/**
 * Writes numbers to the three partitions of the topic "kafka" until the file "stop" exists, and then requires each once and in order.
 * Arguments: the bootstrap address and the check's working directory.
 */
final class KafkaLoad {

    private static final int PARTITIONS = 3;

    private KafkaLoad() {}

    public static void main(String[] args) throws Exception {
        Path work = Path.of(args[1]);
        Map<String, Object> settings = settings(args[0], work.resolve("keys"));
        int rounds = 0;
        try (var producer = new KafkaProducer<>(settings, new IntegerSerializer(), new IntegerSerializer())) {
            for (; !Files.exists(work.resolve("stop")); rounds++) {
                for (int partition = 0; partition < PARTITIONS; partition++) {
                    producer.send(new ProducerRecord<>("kafka", partition, null, rounds))
                            .get();
                }
                Files.writeString(work.resolve("kafka-started"), "");
                Thread.sleep(100);
            }
        }
        try (var consumer = new KafkaConsumer<>(settings, new IntegerDeserializer(), new IntegerDeserializer())) {
            for (int partition = 0; partition < PARTITIONS; partition++) {
                verify(consumer, new TopicPartition("kafka", partition), rounds);
            }
        }
        System.out.println(rounds * PARTITIONS);
    }

    private static void verify(KafkaConsumer<Integer, Integer> consumer, TopicPartition partition, int count) {
        consumer.assign(List.of(partition));
        consumer.seek(partition, 0);
        long end = consumer.endOffsets(List.of(partition)).get(partition);
        int next = 0;
        while (consumer.position(partition) < end) {
            for (ConsumerRecord<Integer, Integer> record : consumer.poll(Duration.ofSeconds(1))) {
                if (record.value() != next++) {
                    throw new AssertionError(partition + " has " + record.value() + " at offset " + record.offset());
                }
            }
        }
        if (next != count) {
            throw new AssertionError(partition + " has " + next + " records (expected: " + count + ")");
        }
    }

    private static Map<String, Object> settings(String bootstrap, Path keys) throws IOException {
        Map<String, Object> settings = new HashMap<>();
        settings.put("bootstrap.servers", bootstrap);
        settings.put("security.protocol", "SASL_SSL");
        settings.put("ssl.truststore.type", "PEM");
        settings.put("ssl.truststore.location", keys.resolve("ca.crt").toString());
        settings.put("sasl.mechanism", "SCRAM-SHA-256");
        settings.put(
                "sasl.jaas.config",
                "org.apache.kafka.common.security.scram.ScramLoginModule required username=admin password=\""
                        + Files.readString(keys.resolve("admin.password")).strip() + "\";");
        return settings;
    }
}
