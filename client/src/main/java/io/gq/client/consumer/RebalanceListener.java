package io.gq.client.consumer;

import io.gq.core.TopicPartition;
import java.util.Set;

/**
 * Receives changes to a group member's assignment. Callbacks run inside {@link Consumer#poll}, on the polling thread.
 * Rebalances are incremental: partitions not passed to a callback are unaffected.
 */
public interface RebalanceListener {

    /** Called when partitions are assigned. Reading resumes at the group's committed offsets. */
    default void assigned(Set<TopicPartition> partitions) {}

    /** Called before partitions move to another member. Auto-commit of their polled records follows this call. */
    default void revoked(Set<TopicPartition> partitions) {}

    /**
     * Called when the membership has expired and other members may already own these partitions. Records after the last
     * commit are redelivered.
     */
    default void lost(Set<TopicPartition> partitions) {}
}
