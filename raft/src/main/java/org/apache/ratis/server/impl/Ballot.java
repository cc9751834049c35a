package org.apache.ratis.server.impl;

import java.util.HashSet;
import java.util.Set;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.impl.LeaderElection.Phase;
import org.jspecify.annotations.Nullable;

/**
 * Counts the votes of one round by the rules of Ratis' {@link LeaderElection}, without its priorities, which gq does not use. Each method
 * returns the result when it decides the round, and null before and afterwards. Thread-safe.
 */
final class Ballot {
    enum Verdict {
        WON,
        LOST,
        /** A member has responded that this replica is no longer a member. */
        DISMISSED
    }

    /** @param term the highest that is known */
    record Result(Verdict verdict, long term) {}

    private final RaftPeerId self;
    private final RaftConfigurationImpl members;
    private final Phase phase;
    private final long term;
    private final boolean countsEmptyLogs;
    private final Set<RaftPeerId> granted = new HashSet<>();
    private final Set<RaftPeerId> denied = new HashSet<>();
    private int outstanding;
    private boolean decided;

    /** @param countsEmptyLogs see {@link VotingRights#countsEmptyLogs} */
    Ballot(RaftPeerId self, RaftConfigurationImpl members, Phase phase, long term, boolean countsEmptyLogs) {
        this.self = self;
        this.members = members;
        this.phase = phase;
        this.term = term;
        this.countsEmptyLogs = countsEmptyLogs;
        this.outstanding = members.getOtherPeers(self).size();
    }

    /** Decides a round in which there is nobody to ask. */
    synchronized @Nullable Result open() {
        return members.containsInConf(self) || isLeaving() ? ifComplete() : decide(Verdict.DISMISSED, term);
    }

    /** Such a voter cannot win. It asks everybody, because its vote may be needed until a leader responds that it is dismissed. */
    private boolean isLeaving() {
        return members.containsInOldConf(self) && !members.containsInConf(self);
    }

    synchronized @Nullable Result count(RaftPeerId voter, RequestVoteReplyProto reply) {
        outstanding--;
        if (reply.getShouldShutdown()) {
            return decide(Verdict.DISMISSED, term);
        }
        if (reply.getTerm() > term) {
            return decide(Verdict.LOST, reply.getTerm());
        }
        if (isLeaving()) {
            return ifComplete();
        }
        if (reply.getServerReply().getSuccess() && (countsEmptyLogs || !hasEmptyLog(reply))) {
            granted.add(voter);
            return members.hasMajority(granted, self) ? decide(Verdict.WON, term) : ifComplete();
        }
        denied.add(voter);
        // A pre-vote waits for all, because the slowest response may always be the leader's dismissal.
        return phase == Phase.ELECTION && members.majorityRejectVotes(denied)
                ? decide(Verdict.LOST, term)
                : ifComplete();
    }

    /** An empty log is reported as term 0 and index -1. A voter that reports nothing counts. */
    private static boolean hasEmptyLog(RequestVoteReplyProto reply) {
        return reply.getLastEntry().getTerm() <= 0 && !reply.getLastEntry().equals(TermIndexProto.getDefaultInstance());
    }

    /** The request to one voter has failed. */
    synchronized @Nullable Result failed() {
        outstanding--;
        return ifComplete();
    }

    private @Nullable Result ifComplete() {
        return outstanding > 0 ? null : end();
    }

    /** The only voter of a group that is gaining its second has every committed entry, and nobody can win without its vote. */
    private @Nullable Result end() {
        boolean won = !isLeaving()
                && (members.hasMajority(granted, self) || (members.isSingleMode(self) && denied.isEmpty()));
        return decide(won ? Verdict.WON : Verdict.LOST, term);
    }

    private @Nullable Result decide(Verdict verdict, long highestTerm) {
        if (decided) {
            return null;
        }
        decided = true;
        return new Result(verdict, highestTerm);
    }
}
