package io.gq.broker.config;

import io.gq.core.ByteSize;

/**
 * Settings of the listeners that serve Kafka clients.
 *
 * @param autoCreateTopics whether a client's request for an unknown topic creates it
 * @param requestBytesMax a larger request closes its connection
 */
public record KafkaSettings(boolean autoCreateTopics, ByteSize requestBytesMax) {
    public KafkaSettings {
        new Checks("kafka.")
                .range("request_bytes_max", requestBytesMax, "2MB", "256MB")
                .done();
    }
}
