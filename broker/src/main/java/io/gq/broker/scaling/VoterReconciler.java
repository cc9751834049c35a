package io.gq.broker.scaling;

import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.Roster;
import io.gq.controller.membership.RosterChanges;
import io.gq.controller.membership.VoterSelection;
import io.gq.controller.membership.VoterStep;
import io.gq.core.NodeId;
import io.gq.core.PeerId;
import io.gq.raft.GroupMembers;
import io.gq.raft.GroupReplica;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Records the voters that the controller group should have, and changes its Raft configuration to match. One step runs at a time. */
final class VoterReconciler {

    private static final Logger LOG = LoggerFactory.getLogger(VoterReconciler.class);
    private static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(3);

    private final ScalingDuty.Environment env;
    private final LeaderTerm term;
    private final GroupReplica group;

    VoterReconciler(ScalingDuty.Environment env, LeaderTerm term) {
        this.env = env;
        this.term = term;
        this.group = term.group();
    }

    boolean isSettled(ClusterImage image) {
        return nodes(group.members().voters()).equals(Set.copyOf(wanted(image)));
    }

    CompletableFuture<Boolean> step(ClusterImage image) {
        Roster roster = image.roster();
        List<NodeId> wanted = wanted(image);
        if (!wanted.equals(roster.voters())) {
            return term.propose(
                    image,
                    RosterChanges.setVoters(roster.voters(), wanted),
                    "controller voters chosen voters=" + wanted);
        }
        GroupMembers members = group.members();
        for (PeerId removed : roster.removed()) {
            if (members.learners().contains(removed)) {
                return group.dismiss(removed.node(), CHANGE_TIMEOUT).thenApply(done -> true);
            }
        }
        Set<NodeId> voters = nodes(members.voters());
        boolean settled = voters.equals(Set.copyOf(wanted));
        // Nothing is asked of the brokers while the configuration is as it should be.
        return responding(image, node -> !settled || !members.contains(node)).thenCompose(reachable -> {
            Optional<VoterStep> next =
                    VoterStep.next(env.config().get().nodeId(), wanted, voters, nodes(members.learners()), reachable);
            if (!term.isCurrent() || !group.members().equals(members)) {
                return CompletableFuture.completedFuture(false);
            }
            if (next.isPresent()) {
                return take(image, next.get()).thenApply(done -> true);
            }
            return settled && !roster.formerVoters().isEmpty() && group.hasCommittedMembers()
                    ? term.propose(
                            image, RosterChanges.confirmVoters(wanted), "controller voters changed voters=" + wanted)
                    : CompletableFuture.completedFuture(false);
        });
    }

    private List<NodeId> wanted(ClusterImage image) {
        List<NodeId> recorded = image.roster().voters();
        if (recorded.isEmpty()) {
            // A configured voter that is being rebuilt is missing from the Raft configuration.
            return Stream.concat(
                            env.roster().voters().stream(),
                            nodes(group.members().voters()).stream())
                    .distinct()
                    .sorted()
                    .toList();
        }
        // With other voters the cluster would outlive this broker's disk, and this broker would then found a second
        // one.
        return recorded.size() == 1 && env.config().get().foundsAlone()
                ? recorded
                : VoterSelection.choose(image, term.lost(image));
    }

    /** The reachable brokers, without those of {@code checked} whose controller replica is not open under their registered identity. */
    private CompletableFuture<Set<NodeId>> responding(ClusterImage image, Predicate<NodeId> checked) {
        Set<NodeId> reachable = env.reports().reachable(image);
        Set<NodeId> responding = new ConcurrentSkipListSet<>(reachable);
        return CompletableFuture.allOf(reachable.stream()
                        .filter(checked)
                        .map(node -> env.replicas()
                                .describe(node, group.id(), false)
                                .handle((status, failure) -> failure == null
                                        && status.getError().isEmpty()
                                        && status.getPeerId()
                                                .equals(peer(image, node).toString()))
                                .thenAccept(open -> {
                                    if (!open) {
                                        responding.remove(node);
                                    }
                                }))
                        .toArray(CompletableFuture[]::new))
                .thenApply(done -> responding);
    }

    private CompletableFuture<?> take(ClusterImage image, VoterStep step) {
        LOG.info("changing the controller group step={} node={}", step.kind(), step.node());
        return switch (step.kind()) {
            case ADD_VOTER -> group.admit(peer(image, step.node()), CHANGE_TIMEOUT);
            case ADD_LEARNER -> group.admitLearner(peer(image, step.node()), CHANGE_TIMEOUT);
            case REMOVE ->
                group.retire(
                        step.node(),
                        nodes(group.members().voters()).stream()
                                .filter(node -> !node.equals(step.node()))
                                .toList(),
                        () -> {},
                        CHANGE_TIMEOUT);
            case TRANSFER_LEADERSHIP -> group.transferLeadership(step.node(), TRANSFER_TIMEOUT);
        };
    }

    private static PeerId peer(ClusterImage image, NodeId node) {
        return image.broker(node).orElseThrow().peer();
    }

    private static Set<NodeId> nodes(List<PeerId> peers) {
        return peers.stream().map(PeerId::node).collect(Collectors.toUnmodifiableSet());
    }
}
