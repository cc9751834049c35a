package io.gq.raft.leader;

import io.gq.raft.transport.PeerLink;
import io.gq.raft.transport.PeerTransport;
import io.gq.raft.transport.Suspension;
import java.util.UUID;
import java.util.function.Predicate;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.LogAppender;

/**
 * Decides when a leader stops sending heartbeats to a follower. That is once the follower has accepted a heartbeat showing that every
 * reachable member has committed the entire log. It has nothing more to learn then, not even how far it may purge. Used by one turn at a time,
 * except where noted.
 */
final class IdleFollower implements Suspension.End {
    private static final long NONE = -1;

    private final LogAppender appender;
    private final PeerLink link;
    private final PeerTransport transport;
    private final Predicate<RaftPeerId> failing;
    private final UUID group;

    private long finalCallId = NONE;
    private long finalIndex;
    private boolean confirmed;
    private volatile boolean suspended;

    /** @param failing whether a member rejects its appends */
    IdleFollower(LogAppender appender, PeerLink link, PeerTransport transport, Predicate<RaftPeerId> failing) {
        this.failing = failing;
        this.appender = appender;
        this.link = link;
        this.transport = transport;
        this.group = appender.getServer().getMemberId().getGroupId().getUuid();
    }

    void sent(AppendEntriesRequestProto request) {
        long commit = request.getLeaderCommit();
        boolean settled = request.getEntriesCount() == 0
                && request.getPreviousLog().getIndex() == commit
                && !request.getInitializing()
                && request.getCommitInfosList().stream()
                        .allMatch(member -> member.getCommitIndex() == commit || isDown(member));
        finalCallId = settled ? request.getServerRequest().getCallId() : NONE;
        finalIndex = commit;
        confirmed = false;
    }

    private boolean isDown(CommitInfoProto member) {
        RaftServer.Division leader = appender.getServer();
        RaftPeerId peer = RaftPeerId.valueOf(member.getServer().getId());
        return !peer.equals(leader.getId())
                && (failing.test(peer)
                        || !transport
                                .link(peer, leader.getMemberId().getGroupId())
                                .isUp());
    }

    void accepted(AppendEntriesReplyProto reply) {
        confirmed = reply.getServerReply().getCallId() == finalCallId && reply.getFollowerCommit() == finalIndex;
    }

    /** Returns true if heartbeats are now suspended, which lasts until the next turn. */
    boolean trySuspend() {
        RaftServer.Division leader = appender.getServer();
        if (!confirmed
                || !link.takesSuspensions()
                || appender.getRaftLog().getNextIndex() != finalIndex + 1
                || appender.getFollower().getMatchIndex() != finalIndex
                || !leader.getInfo().isLeaderReady()) {
            return false;
        }
        confirmed = false;
        suspended = true;
        int pingMs = Math.max(1, leader.properties().minRpcTimeoutMs() / 2);
        link.suspend(new Suspension(group, leader.getInfo().getCurrentTerm(), pingMs), this);
        return true;
    }

    /** Thread-safe. */
    boolean isSuspended() {
        return suspended;
    }

    /** A turn begins, so the follower gets an append within one heartbeat interval. */
    void wake() {
        if (suspended) {
            suspended = false;
            link.unsuspend(group, this);
        }
    }

    /** The leadership has ended, so the follower's election timer must run again. Thread-safe. */
    void stop() {
        link.resume(group);
    }

    @Override
    public void alive() {
        appender.getFollower().updateLastRpcResponseTime();
    }

    @Override
    public void resume() {
        appender.notifyLogAppender();
    }
}
