package io.gq.client.consumer;

import io.gq.client.GqException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Which partitions can be asked for now, and of whom. Guarded by the {@link Fetcher}'s monitor. */
final class FetchPlan {

    /** How long a broker may wait where another partition read there is only full for the moment. */
    private static final int WAIT_FULL_MS = 10;
    /** How long a broker may wait while another partition looks for where to be read. */
    static final int WAIT_PENDING_MS = 100;

    private final Map<Integer, List<PartitionFetch>> byNode = new HashMap<>();
    private final Set<Integer> full = new HashSet<>();
    private final int waitMs;
    private boolean pending;

    FetchPlan(
            Collection<PartitionFetch> partitions,
            ReplicaChoice choice,
            FetchFailures failures,
            ConsumerConfig config,
            long nowNanos) {
        waitMs = (int) Math.min(Integer.MAX_VALUE, config.fetchWait().toMillis());
        for (PartitionFetch partition : partitions) {
            if (partition.fetch != null || partition.failure != null) {
                continue;
            }
            boolean tooEarly = partition.fetchOffset < 0 || nowNanos - partition.notBeforeNanos < 0;
            int node = tooEarly ? 0 : nodeOf(partition, choice, failures);
            if (node == 0) {
                pending = true;
            } else if (isFull(partition, config)) {
                full.add(node);
            } else {
                byNode.computeIfAbsent(node, n -> new ArrayList<>()).add(partition);
            }
        }
    }

    static boolean isFull(PartitionFetch partition, ConsumerConfig config) {
        return partition.bufferedBytes >= 2 * config.partitionBytes();
    }

    /** The node to be asked; 0 where none can be now. */
    private static int nodeOf(PartitionFetch partition, ReplicaChoice choice, FetchFailures failures) {
        try {
            return choice.node(partition);
        } catch (GqException e) {
            if (e.retriable()) {
                failures.trouble(partition, e);
            } else {
                failures.fail(partition, e);
            }
            return 0;
        }
    }

    /** What each broker is asked for. */
    Map<Integer, List<PartitionFetch>> byNode() {
        return byNode;
    }

    /** How long the broker may wait for records. */
    int waitMs(int node) {
        int calm = pending ? Math.min(WAIT_PENDING_MS, waitMs) : waitMs;
        return full.contains(node) ? Math.min(WAIT_FULL_MS, calm) : calm;
    }
}
