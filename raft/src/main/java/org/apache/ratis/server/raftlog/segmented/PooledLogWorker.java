package org.apache.ratis.server.raftlog.segmented;

import io.gq.raft.internals.RatisInternals;
import io.gq.raft.wal.GroupLogFiles;
import io.gq.raft.wal.LogWriter;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog.Task;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogCache.SegmentFileInfo;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogCache.TruncationSegments;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.statemachine.TransactionContext;
import org.jspecify.annotations.Nullable;

/** Translates the calls that Ratis makes to a log's worker thread into tasks of a {@link LogWriter}. Called under the log's lock. */
public final class PooledLogWorker extends SegmentedRaftLogWorker {
    private final SegmentedRaftLog log;
    private final StateMachine machine;
    private final RaftStorage storage;
    private final GroupLogFiles files;
    private final LogWriter writer;
    private final Runnable flushed;

    /** Entries up to it can be reloaded from sealed segments, or are covered by a snapshot. */
    private final AtomicLong evictableIndex = new AtomicLong();

    private PooledLogWorker(
            SegmentedRaftLog log,
            RaftServer.Division division,
            GroupLogFiles files,
            LogWriter writer,
            Runnable flushed) {
        super(
                division.getMemberId(),
                division.getStateMachine(),
                flushed,
                division,
                division.getRaftStorage(),
                division.getRaftServer().getProperties(),
                log.getRaftLogMetrics());
        this.log = log;
        this.machine = division.getStateMachine();
        this.storage = division.getRaftStorage();
        this.files = files;
        this.writer = writer;
        this.flushed = flushed;
    }

    /** Replaces the worker of a log that has not been opened, and so has not started its thread. */
    public static void install(
            SegmentedRaftLog log, RaftServer.Division division, GroupLogFiles files, LogWriter writer, Runnable flushed)
            throws ReflectiveOperationException {
        RatisInternals.set(log, "fileLogWorker", new PooledLogWorker(log, division, files, writer, flushed));
    }

    @Override
    void start(long latestIndex, long evictIndex, @Nullable File openSegmentFile) throws IOException {
        writer.resetFlushIndex(latestIndex);
        evictableIndex.set(evictIndex);
        if (openSegmentFile != null) {
            files.resumeSegment(log.getRaftLogCache().getOpenSegment().getStartIndex());
        }
    }

    @Override
    long getFlushIndex() {
        return writer.flushIndex();
    }

    @Override
    long getSafeCacheEvictIndex() {
        return Math.max(evictableIndex.get(), files.sealedIndex());
    }

    @Override
    Task writeLogEntry(LogEntryProto entry, TransactionContext context) {
        LogEntryProto header = LogProtoUtils.removeStateMachineData(entry);
        @SuppressWarnings("ReferenceEquality") // the same object is returned if there is no payload
        boolean hasPayload = header != entry;
        return new Submitted(writer.append(header, hasPayload ? machine.data().write(entry, context) : null));
    }

    @Override
    void startLogSegment(long startIndex) {
        CompletableFuture<?> unused = writer.submit(startIndex, () -> files.startSegment(startIndex));
    }

    @Override
    void closeLogSegment(LogSegment segment) {
        long lastIndex = segment.getEndIndex();
        CompletableFuture<?> unused = writer.submit(lastIndex, () -> files.sealSegment(lastIndex));
    }

    @Override
    void rollLogSegment(LogSegment segment) {
        long lastIndex = segment.getEndIndex();
        if (files.isJournaling() && lastIndex >= segment.getStartIndex()) {
            CompletableFuture<?> unused =
                    writer.submitBehind(lastIndex, () -> files.rollBehind(lastIndex), files::sync);
        } else {
            closeLogSegment(segment);
            startLogSegment(lastIndex + 1);
        }
    }

    @Override
    Task truncate(TruncationSegments segments, long index) {
        CompletableFuture<Void> payloads = machine.data().truncate(index);
        List<Path> deleted = paths(
                segments,
                Comparator.comparingLong(SegmentFileInfo::getStartIndex).reversed());
        SegmentFileInfo kept = segments.getToTruncate();
        GroupLogFiles.Remainder remainder = kept == null
                ? null
                : new GroupLogFiles.Remainder(
                        kept.getFile(storage).toPath(),
                        kept.getTargetLength(),
                        kept.getNewFile(storage).toPath());
        return new Submitted(writer.submit(index - 1, () -> {
            files.truncate(deleted, remainder);
            payloads.join();
            writer.resetFlushIndex(index - 1);
            evictableIndex.set(index - 1);
            flushed.run();
        }));
    }

    @Override
    Task purge(TruncationSegments segments) {
        List<Path> deleted = paths(segments, Comparator.comparingLong(SegmentFileInfo::getStartIndex));
        return new Submitted(writer.submitBehind(
                segments.maxEndIndex(),
                () -> {
                    for (Path path : deleted) {
                        files.purgeBehind(path);
                    }
                },
                files::finishPurge));
    }

    private List<Path> paths(TruncationSegments segments, Comparator<SegmentFileInfo> order) {
        return Arrays.stream(Objects.requireNonNullElse(segments.getToDelete(), new SegmentFileInfo[0]))
                .sorted(order)
                .map(segment -> segment.getFile(storage).toPath())
                .toList();
    }

    @Override
    void syncWithSnapshot(long lastSnapshotIndex) {
        LogWriter.Operation advance = () -> {
            writer.raiseFlushIndex(lastSnapshotIndex);
            evictableIndex.accumulateAndGet(lastSnapshotIndex, Math::max);
        };
        writer.raiseFlushIndex(lastSnapshotIndex);
        CompletableFuture<?> unused = writer.submit(lastSnapshotIndex, advance); // again, after any queued truncation
    }

    @Override
    void close() {
        writer.close();
    }

    /** The log uses only the future of a task. */
    private static final class Submitted extends Task {
        private final CompletableFuture<Long> done;

        Submitted(CompletableFuture<Long> done) {
            this.done = done;
        }

        @Override
        CompletableFuture<Long> getFuture() {
            return done;
        }

        @Override
        void execute() {
            throw new IllegalStateException("the log writer executes this task");
        }

        @Override
        long getEndIndex() {
            throw new IllegalStateException("the log writer executes this task");
        }

        @Override
        public String toString() {
            return done.toString();
        }
    }
}
