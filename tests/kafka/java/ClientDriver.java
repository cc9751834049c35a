import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.AdminClient;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/** Drives the version of Kafka's Java client that is on the class path. */
final class ClientDriver extends Driver {

    public static void main(String[] args) throws Exception {
        new ClientDriver().run();
    }

    @Override
    String version() {
        try (InputStream file = AdminClient.class.getResourceAsStream("/kafka/kafka-version.properties")) {
            Properties properties = new Properties();
            properties.load(file);
            return properties.getProperty("version");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    void create(Map<String, Object> config, NewTopic topic) throws Exception {
        try (AdminClient admin = AdminClient.create(config)) {
            admin.createTopics(List.of(topic)).all().get();
        }
    }

    @Override
    void produce(Map<String, Object> config, List<ProducerRecord<byte[], byte[]>> records) throws Exception {
        try (KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(config)) {
            for (Future<?> sent : records.stream().map(producer::send).toList()) {
                sent.get();
            }
        }
    }

    @Override
    void consume(Map<String, Object> config, List<String> topics, Future<?> stop) {
        try (KafkaConsumer<byte[], byte[]> consumer = new KafkaConsumer<>(config)) {
            consumer.subscribe(topics);
            while (!stop.isDone()) {
                consumer.poll(Duration.ofMillis(100)).forEach(Driver::emit);
            }
        }
    }
}
