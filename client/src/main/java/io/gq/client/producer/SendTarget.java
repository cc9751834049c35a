package io.gq.client.producer;

import io.gq.client.GqException;
import io.gq.client.internal.Backoff;
import io.gq.client.internal.PartitionView;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import java.util.List;

/**
 * Where the batches of one partition go and from when on: to the leader that metadata name; after trouble not at once, unless another leads.
 * Runs on the sender's loop only.
 *
 * <p>A new <em>generation</em> begins whenever what is in flight has to be sent again: after a refusal, a lost stream, silence, or
 * when another node leads.
 */
final class SendTarget {

    private final TopicPartition tp;
    private final SenderHost host;
    private final Failures failures;
    private final Backoff backoff;

    private int generation;
    private int node;
    private long term;
    private long notBeforeNanos;
    /** Nothing has gone well since the last trouble. */
    private boolean troubled;

    private int silences;

    SendTarget(TopicPartition tp, SenderHost host, Failures failures, Backoff backoff) {
        this.tp = tp;
        this.host = host;
        this.failures = failures;
        this.backoff = backoff;
        this.notBeforeNanos = host.nowNanos();
    }

    int generation() {
        return generation;
    }

    /** The node this sender turned to; 0: none yet. */
    int node() {
        return node;
    }

    /** Nothing is sent earlier. */
    long notBeforeNanos() {
        return notBeforeNanos;
    }

    boolean isTroubled() {
        return troubled;
    }

    /** A batch was acknowledged. */
    void wentWell() {
        troubled = false;
        silences = 0;
        backoff.reset();
    }

    /** How long the node may leave a batch unanswered: longer after each silence. */
    long patienceNanos(long requestTimeoutNanos) {
        return requestTimeoutNanos << Math.min(silences, 3);
    }

    void wasSilent() {
        silences++;
    }

    void metadataChanged() {
        if (anotherLeads()) {
            notBeforeNanos = host.nowNanos();
        }
    }

    /** Everything in flight is sent again, in order, to whoever leads then; once for each generation. */
    void again(int ofGeneration, GqException reason) {
        if (ofGeneration == generation) {
            generation++;
            leaderTrouble(reason);
        }
    }

    void trouble(GqException reason) {
        failures.trouble(reason);
        troubled = true;
        notBeforeNanos = host.nowNanos()
                + Math.max(backoff.nextNanos(), reason.retryAfter().toNanos());
        host.refreshMetadata();
    }

    /** Trouble with the node this sender turned to: where news of another leader was faster, it turns to that one at once. */
    void leaderTrouble(GqException reason) {
        if (node != 0 && anotherLeads()) {
            failures.trouble(reason);
            troubled = true;
            notBeforeNanos = host.nowNanos();
        } else {
            trouble(reason);
        }
    }

    /** Metadata name a leader that this sender has not turned to yet. */
    private boolean anotherLeads() {
        PartitionView leader = host.view().partition(tp).orElse(null);
        return leader != null && leader.leader() != 0 && (leader.leader() != node || leader.term() > term);
    }

    /** Turns to the leader of the metadata; false where none is known. */
    boolean findLeader() {
        PartitionView leader = host.view().partition(tp).orElse(null);
        if (leader == null || leader.leader() == 0) {
            trouble(new GqException(
                    leader == null ? ErrorCode.UNKNOWN_PARTITION : ErrorCode.LEADER_NOT_AVAILABLE,
                    tp + " has no known leader; its replicas are on nodes "
                            + (leader == null ? List.of() : leader.replicas())));
            return false;
        }
        if (leader.leader() != node) {
            node = leader.leader();
            generation++;
            silences = 0;
        }
        term = leader.term();
        return true;
    }
}
