package io.gq.raft.leader;

import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;

/**
 * How far a leader may send its log while the members change. A voter that is leaving cannot win an election, and denies its vote to every
 * shorter log. It must therefore never be ahead of those that need its vote: the leader after a crash, and the best of the remaining
 * followers if the leader does not return.
 */
final class JointLimit {

    static final long NONE = Long.MAX_VALUE;

    private JointLimit() {}

    /** Returns the last index that the follower may receive, or {@link #NONE}. */
    static long of(RaftServer.Division leader, RaftPeerId follower, List<LogEntryProto> unsent, ReadRounds followers) {
        RaftConfiguration members = leader.getRaftConf();
        for (LogEntryProto entry : unsent) {
            // Ratis appends the entry before it adopts the configuration.
            if (entry.getIndex() > members.getLogEntryIndex() && entry.hasConfigurationEntry()) {
                List<RaftPeerId> remaining = entry.getConfigurationEntry().getPeersList().stream()
                        .map(peer -> RaftPeerId.valueOf(peer.getId()))
                        .toList();
                return limit(leader, follower, remaining, followers);
            }
        }
        // The first entry of a leader that was elected under a joint configuration ends it, and still goes to the
        // leaving voter.
        boolean changing = !members.getPreviousPeers().isEmpty()
                || (members.getLogEntryIndex() > leader.getRaftLog().getLastCommittedIndex()
                        && members.getPeer(follower) == null);
        if (!changing) {
            return NONE;
        }
        return limit(
                leader,
                follower,
                members.getCurrentPeers().stream().map(RaftPeer::getId).toList(),
                followers);
    }

    private static long limit(
            RaftServer.Division leader, RaftPeerId follower, List<RaftPeerId> remaining, ReadRounds followers) {
        long flushIndex = leader.getRaftLog().getFlushIndex();
        if (remaining.contains(follower)) {
            return flushIndex;
        }
        long best = followers.appenders().stream()
                .filter(appender -> appender.isRunning() && remaining.contains(appender.getFollowerId()))
                .mapToLong(appender -> appender.getFollower().getMatchIndex())
                .max()
                .orElse(flushIndex);
        return Math.min(flushIndex, Math.max(best, leader.getRaftLog().getLastCommittedIndex()));
    }
}
