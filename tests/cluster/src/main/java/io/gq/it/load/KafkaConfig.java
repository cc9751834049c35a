package io.gq.it.load;

import io.gq.it.cluster.ClusterFixture;
import java.util.HashMap;
import java.util.Map;

/** The properties that all Kafka clients of a load share. */
public final class KafkaConfig {

    /** Shorter than many faults, so that requests are retried while their first attempt is still in a broker. */
    static final int REQUEST_TIMEOUT_MS = 3_000;

    private KafkaConfig() {}

    public static Map<String, Object> of(ClusterFixture cluster, Map<String, Object> specific) {
        Map<String, Object> config = new HashMap<>(specific);
        config.putAll(cluster.kafkaConfig());
        config.put("request.timeout.ms", REQUEST_TIMEOUT_MS);
        config.put("socket.connection.setup.timeout.ms", REQUEST_TIMEOUT_MS);
        config.put("socket.connection.setup.timeout.max.ms", REQUEST_TIMEOUT_MS);
        config.put("metric.reporters", "");
        config.put("enable.metrics.push", false);
        return config;
    }
}
