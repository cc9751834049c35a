package io.gq.core.service;

import io.gq.core.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Moves partition replicas between brokers. Any broker serves these calls, and none of them blocks. Thread-safe.
 *
 * <p>A change completes once the controller has recorded it, for all of its partitions or for none. The cluster then carries it out in
 * the background: one replica of a partition at a time, with a bounded number of copies per broker. Changes fail with UNKNOWN_TOPIC,
 * UNKNOWN_PARTITION, UNKNOWN_BROKER, INVALID_REPLICAS or INVALID_REQUEST, and with UNSUPPORTED_VERSION below feature level 3. They are
 * safe to retry, and return the new targets of the partitions that they changed.
 */
public interface MoveService {

    /** The maximum number of partitions that one call may change. */
    int TARGETS_MAX = 10_000;

    /** Sets the replicas that partitions should have, replacing the targets of moves in progress. */
    CompletableFuture<List<Target>> reassign(Principal principal, List<Target> targets, Duration timeout);

    /** Replaces one broker in a partition's target. Changes nothing if the target already has {@code to} and lacks {@code from}. */
    CompletableFuture<List<Target>> moveReplica(
            Principal principal, String topic, int partition, NodeId from, NodeId to, Duration timeout);

    /** Gives every partition of a topic this many replicas, choosing brokers by rack and replica count. */
    CompletableFuture<List<Target>> setReplicaCount(Principal principal, String topic, int replicas, Duration timeout);

    /**
     * Returns moving partitions to the replicas that they had before their moves. Partitions that are not moving are skipped.
     *
     * @param topic empty for all topics
     * @param partitions empty for all partitions
     */
    CompletableFuture<List<Target>> cancel(
            Principal principal, String topic, List<Integer> partitions, Duration timeout);

    /** Returns the unfinished moves by topic and partition, reflecting every change that completed before the call. */
    CompletableFuture<List<Move>> list(Principal principal, Duration timeout);

    /** @param replicas the preferred leader first */
    record Target(String topic, int partition, List<NodeId> replicas) {
        public Target {
            replicas = List.copyOf(replicas);
        }
    }

    enum State {
        /** Waiting for other copies to finish. */
        QUEUED,
        /** A new replica is copying the partition. */
        COPYING,
        /** An old replica is leaving the Raft group. */
        REMOVING,
        /** The move cannot continue until a broker or the partition's leader is back. */
        BLOCKED
    }

    /**
     * @param origin the replicas before the move
     * @param replicas the complete replicas now
     * @param detail what the move is doing or waiting for
     * @param bytesCopied by the replica that is being added; 0 if there is none or it did not respond
     * @param bytesTotal the partition's size on its leader while a replica is being added; otherwise 0
     */
    record Move(
            String topic,
            int partition,
            List<NodeId> origin,
            List<NodeId> replicas,
            List<NodeId> target,
            State state,
            String detail,
            long bytesCopied,
            long bytesTotal,
            long startedMs) {
        public Move {
            origin = List.copyOf(origin);
            replicas = List.copyOf(replicas);
            target = List.copyOf(target);
        }
    }
}
