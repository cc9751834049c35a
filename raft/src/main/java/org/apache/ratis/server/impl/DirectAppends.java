package org.apache.ratis.server.impl;

import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.protocol.exceptions.LeaderSteppingDownException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/**
 * Extends a log while nothing else about its group changes. It makes the same checks as Ratis, under the same monitor, but skips the
 * retry cache, the transaction contexts and the other bookkeeping for Ratis' own clients, which costs more than the append.
 */
public final class DirectAppends {
    private static final VarHandle COMMIT_INFOS = field("commitInfoCache", CommitInfoCache.class);
    private static final VarHandle INSTALLATION =
            field("snapshotInstallationHandler", SnapshotInstallationHandler.class);

    /** Builds a leader's next entry, or throws to append nothing. Called under the group's monitor. */
    public interface NextEntry {
        LogEntryProto at(long term, long index) throws IOException;
    }

    private DirectAppends() {}

    private static VarHandle field(String name, Class<?> type) {
        try {
            return MethodHandles.privateLookupIn(RaftServerImpl.class, MethodHandles.lookup())
                    .findVarHandle(RaftServerImpl.class, name, type);
        } catch (ReflectiveOperationException e) {
            throw new ExceptionInInitializerError(e);
        }
    }

    /** @throws IOException if the replica is not a leader that takes entries, or has ceased to be one during the call */
    public static void asLeader(RaftServer.Division division, NextEntry next) throws IOException {
        RaftServerImpl server = (RaftServerImpl) division;
        LeaderStateImpl leader;
        synchronized (server) {
            server.assertLifeCycleState(LifeCycle.States.RUNNING);
            leader = server.getRole().getLeaderState().orElse(null);
            if (leader == null || !server.getInfo().isLeader()) {
                throw server.generateNotLeaderException();
            }
            if (!leader.isReady()) {
                throw new LeaderNotReadyException(server.getMemberId());
            }
            if (server.isSteppingDown()) {
                throw new LeaderSteppingDownException(server.getMemberId() + " is stepping down");
            }
            RaftLog log = server.getRaftLog();
            CompletableFuture<?> unused = log.appendEntry(next.at(leader.getCurrentTerm(), log.getNextIndex()));
        }
        if (!leader.isRunning()) { // closing a group does not take its monitor
            throw server.generateNotLeaderException();
        }
        leader.notifySenders();
    }

    /**
     * Appends entries of the known leader's term that follow the end of the log and change no members.
     *
     * @return completes once they are flushed; null if nothing was done, because the request is of another kind
     */
    public static @Nullable CompletableFuture<AppendEntriesReplyProto> tryAsFollower(
            RaftServer.Division division, AppendEntriesRequestProto request) {
        RaftServerImpl server = (RaftServerImpl) division;
        RaftPeerId leader;
        FollowerState timer;
        CompletableFuture<Long> flushed = null;
        synchronized (server) {
            leader = server.getState().getLeaderId();
            timer = server.getRole().getFollowerState().orElse(null);
            if (leader == null
                    || timer == null
                    || !follows(server, leader, request)
                    || !continuesLog(server, request)) {
                return null;
            }
            for (LogEntryProto entry : request.getEntriesList()) {
                flushed = server.getRaftLog().appendEntry(entry);
            }
            if (flushed == null) {
                return null;
            }
            timer.updateLastRpcTime(FollowerState.UpdateType.APPEND_START);
        }
        for (CommitInfoProto member : request.getCommitInfosList()) {
            ((CommitInfoCache) COMMIT_INFOS.get(server)).update(member);
        }
        return flushed.thenApply(lastIndex -> {
            timer.updateLastRpcTime(FollowerState.UpdateType.APPEND_COMPLETE);
            return accept(server, leader, request, lastIndex);
        });
    }

    private static boolean follows(RaftServerImpl server, RaftPeerId leader, AppendEntriesRequestProto request) {
        return server.getInfo().getLifeCycleState() == LifeCycle.State.RUNNING
                && server.getInfo().isFollower()
                && server.getState().getCurrentTerm() == request.getLeaderTerm()
                && leader.toByteString().equals(request.getServerRequest().getRequestorId())
                && ((SnapshotInstallationHandler) INSTALLATION.get(server)).getInProgressInstallSnapshotIndex()
                        == RaftLog.INVALID_LOG_INDEX;
    }

    private static boolean continuesLog(RaftServerImpl server, AppendEntriesRequestProto request) {
        TermIndex last = server.getRaftLog().getLastEntryTermIndex();
        if (last == null
                || !request.hasPreviousLog()
                || request.getPreviousLog().getIndex() != last.getIndex()
                || request.getPreviousLog().getTerm() != last.getTerm()
                || server.getRaftConf().getLogEntryIndex() > last.getIndex()) {
            return false;
        }
        List<LogEntryProto> entries = request.getEntriesList();
        for (int i = 0; i < entries.size(); i++) {
            LogEntryProto entry = entries.get(i);
            if (entry.hasConfigurationEntry()
                    || entry.getTerm() != request.getLeaderTerm()
                    || entry.getIndex() != last.getIndex() + 1 + i) {
                return false;
            }
        }
        return true;
    }

    private static AppendEntriesReplyProto accept(
            RaftServerImpl server, RaftPeerId leader, AppendEntriesRequestProto request, long lastIndex) {
        long term = request.getLeaderTerm();
        server.getState().updateCommitIndex(Math.min(request.getLeaderCommit(), lastIndex), term, false);
        return ServerProtoUtils.toAppendEntriesReplyProto(
                leader,
                server.getMemberId(),
                term,
                server.getRaftLog().getLastCommittedIndex(),
                lastIndex + 1,
                AppendResult.SUCCESS,
                request.getServerRequest().getCallId(),
                lastIndex,
                false);
    }
}
