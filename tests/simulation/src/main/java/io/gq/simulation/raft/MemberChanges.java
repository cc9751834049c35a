package io.gq.simulation.raft;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.NodeId;
import io.gq.core.PeerId;
import io.gq.core.replication.LogPosition;
import io.gq.raft.GroupMembers;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A leader's changes of the configuration, one member at a time. A new voter catches up before it is added. */
final class MemberChanges {

    /** @param move whether another change may interrupt it */
    record Admission(PeerId peer, boolean move, long caughtUpIndex, CompletableFuture<Void> result) {}

    private final Replica replica;
    private final Leader leader;
    private final RaftLog log;
    private @Nullable Admission staged;

    MemberChanges(Replica replica, Leader leader) {
        this.replica = replica;
        this.leader = leader;
        this.log = replica.log;
    }

    boolean inProgress() {
        return staged != null || log.membersIndex() > replica.applier.commitIndex();
    }

    /** Whether a candidate is known to have been removed, and has yet to find that out. */
    boolean hasRemoved(PeerId candidate, LogPosition last) {
        return leader.ready()
                && !inProgress()
                && !leader.followers().containsKey(candidate)
                && last.index() < log.membersIndex();
    }

    CompletableFuture<LogPosition> remove(NodeId node) {
        if (node.equals(replica.self.node())) {
            throw new BrokerException(
                    ErrorCode.INVALID_REQUEST, "Transfer the leadership before removing node " + node + ".");
        }
        abort(admission -> admission.move() || admission.peer().node().equals(node), ErrorCode.NOT_READY);
        GroupMembers members = log.members();
        return change(new GroupMembers(without(members.voters(), node), without(members.learners(), node)))
                .thenCompose(changed -> leader.readIndex())
                .thenApply(confirmed -> {
                    if (inProgress() || log.members().contains(node)) {
                        throw busy();
                    }
                    return new LogPosition(replica.stored.term, log.membersIndex());
                });
    }

    CompletableFuture<Void> admit(PeerId peer, boolean move) {
        abort(admission -> admission.move() && !admission.peer().equals(peer), ErrorCode.NOT_READY);
        if (staged != null && staged.peer().equals(peer)) {
            return staged.result();
        }
        checkIdle();
        GroupMembers members = log.members();
        if (members.voters().contains(peer)) {
            return CompletableFuture.completedFuture(null);
        } else if (members.contains(peer.node())) {
            throw new BrokerException(
                    members.learners().contains(peer) ? ErrorCode.NOT_READY : ErrorCode.INVALID_REQUEST,
                    "Node " + peer.node() + " must be removed before it is added as a voter.");
        }
        Admission admission = new Admission(peer, move, replica.applier.commitIndex(), new CompletableFuture<>());
        staged = admission;
        leader.track(peer).send();
        return admission.result();
    }

    CompletableFuture<Void> admitLearner(PeerId peer) {
        GroupMembers members = log.members();
        boolean member = members.voters().contains(peer) || members.learners().contains(peer);
        return change(member ? members : new GroupMembers(members.voters(), with(members.learners(), peer)));
    }

    /** Promotes the staged member if it has caught up, and gives up on it if it is unresponsive. */
    void advance() {
        Admission admission = staged;
        if (admission == null) {
            return;
        }
        Progress progress = leader.track(admission.peer());
        if (progress.matchIndex >= admission.caughtUpIndex()) {
            staged = null;
            GroupMembers members = log.members();
            var unused = change(new GroupMembers(with(members.voters(), admission.peer()), members.learners()))
                    .handle((done, failure) -> failure == null
                            ? admission.result().complete(null)
                            : admission.result().completeExceptionally(failure));
        } else if (!progress.heardWithin(replica.config.stagingTimeout())) {
            abort(any -> true, ErrorCode.NOT_READY);
        }
    }

    void abort(Predicate<Admission> which, ErrorCode code) {
        Admission admission = staged;
        if (admission != null && which.test(admission)) {
            staged = null;
            leader.forget(admission.peer());
            replica.reached("admission aborted");
            admission.result().completeExceptionally(new BrokerException(code, "The admission was aborted."));
        }
    }

    private CompletableFuture<Void> change(GroupMembers members) {
        checkIdle();
        if (members.equals(log.members())) {
            return CompletableFuture.completedFuture(null);
        }
        replica.note("changes its members to " + members);
        return leader.configure(members).handle((outcome, failure) -> {
            if (failure != null) {
                throw new BrokerException(ErrorCode.NOT_LEADER, "The leadership ended.", failure);
            }
            return null;
        });
    }

    private void checkIdle() {
        if (inProgress() || leader.transferring()) {
            throw busy();
        }
    }

    private static BrokerException busy() {
        return new BrokerException(ErrorCode.NOT_READY, "Another change of the group is in progress.");
    }

    private static List<PeerId> with(List<PeerId> peers, PeerId added) {
        return Stream.concat(peers.stream(), Stream.of(added)).toList();
    }

    private static List<PeerId> without(List<PeerId> peers, NodeId removed) {
        return peers.stream().filter(peer -> !peer.node().equals(removed)).toList();
    }
}
