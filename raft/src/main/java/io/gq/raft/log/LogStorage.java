package io.gq.raft.log;

import io.gq.raft.disk.RaftLogFiles;
import io.gq.raft.wal.GroupLogFiles;
import io.gq.raft.wal.LogWriter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;

/** Makes each change of a log in memory at once, and queues the same change of its files. Called under the log's lock. */
final class LogStorage {
    private final LogEntries entries;
    private final GroupLogFiles files;
    private final LogWriter writer;
    private final int fileBytesMax;
    private int queuedTruncations; // guarded by this

    /** Until a truncation has run, the writer's flush index counts entries that were replaced. */
    private volatile long flushIndexMax = Long.MAX_VALUE;

    LogStorage(LogEntries entries, GroupLogFiles files, LogWriter writer, int fileBytesMax) {
        this.entries = entries;
        this.files = files;
        this.writer = writer;
        this.fileBytesMax = fileBytesMax;
    }

    void open(long flushIndex) throws IOException {
        writer.resetFlushIndex(flushIndex);
        LogFile open = entries.openFile();
        if (open != null) {
            files.resumeSegment(open.startIndex(), open.endIndex(), open.bytes());
        }
    }

    /** Any thread. */
    long flushIndex() {
        return Math.min(flushIndexMax, writer.flushIndex());
    }

    /** The flush index is read first, because a truncation holds it back until the files have changed. */
    long writtenEndIndex() {
        return Math.min(flushIndex() + 1, files.readableEndIndex());
    }

    /** As {@link LogWriter#append}. */
    CompletableFuture<Long> append(LogEntryProto header, @Nullable CompletableFuture<?> payload) {
        int bytes = RaftLogFiles.storedBytes(header);
        makeRoom(header.getIndex(), bytes);
        entries.add(header, bytes);
        return writer.append(header, payload);
    }

    private void makeRoom(long index, int entryBytes) {
        LogFile open = entries.openFile();
        if (open != null && !isFull(open, entryBytes)) {
            return;
        }
        if (open != null && files.isJournaling()) {
            open.seal();
            storedAfter(open, writer.submitBehind(index - 1, () -> files.rollBehind(index - 1), files::sync));
            return;
        }
        if (open != null) {
            seal(open);
        }
        CompletableFuture<?> unused = writer.submit(index, () -> files.startSegment(index));
    }

    /** An entry that is larger than a file ends the open one, instead of taking one of its own. */
    private boolean isFull(LogFile open, int entryBytes) {
        return open.bytes() >= fileBytesMax || (entryBytes <= fileBytesMax && open.bytes() + entryBytes > fileBytesMax);
    }

    private void seal(LogFile open) {
        long lastIndex = open.endIndex() - 1;
        open.seal();
        storedAfter(open, writer.submit(lastIndex, () -> files.sealSegment(lastIndex)));
    }

    private static void storedAfter(LogFile file, CompletableFuture<Long> written) {
        CompletableFuture<?> unused = written.thenRun(file::markStored);
    }

    /**
     * Removes the entries from the index on, which the file holds.
     *
     * @param payloads removes their payloads; if it throws, nothing is changed
     */
    CompletableFuture<Long> truncate(LogFile file, long index, Supplier<CompletableFuture<?>> payloads)
            throws IOException {
        LogFile prefix = index > file.startIndex() ? entries.prefix(file, index) : null;
        CompletableFuture<?> payloadsRemoved = payloads.get();
        List<Path> deleted = paths(entries.removeFrom(file, prefix));
        GroupLogFiles.Remainder remainder = prefix == null
                ? null
                : new GroupLogFiles.Remainder(deleted.remove(0), prefix.bytes(), entries.path(prefix));
        Collections.reverse(deleted);
        truncationQueued(index);
        CompletableFuture<Long> truncated = writer.submit(index - 1, () -> {
            files.truncate(index, deleted, remainder);
            payloadsRemoved.join();
            writer.resetFlushIndex(index - 1);
            truncationDone();
        });
        if (prefix != null) {
            storedAfter(prefix, truncated);
        }
        return truncated;
    }

    private synchronized void truncationQueued(long index) {
        queuedTruncations++;
        flushIndexMax = Math.min(flushIndexMax, index - 1);
    }

    private synchronized void truncationDone() {
        if (--queuedTruncations == 0) {
            flushIndexMax = Long.MAX_VALUE;
        }
    }

    /** As {@link GroupLog#purge}. */
    CompletableFuture<Long> purge(long index) {
        List<LogFile> removed = entries.removeUpTo(index);
        if (removed.isEmpty()) {
            return CompletableFuture.completedFuture(RaftLog.INVALID_LOG_INDEX);
        }
        List<Path> purged = paths(removed);
        LogWriter.Operation mark = () -> {
            for (Path path : purged) {
                files.purgeBehind(path);
            }
        };
        return writer.submitBehind(removed.get(removed.size() - 1).endIndex() - 1, mark, files::finishPurge);
    }

    private List<Path> paths(List<LogFile> removed) {
        List<Path> paths = new ArrayList<>(removed.size());
        removed.forEach(file -> paths.add(entries.path(file)));
        return paths;
    }

    /** A snapshot stands for the entries up to the index, so the next entry may leave a gap. */
    void skipTo(long snapshotIndex) {
        writer.raiseFlushIndex(snapshotIndex);
        // Again, after any queued truncation.
        CompletableFuture<?> unused = writer.submit(snapshotIndex, () -> writer.raiseFlushIndex(snapshotIndex));
        LogFile open = entries.openFile();
        if (open != null && open.endIndex() <= snapshotIndex + 1) {
            seal(open);
        }
    }
}
