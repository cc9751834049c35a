package io.gq.chaos.workload;

import io.gq.it.cluster.ClusterFixture;
import io.gq.it.load.KafkaConfig;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Creates Kafka's clients for transactions. */
record KafkaClients(ClusterFixture cluster) {

    /** Shorter than some faults, so that transactions also time out and commits have unknown outcomes. */
    private static final int TIMEOUT_MS = 10_000;

    /** Returns a producer that has not initialized its transactions yet. */
    Producer<String, String> producer(String transactionalId) {
        Map<String, Object> config = Map.of(
                "transactional.id", transactionalId,
                "transaction.timeout.ms", TIMEOUT_MS,
                "delivery.timeout.ms", TIMEOUT_MS,
                "max.block.ms", TIMEOUT_MS);
        return new KafkaProducer<>(KafkaConfig.of(cluster, config), new StringSerializer(), new StringSerializer());
    }

    Consumer<String, String> consumer(IsolationLevel isolation) {
        return consumer(isolation, Map.of());
    }

    Consumer<String, String> member(String group) {
        return consumer(
                IsolationLevel.READ_COMMITTED,
                Map.of("group.id", group, "session.timeout.ms", 6_000, "heartbeat.interval.ms", 500));
    }

    private Consumer<String, String> consumer(IsolationLevel isolation, Map<String, Object> specific) {
        Map<String, Object> config = new HashMap<>(specific);
        config.put("isolation.level", isolation.toString());
        config.put("auto.offset.reset", "earliest");
        config.put("enable.auto.commit", false);
        return new KafkaConsumer<>(KafkaConfig.of(cluster, config), new StringDeserializer(), new StringDeserializer());
    }
}
