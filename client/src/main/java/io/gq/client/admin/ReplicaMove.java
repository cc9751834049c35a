package io.gq.client.admin;

import io.gq.core.TopicPartition;
import java.time.Instant;
import java.util.List;

/**
 * A partition whose replicas are moving. Brokers are identified by node id, with the preferred leader first.
 *
 * @param origin the replicas before the move, which cancelling restores
 * @param replicas the complete replicas now
 * @param state QUEUED, COPYING, REMOVING or BLOCKED
 * @param detail what the move is doing or waiting for
 * @param bytesCopied an estimate for the replica that is being added; 0 unless the state is COPYING
 * @param bytesTotal the partition's size; 0 unless the state is COPYING
 */
public record ReplicaMove(
        TopicPartition partition,
        List<Integer> origin,
        List<Integer> replicas,
        List<Integer> target,
        String state,
        String detail,
        long bytesCopied,
        long bytesTotal,
        Instant started) {

    public ReplicaMove {
        origin = List.copyOf(origin);
        replicas = List.copyOf(replicas);
        target = List.copyOf(target);
    }
}
