package org.apache.ratis.server.impl;

import io.gq.core.replication.FileWrite;
import io.gq.core.replication.PayloadStore;
import io.gq.core.time.Scheduler;
import io.gq.raft.internals.RatisInternals;
import io.gq.raft.log.GroupLog;
import io.gq.raft.log.LogCache;
import io.gq.raft.log.RecoveredLog;
import io.gq.raft.transport.IoThreads;
import io.gq.raft.wal.GroupLogFiles;
import io.gq.raft.wal.LogWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.GroupStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.util.JavaUtils;
import org.jspecify.annotations.Nullable;

/** Gives a group a {@link GroupLog} in place of the log of Ratis. */
public final class PooledLog {
    private PooledLog() {}

    /**
     * @param proposed as {@link GroupLog.Owner#proposed}
     * @param synced whether entries are acknowledged only when they are durable
     */
    public record Setup(
            RecoveredLog recovered,
            GroupLogFiles files,
            @Nullable PayloadStore payloads,
            LongFunction<@Nullable LogEntryProto> proposed,
            boolean synced,
            int fileBytesMax,
            LogCache cache) {}

    /** Must be called while the group's state machine is initialized: the storage exists by then, and the log does not. */
    public static LogWriter install(RaftServer.Division division, Setup setup, IoThreads threads, Scheduler scheduler) {
        RaftServerImpl server = (RaftServerImpl) division;
        Events events = new Events(server, setup);
        LogWriter writer = new LogWriter(
                setup.files(),
                setup.synced(),
                events,
                new LogWriter.Threads(threads::inRound, threads::callersRounds, threads.logWrites(), scheduler));
        try {
            ((GroupStorage) server.getRaftStorage()).storeVotesIn(setup.files());
            GroupLog log =
                    new GroupLog(events, setup.recovered(), setup.files(), writer, setup.fileBytesMax(), setup.cache());
            RatisInternals.set(server.getState(), "log", JavaUtils.memoize(() -> open(log, server.getState())));
            return writer;
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("unsupported Ratis version; gq requires 3.3.0", e);
        }
    }

    private static RaftLog open(GroupLog log, ServerState state) {
        try {
            log.open(log.getSnapshotIndex(), entry -> state.setRaftConf(LogProtoUtils.toRaftConfiguration(entry)));
            return log;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot open the Raft log: " + e.getMessage(), e);
        }
    }

    private record Events(RaftServerImpl server, Setup setup) implements LogWriter.Listener, GroupLog.Owner {
        @Override
        public StateMachine machine() {
            return server.getStateMachine();
        }

        @Override
        public long checkpointIndex() {
            SnapshotInfo snapshot = machine().getLatestSnapshot();
            return snapshot == null ? RaftLog.INVALID_LOG_INDEX : snapshot.getIndex();
        }

        @Override
        public @Nullable LogEntryProto proposed(long index) {
            return setup.proposed().apply(index);
        }

        @Override
        public void truncated(long index) {
            server.getState().truncate(index);
        }

        @Override
        public CompletableFuture<?> flushPayloads(long index) {
            return server.getStateMachine().data().flush(index);
        }

        @Override
        public @Nullable List<FileWrite> journalPayloads(int bytesMax) {
            PayloadStore payloads = setup.payloads();
            return payloads == null ? List.of() : payloads.journal(bytesMax);
        }

        /** Ratis would build a follower's response on another thread. */
        @Override
        public void flushed(Runnable complete) {
            server.submitUpdateCommitEvent();
            PooledDivision.inPlace(server, () -> {
                complete.run();
                return true;
            });
        }

        @Override
        public void failed(IOException cause) {
            server.getStateMachine().event().notifyLogFailed(cause, null);
        }
    }
}
