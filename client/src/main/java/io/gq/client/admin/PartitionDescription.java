package io.gq.client.admin;

import java.util.List;

/**
 * The metadata of a partition.
 *
 * @param leader the leader's node id, or 0 if none is known
 * @param replicas the replicas' node ids, with the preferred leader first
 */
public record PartitionDescription(int partition, int leader, long term, List<Integer> replicas, String groupId) {

    public PartitionDescription {
        replicas = List.copyOf(replicas);
    }
}
