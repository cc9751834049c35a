package io.gq.it.cluster;

import io.gq.client.GqClient;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * The TLS settings and credentials with which each kind of client reaches a cluster.
 *
 * @param sdk adds them to a client of the SDK
 * @param kafka properties of Kafka's clients
 * @param tools arguments of {@code gq} and {@code gq-admin}
 * @param token for the REST API
 */
record ClientLogin(
        UnaryOperator<GqClient.Builder> sdk, Map<String, Object> kafka, List<String> tools, Optional<String> token) {

    static final ClientLogin NONE = new ClientLogin(UnaryOperator.identity(), Map.of(), List.of(), Optional.empty());
}
