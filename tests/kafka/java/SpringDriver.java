import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.springframework.kafka.core.DefaultKafkaConsumerFactory;
import org.springframework.kafka.core.DefaultKafkaProducerFactory;
import org.springframework.kafka.core.KafkaAdmin;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.listener.ContainerProperties;
import org.springframework.kafka.listener.KafkaMessageListenerContainer;
import org.springframework.kafka.listener.MessageListener;

/** Drives Spring Kafka's admin, template and listener container. */
final class SpringDriver extends Driver {

    public static void main(String[] args) throws Exception {
        new SpringDriver().run();
    }

    @Override
    String version() {
        return KafkaTemplate.class.getPackage().getImplementationVersion();
    }

    @Override
    void create(Map<String, Object> config, NewTopic topic) {
        new KafkaAdmin(config).createOrModifyTopics(topic);
    }

    @Override
    void produce(Map<String, Object> config, List<ProducerRecord<byte[], byte[]>> records) throws Exception {
        DefaultKafkaProducerFactory<byte[], byte[]> factory = new DefaultKafkaProducerFactory<>(config);
        try {
            KafkaTemplate<byte[], byte[]> template = new KafkaTemplate<>(factory);
            for (Future<?> sent : records.stream().map(template::send).toList()) {
                sent.get();
            }
        } finally {
            factory.destroy();
        }
    }

    @Override
    void consume(Map<String, Object> config, List<String> topics, Future<?> stop) throws Exception {
        ContainerProperties properties = new ContainerProperties(topics.toArray(String[]::new));
        properties.setMessageListener((MessageListener<byte[], byte[]>) Driver::emit);
        var container = new KafkaMessageListenerContainer<>(new DefaultKafkaConsumerFactory<>(config), properties);
        container.start();
        stop.get();
        container.stop();
    }
}
