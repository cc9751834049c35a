package io.gq.controller.membership;

import io.gq.core.NodeId;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * One change that takes the controller's Raft configuration towards the roster. The next step follows from the configuration alone, so a
 * new leader continues wherever its predecessor stopped.
 *
 * <p>A broker changes its role by leaving the configuration and entering it again, keeping its log. Ratis cannot elect a leader while a
 * joint configuration lists one peer as both voter and learner.
 */
public record VoterStep(Kind kind, NodeId node) {

    /** What the leader does with the node. */
    public enum Kind {
        ADD_VOTER,
        ADD_LEARNER,
        REMOVE,
        TRANSFER_LEADERSHIP
    }

    /**
     * @param wanted the roster's voters
     * @param reachable registered brokers that respond, including the leader
     * @return empty if nothing remains to be done, or nothing is safe now
     */
    public static Optional<VoterStep> next(
            NodeId leader, List<NodeId> wanted, Set<NodeId> voters, Set<NodeId> learners, Set<NodeId> reachable) {
        // A broker outside the configuration receives no metadata, so it comes first.
        Optional<NodeId> outside = reachable.stream()
                .filter(node -> !voters.contains(node) && !learners.contains(node))
                .min(Comparator.naturalOrder());
        List<NodeId> missing =
                wanted.stream().filter(node -> !voters.contains(node)).toList();
        // A single voter takes a second one only if the third can follow at once.
        boolean mayAdd = voters.size() > 1 || reachable.containsAll(missing);
        if (outside.isPresent()) {
            return step(mayAdd && missing.contains(outside.get()) ? Kind.ADD_VOTER : Kind.ADD_LEARNER, outside.get());
        }
        Optional<NodeId> candidate = missing.stream()
                .filter(node -> mayAdd && reachable.contains(node))
                .findFirst();
        NodeId surplus = voters.stream()
                .filter(node -> !wanted.contains(node))
                .min(Comparator.<NodeId, Boolean>comparing(reachable::contains)
                        .thenComparing(leader::equals)
                        .thenComparing(Comparator.naturalOrder()))
                .orElse(null);
        // A dead voter leaves before its replacement enters, because it would otherwise enlarge the majority.
        boolean due = surplus != null
                && (voters.size() > wanted.size() || (!reachable.contains(surplus) && candidate.isPresent()));
        List<NodeId> rest = voters.stream()
                .filter(node -> !node.equals(surplus) && reachable.contains(node))
                .sorted()
                .toList();
        if (!due || rest.size() <= (voters.size() - 1) / 2) {
            return candidate.flatMap(learner -> step(Kind.REMOVE, learner));
        }
        return leader.equals(surplus) ? step(Kind.TRANSFER_LEADERSHIP, rest.get(0)) : step(Kind.REMOVE, surplus);
    }

    private static Optional<VoterStep> step(Kind kind, NodeId node) {
        return Optional.of(new VoterStep(kind, node));
    }
}
