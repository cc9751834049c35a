package io.gq.client.admin;

import io.gq.client.GqException;
import io.gq.core.TopicPartition;
import java.util.List;
import java.util.Optional;

/**
 * A plan for restoring the quorum of a partition in which too many replicas are corrupt or may have lost records.
 *
 * @param replicas the status of each replica; a distrusted replica reports its last intact entry and the offsets up to
 *     it
 * @param trust the replicas that regain their vote, most complete first; empty if recovery is rejected
 * @param mostComplete the most complete of the future voters; any records at or after its log end offset are lost.
 *     Empty if recovery is rejected
 * @param leader the node elected after recovery, or 0 if there is none yet
 * @param refusal the reason why recovery is impossible or unnecessary
 * @param alone whether the one replica in {@code trust} becomes the only member. All others are then abandoned and rebuilt
 *     from it
 * @param reportedEndOffset the end offset that the partition's last leader reported, or 0 if it is unknown
 */
public record RecoveryPlan(
        TopicPartition partition,
        List<ReplicaDescription> replicas,
        List<ReplicaDescription> trust,
        Optional<ReplicaDescription> mostComplete,
        int leader,
        Optional<GqException> refusal,
        boolean alone,
        long reportedEndOffset) {

    public RecoveryPlan {
        replicas = List.copyOf(replicas);
        trust = List.copyOf(trust);
    }

    /** Creates a plan that restores a majority. */
    public RecoveryPlan(
            TopicPartition partition,
            List<ReplicaDescription> replicas,
            List<ReplicaDescription> trust,
            Optional<ReplicaDescription> mostComplete,
            int leader,
            Optional<GqException> refusal) {
        this(partition, replicas, trust, mostComplete, leader, refusal, false, 0);
    }
}
