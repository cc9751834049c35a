package io.gq.it.cluster;

import io.gq.client.GqClient;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * The TLS settings and credentials with which each kind of client reaches a cluster.
 *
 * @param sdk adds them to a client of the SDK
 * @param kafka properties of Kafka's clients
 * @param tools arguments of {@code gq} and {@code gq-admin}
 */
record ClientLogin(UnaryOperator<GqClient.Builder> sdk, Map<String, Object> kafka, List<String> tools) {

    static final ClientLogin NONE = new ClientLogin(UnaryOperator.identity(), Map.of(), List.of());
}
