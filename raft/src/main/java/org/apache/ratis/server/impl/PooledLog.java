package org.apache.ratis.server.impl;

import io.gq.core.replication.FileWrite;
import io.gq.core.replication.PayloadStore;
import io.gq.core.time.Scheduler;
import io.gq.raft.internals.LogCacheEviction;
import io.gq.raft.internals.RatisInternals;
import io.gq.raft.transport.IoThreads;
import io.gq.raft.wal.GroupLogFiles;
import io.gq.raft.wal.LogWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.segmented.PooledLogWorker;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog;
import org.apache.ratis.server.storage.RaftStorageMetadataFile;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.util.JavaUtils;
import org.jspecify.annotations.Nullable;

/** Gives a group a Raft log that has no threads of its own. */
public final class PooledLog {
    private PooledLog() {}

    /**
     * Must be called while the group's state machine is initialized: the storage exists by then, and the log does not.
     *
     * @param synced whether entries are acknowledged only when they are durable
     */
    public static LogWriter install(
            RaftServer.Division division,
            GroupLogFiles files,
            @Nullable PayloadStore payloads,
            boolean synced,
            IoThreads threads,
            Scheduler scheduler) {
        RaftServerImpl server = (RaftServerImpl) division;
        LogWriter writer = new LogWriter(
                files,
                synced,
                new Events(server, payloads),
                new LogWriter.Threads(threads::inRound, threads.logWrites(), scheduler));
        try {
            @SuppressWarnings("unchecked")
            AtomicReference<RaftStorageMetadataFile> vote = (AtomicReference<RaftStorageMetadataFile>)
                    RatisInternals.value(RatisInternals.value(server.getRaftStorage(), "metaFile"), "ref");
            vote.set(files);
            SegmentedRaftLog log = create(server);
            PooledLogWorker.install(log, server, files, writer, server::submitUpdateCommitEvent);
            LogCacheEviction.install(log, threads.eviction());
            RatisInternals.set(server.getState(), "log", JavaUtils.memoize(() -> open(log, server.getState())));
            return writer;
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("unsupported Ratis version; gq requires 3.3.0", e);
        }
    }

    private static SegmentedRaftLog create(RaftServerImpl server) {
        return SegmentedRaftLog.newBuilder()
                .setMemberId(server.getMemberId())
                .setServer(server)
                .setStorage(server.getRaftStorage())
                .setProperties(server.getRaftServer().getProperties())
                .setSnapshotIndexSupplier(() -> snapshotIndex(server))
                .setGetTransactionContext(server::getTransactionContext)
                .setNotifyTruncatedLogEntry(server::notifyTruncatedLogEntry)
                .build();
    }

    private static long snapshotIndex(RaftServerImpl server) {
        SnapshotInfo snapshot = server.getStateMachine().getLatestSnapshot();
        return snapshot == null ? RaftLog.INVALID_LOG_INDEX : snapshot.getIndex();
    }

    private static RaftLog open(SegmentedRaftLog log, ServerState state) {
        try {
            log.open(log.getSnapshotIndex(), entry -> {
                if (entry.hasConfigurationEntry()) {
                    state.setRaftConf(LogProtoUtils.toRaftConfiguration(entry));
                }
            });
            return log;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot open the Raft log: " + e.getMessage(), e);
        }
    }

    private record Events(RaftServerImpl server, @Nullable PayloadStore payloads) implements LogWriter.Listener {
        @Override
        public CompletableFuture<?> flushPayloads(long index) {
            return server.getStateMachine().data().flush(index);
        }

        @Override
        public @Nullable List<FileWrite> journalPayloads(int bytesMax) {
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
