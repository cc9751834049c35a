package io.gq.client.admin;

import java.util.Map;

/**
 * The specification of a topic to create.
 *
 * @param partitions the number of partitions, or 0 for the cluster default
 * @param replicas the replication factor, or 0 for the cluster default
 * @param config topic settings that override the defaults
 */
public record NewTopic(String name, int partitions, int replicas, Map<String, String> config) {

    public NewTopic {
        config = Map.copyOf(config);
    }

    public static NewTopic of(String name, int partitions, int replicas) {
        return new NewTopic(name, partitions, replicas, Map.of());
    }
}
