package io.gq.broker.admin;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.NodeId;
import io.gq.core.replication.History;
import io.gq.core.replication.LogPosition;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Which replicas have to be trusted again so that a partition can be led. Pure.
 *
 * <p>Those that lack nothing, and of the others the most advanced ones, together exactly a majority: then no leader can be
 * elected without the vote of each of them, none votes for a log that is shorter than its own, and so the most advanced one leads. A
 * record that was acknowledged and is still whole on any voter asked is in that one's log.
 *
 * <p>Whose majority, is said by the configuration of the most advanced replica: one that was on its way back in when the machines went
 * down may not vote yet, however much it holds.
 *
 * <p>If the usable replicas are no majority, or the operator names one, a single survivor starts a new {@link History}. Replicas that an
 * earlier recovery has abandoned count for no majority, but one of them can be the survivor.
 */
final class RecoveryRule {

    /** What a replica can do for the partition. */
    enum State {
        /** It votes. */
        TRUSTED,
        /** It may lack entries it acknowledged, and says what it holds whole. */
        DISTRUSTED,
        /** It did not answer, holds nothing of use, or is not open. */
        MISSING
    }

    /**
     * A replica, by its own words.
     *
     * @param follows it leads, or knows who does
     * @param term its current term
     * @param last its last whole entry; of no meaning where it is missing
     * @param voters by the configuration in force there
     * @param previousVoters the old half of that configuration if it is joint
     */
    record Replica(
            NodeId node,
            State state,
            boolean follows,
            long term,
            LogPosition last,
            Set<NodeId> voters,
            Set<NodeId> previousVoters) {
        Replica {
            voters = Set.copyOf(voters);
            previousVoters = Set.copyOf(previousVoters);
        }

        Replica(NodeId node, State state, boolean follows, LogPosition last, Set<NodeId> voters) {
            this(node, state, follows, last.term(), last, voters, Set.of());
        }
    }

    /**
     * What is to be done.
     *
     * @param trust the replicas to be trusted, the most advanced first
     * @param mostComplete the most advanced of all that will vote; it leads, or one that holds the same
     * @param alone whether that replica becomes the only member
     */
    record Choice(List<Replica> trust, Replica mostComplete, boolean alone) {
        Choice {
            trust = List.copyOf(trust);
        }
    }

    private static final Comparator<Replica> MOST_ADVANCED_FIRST =
            Comparator.comparing(Replica::last).reversed();

    private RecoveryRule() {}

    /**
     * What the operator accepts.
     *
     * @param allowMissing replicas that are missing are abandoned, and records that only they hold are lost
     * @param survivor all replicas but this one are abandoned
     */
    record Consent(boolean allowMissing, Optional<NodeId> survivor) {}

    /**
     * @param replicas of one partition, all of them
     * @param knownTerm the highest term that a replica or a leader has reported
     * @throws BrokerException NOTHING_TO_RECOVER if the group repairs itself, NO_QUORUM if replicas are missing, INVALID_REQUEST if the
     *     survivor is no replica
     */
    static Choice choose(List<Replica> replicas, long knownTerm, Consent consent) {
        List<Replica> current = replicas.stream()
                .filter(r -> r.state() != State.MISSING && !History.isLater(knownTerm, r.term()))
                .toList();
        Set<NodeId> voters = current.stream()
                .filter(r -> r.voters().contains(r.node()))
                .min(MOST_ADVANCED_FIRST)
                .map(RecoveryRule::electorate)
                .orElse(Set.of());
        int majority = voters.size() / 2 + 1;
        List<Replica> trusted = in(State.TRUSTED, current, voters);
        List<Replica> distrusted = in(State.DISTRUSTED, current, voters);
        List<Replica> missing =
                replicas.stream().filter(r -> !current.contains(r)).toList();
        if (trusted.size() >= majority || trusted.stream().anyMatch(Replica::follows)) {
            throw new BrokerException(
                    ErrorCode.NOTHING_TO_RECOVER,
                    "no recovery is needed: the trusted replicas " + nodes(trusted)
                            + " have a leader or form a majority (" + majority + " of " + voters.size()
                            + ") and will rebuild the others automatically");
        }
        if (consent.survivor().isPresent()) {
            return alone(named(consent.survivor().get(), replicas));
        }
        if (trusted.size() + distrusted.size() < majority) {
            return alone(mostAdvanced(replicas, consent.allowMissing()));
        }
        if (!missing.isEmpty() && !consent.allowMissing()) {
            throw new BrokerException(
                    ErrorCode.NO_QUORUM,
                    "replicas " + nodes(missing) + " are unreachable or unusable and may hold more records than the"
                            + " others; bring them back, or abandon them with --allow-missing");
        }
        List<Replica> trust = distrusted.stream()
                .sorted(MOST_ADVANCED_FIRST)
                .limit(majority - trusted.size())
                .toList();
        return new Choice(
                trust,
                Stream.concat(trusted.stream(), trust.stream())
                        .sorted(MOST_ADVANCED_FIRST)
                        .findFirst()
                        .orElseThrow(),
                false);
    }

    private static Choice alone(Replica survivor) {
        return new Choice(List.of(survivor), survivor, true);
    }

    private static Replica named(NodeId node, List<Replica> replicas) {
        Replica survivor = replicas.stream()
                .filter(r -> r.node().equals(node))
                .findFirst()
                .orElseThrow(() -> new BrokerException(
                        ErrorCode.INVALID_REQUEST,
                        "survivor: " + node + " (expected: one of the replicas " + nodes(replicas) + ")"));
        if (survivor.state() == State.MISSING) {
            throw new BrokerException(
                    ErrorCode.NO_QUORUM,
                    "The replica on node " + node + " is unreachable or unusable, so it cannot be the survivor.");
        }
        return survivor;
    }

    /** A replica with an empty log would erase the partition, so it survives only if the operator names it. */
    private static Replica mostAdvanced(List<Replica> replicas, boolean allowMissing) {
        Replica best = replicas.stream()
                .filter(r -> r.state() != State.MISSING && r.last().index() >= 0)
                .min(MOST_ADVANCED_FIRST.thenComparing(Replica::state))
                .orElseThrow(() -> new BrokerException(
                        ErrorCode.NO_QUORUM,
                        "None of the replicas " + nodes(replicas)
                                + " responds and holds data. Bring one back, or restore a backup."));
        if (!allowMissing) {
            throw new BrokerException(
                    ErrorCode.NO_QUORUM,
                    "No majority of the replicas " + nodes(replicas) + " responds and holds data. Bring the others"
                            + " back, or recover from node " + best.node() + " alone with --allow-missing.");
        }
        return best;
    }

    /**
     * The voters whose majority can elect a leader. The halves of a joint configuration differ by one voter, so a majority of the half
     * with an even size is also a majority of the other.
     */
    private static Set<NodeId> electorate(Replica replica) {
        Set<NodeId> previous = replica.previousVoters();
        return !previous.isEmpty() && previous.size() % 2 == 0 ? previous : replica.voters();
    }

    private static List<Replica> in(State state, List<Replica> replicas, Set<NodeId> nodes) {
        return replicas.stream()
                .filter(r -> r.state() == state && nodes.contains(r.node()))
                .toList();
    }

    private static List<NodeId> nodes(List<Replica> replicas) {
        return replicas.stream().map(Replica::node).toList();
    }
}
