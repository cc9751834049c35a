package io.gq.simulation.raft;

import io.gq.core.PeerId;
import io.gq.core.replication.LogPosition;
import io.gq.raft.GroupFailure;
import io.gq.raft.RaftConfig;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A replica's election timeout, its campaigns and its votes. A campaign that a timeout starts asks for pre-votes first. */
final class Elections {

    private record Request(PeerId candidate, long term, LogPosition last, boolean preVote) {}

    private final Replica replica;
    private final Set<PeerId> votes = new HashSet<>();
    private @Nullable Request campaign;
    private boolean heardLeader;
    private long heardNanos;
    private long deadlineNanos;

    Elections(Replica replica) {
        this.replica = replica;
    }

    void start() {
        putOff();
        watch();
    }

    boolean campaigning() {
        return campaign != null;
    }

    void end() {
        campaign = null;
    }

    void heardLeader() {
        heardLeader = true;
        heardNanos = now();
        putOff();
    }

    void putOff() {
        RaftConfig config = replica.config;
        long min = (heardLeader ? config.electionTimeoutMin() : config.firstElectionTimeoutMin()).toNanos();
        long max = (heardLeader ? config.electionTimeoutMax() : config.firstElectionTimeoutMax()).toNanos();
        deadlineNanos = now() + replica.process.world().random().nextLong(min, max + 1);
    }

    private void watch() {
        if (replica.leader != null) {
            heardLeader();
        } else if (now() >= deadlineNanos) {
            putOff();
            if (replica.isMember() && !replica.isBehindDismissal()) {
                // A learner asks too, because that is how it finds out that it was removed.
                replica.knownLeader = null;
                ask(new Request(replica.self, replica.stored.term + 1, replica.log.last(), true));
            }
        }
        replica.later(deadlineNanos - now(), this::watch);
    }

    /** Campaigns in the next term without pre-votes, and returns false if this replica may not. */
    boolean stand() {
        if (replica.leader != null
                || !replica.isVoter()
                || replica.isBehindDismissal()
                || !replica.vote(replica.stored.term + 1, replica.self)) {
            return false;
        }
        putOff();
        ask(new Request(replica.self, replica.stored.term, replica.log.last(), false));
        return true;
    }

    private void ask(Request request) {
        campaign = replica.isVoter() ? request : null;
        votes.clear();
        for (PeerId voter : replica.log.members().voters()) {
            if (!voter.equals(replica.self)) {
                replica.send(voter, other -> other.elections.consider(request));
            }
        }
        count(request, replica.self);
    }

    private void consider(Request request) {
        Leader leader = replica.leader;
        if (leader != null && leader.changes().hasRemoved(request.candidate(), request.last())) {
            long membersIndex = replica.log.membersIndex();
            replica.send(request.candidate(), other -> other.elections.removed(membersIndex));
            return;
        }
        int comparison = request.last().compareTo(replica.log.last());
        boolean known = replica.log.members().voters().contains(request.candidate());
        if (replica.isBehindDismissal() || (!known && comparison <= 0)) {
            return;
        }
        if (request.preVote() ? grantsPreVote(request, comparison) : grantsVote(request, comparison)) {
            PeerId voter = replica.self;
            replica.send(request.candidate(), other -> other.elections.count(request, voter));
        } else {
            long term = replica.stored.term;
            replica.send(request.candidate(), other -> other.accepts(term));
        }
    }

    private boolean grantsPreVote(Request request, int comparison) {
        boolean led = replica.leader != null
                || (replica.knownLeader != null
                        && now() - heardNanos
                                < replica.config.electionTimeoutMin().toNanos());
        return comparison >= 0 && request.term() > replica.stored.term && !led;
    }

    private boolean grantsVote(Request request, int comparison) {
        if (!replica.accepts(request.term()) || comparison < 0 || replica.stored.votedFor != null) {
            return false;
        }
        putOff();
        return replica.vote(request.term(), request.candidate());
    }

    private void count(Request request, PeerId voter) {
        if (request.equals(campaign) && votes.add(voter) && replica.isQuorum(votes::contains)) {
            if (request.preVote()) {
                stand();
            } else {
                replica.lead();
            }
        }
    }

    private void removed(long membersIndex) {
        if (replica.log.last().index() < membersIndex && replica.stored.dismissal.index() < membersIndex) {
            replica.fail(GroupFailure.Kind.DISMISSED, "the configuration no longer holds this replica", null);
        }
    }

    private long now() {
        return replica.process.world().nowNanos();
    }
}
