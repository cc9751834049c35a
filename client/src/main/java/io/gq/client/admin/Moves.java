package io.gq.client.admin;

import io.gq.client.GqException;
import io.gq.client.internal.NamedObject;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.proto.v1.CancelMovesRequest;
import io.gq.proto.v1.ChangedTargets;
import io.gq.proto.v1.ListMovesRequest;
import io.gq.proto.v1.MoveReplicaRequest;
import io.gq.proto.v1.MovesGrpc;
import io.gq.proto.v1.PartitionTarget;
import io.gq.proto.v1.ReassignRequest;
import io.gq.proto.v1.SetReplicaCountRequest;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Moves partition replicas between brokers; obtained from {@link Admin#moves()}. This class is thread-safe.
 *
 * <p>A change returns once the cluster has recorded it, and then runs in the background until {@link #list} no longer shows it. It
 * applies to all of its partitions or to none, and is safe to retry. Its result is the new target of each partition that it changed, as
 * node ids with the preferred leader first. Changes fail with UNSUPPORTED_VERSION below feature level 3.
 */
public final class Moves {

    private final Admin admin;

    Moves(Admin admin) {
        this.admin = admin;
    }

    /** Sets the replicas of up to 10,000 partitions, replacing the targets of moves in progress. */
    public Map<TopicPartition, List<Integer>> reassign(Map<TopicPartition, List<Integer>> targets) {
        ReassignRequest.Builder request = ReassignRequest.newBuilder();
        targets.forEach((partition, replicas) -> request.addTargets(PartitionTarget.newBuilder()
                .setTopic(partition.topic())
                .setPartition(partition.partition())
                .addAllReplicas(replicas)));
        return changed(admin.plain(MovesGrpc.getReassignMethod(), request.build()));
    }

    /** Replaces one broker of a partition with another. The old broker may be down. */
    public Map<TopicPartition, List<Integer>> moveReplica(TopicPartition partition, int fromNode, int toNode) {
        MoveReplicaRequest request = MoveReplicaRequest.newBuilder()
                .setTopic(partition.topic())
                .setPartition(partition.partition())
                .setFromNode(fromNode)
                .setToNode(toNode)
                .build();
        return changed(admin.plain(MovesGrpc.getMoveReplicaMethod(), request));
    }

    /** Changes a topic's replication factor. The cluster chooses the brokers by rack and replica count. */
    public Map<TopicPartition, List<Integer>> setReplicaCount(String topic, int replicas) {
        SetReplicaCountRequest request = SetReplicaCountRequest.newBuilder()
                .setTopic(topic)
                .setReplicas(replicas)
                .build();
        return changed(
                admin.plain(admin.bound(MovesGrpc.getSetReplicaCountMethod(), NamedObject.topic(topic)), request));
    }

    /**
     * Returns a topic's moving partitions to the replicas that they had before their moves.
     *
     * @param partitions empty for all
     */
    public Map<TopicPartition, List<Integer>> cancel(String topic, Collection<Integer> partitions) {
        if (topic.isEmpty()) {
            throw new GqException(ErrorCode.INVALID_TOPIC, "topic: '' (expected: a topic name)");
        }
        CancelMovesRequest request = CancelMovesRequest.newBuilder()
                .setTopic(topic)
                .addAllPartitions(partitions)
                .build();
        return changed(admin.plain(MovesGrpc.getCancelMethod(), request));
    }

    /** Cancels the moves of all topics. */
    public Map<TopicPartition, List<Integer>> cancelAll() {
        return changed(admin.plain(MovesGrpc.getCancelMethod(), CancelMovesRequest.getDefaultInstance()));
    }

    /** Returns the unfinished moves, sorted by topic and partition. */
    public List<ReplicaMove> list() {
        return admin.plain(MovesGrpc.getListMethod(), ListMovesRequest.getDefaultInstance()).getMovesList().stream()
                .map(move -> new ReplicaMove(
                        partition(move.getTarget()),
                        move.getOriginList(),
                        move.getReplicasList(),
                        move.getTarget().getReplicasList(),
                        move.getState(),
                        move.getDetail(),
                        move.getBytesCopied(),
                        move.getBytesTotal(),
                        Instant.ofEpochMilli(move.getStartedMs())))
                .toList();
    }

    private static Map<TopicPartition, List<Integer>> changed(ChangedTargets response) {
        Map<TopicPartition, List<Integer>> changed = new LinkedHashMap<>();
        response.getTargetsList()
                .forEach(target -> changed.put(partition(target), List.copyOf(target.getReplicasList())));
        return Collections.unmodifiableMap(changed);
    }

    private static TopicPartition partition(PartitionTarget target) {
        return new TopicPartition(target.getTopic(), target.getPartition());
    }
}
