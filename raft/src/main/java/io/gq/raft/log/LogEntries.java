package io.gq.raft.log;

import io.gq.core.io.StorageFiles;
import io.gq.core.replication.DamagedReplicaException;
import io.gq.raft.disk.RaftLogFiles;
import io.gq.raft.wal.LogDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;

/**
 * The entries of a log, by file. It keeps the newest files in memory and reads older ones on demand, but writes nothing. One thread at a
 * time changes it; any thread may read it without a lock.
 */
final class LogEntries {
    /** The open file and the one before it, so that only a lack of memory evicts an entry soon after its append. */
    private static final int RECENT_FILES = 2;

    /** One for applying entries and one for each lagging follower of a usual group. */
    private static final int RELOADED_FILES = 3;

    private final StorageFiles disk;
    private final Path directory;
    private final int entryBytesMax;
    private final Deque<LogFile> reloaded = new ArrayDeque<>();
    private volatile List<LogFile> files = List.of();
    private volatile @Nullable TermIndex last;
    private volatile @Nullable LogCache cache;
    private volatile long grownAt;

    LogEntries(StorageFiles disk, Path directory, int entryBytesMax) {
        this.disk = disk;
        this.directory = directory;
        this.entryBytesMax = entryBytesMax;
    }

    /** {@link RaftLog#INVALID_LOG_INDEX} if the log is empty. */
    long startIndex() {
        List<LogFile> all = files;
        return all.isEmpty() ? RaftLog.INVALID_LOG_INDEX : all.get(0).startIndex();
    }

    @Nullable
    TermIndex last() {
        return last;
    }

    @Nullable
    LogFile openFile() {
        List<LogFile> all = files;
        return all.isEmpty() || all.get(all.size() - 1).isSealed() ? null : all.get(all.size() - 1);
    }

    /** Returns the file that holds the entry. */
    @Nullable
    LogFile find(long index) {
        List<LogFile> all = files;
        for (int i = all.size() - 1; i >= 0; i--) {
            LogFile file = all.get(i);
            if (index >= file.startIndex()) {
                return index < file.endIndex() ? file : null;
            }
        }
        return null;
    }

    /** Returns null if the log lacks the entry, or has evicted it. */
    @Nullable
    LogEntryProto cached(long index) {
        LogFile file = find(index);
        return file == null ? null : file.cached(index);
    }

    /** Returns null if the log lacks the entry. May read the disk. */
    @SuppressWarnings("ReferenceEquality")
    @Nullable
    LogEntryProto get(long index) throws IOException {
        for (LogFile file = find(index); file != null; file = find(index)) {
            try {
                return load(file, index);
            } catch (IOException e) {
                if (find(index) == file) { // otherwise it was purged or truncated meanwhile
                    throw e;
                }
            }
        }
        return null;
    }

    private LogEntryProto load(LogFile file, long index) throws IOException {
        LogEntryProto cached = file.cached(index);
        if (cached != null) {
            return cached;
        }
        LogEntryProto[] oldest = readEvicted(file).toArray(LogEntryProto[]::new);
        synchronized (reloaded) {
            file.reloaded(oldest);
            reloaded.remove(file);
            reloaded.add(file);
            if (reloaded.size() > RELOADED_FILES) {
                reloaded.remove().evictReloaded();
            }
        }
        grew(LogFile.heapBytes(
                oldest.length,
                Arrays.stream(oldest).mapToLong(RaftLogFiles::storedBytes).sum()));
        return oldest[file.slot(index)];
    }

    private List<LogEntryProto> readEvicted(LogFile file) throws IOException {
        long endIndex = file.evictedEndIndex();
        if (!file.isStored()) {
            try {
                return read(LogDirectory.openSegment(directory, file.startIndex()), endIndex);
            } catch (IOException e) {
                if (!file.isSealed()) { // otherwise it may have its final name by now
                    throw e;
                }
            }
        }
        return read(path(file), endIndex);
    }

    private List<LogEntryProto> read(Path file, long endIndex) throws IOException {
        try {
            return RaftLogFiles.readUpTo(disk, file, entryBytesMax, endIndex);
        } catch (DamagedReplicaException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** From now on, the cached entries count towards the budget. */
    void share(LogCache shared) {
        cache = shared;
        grew(cachedBytes());
    }

    private void grew(long bytes) {
        LogCache shared = cache;
        if (shared != null) {
            grownAt = shared.grew(bytes);
        }
    }

    long grownAt() {
        return grownAt;
    }

    /** Not while the log is being changed. */
    long cachedBytes() {
        return files.stream().mapToLong(LogFile::cachedBytes).sum();
    }

    /**
     * Evicts what can be read again. A file that is sealed but not stored is left alone: a truncation may not have given it its name.
     *
     * @param writtenEndIndex the open file on the disk holds the entries below it
     */
    void evict(long writtenEndIndex) {
        for (LogFile file : files) {
            if (file.isStored()) {
                file.evict(file.endIndex());
            } else if (!file.isSealed()) {
                file.evict(writtenEndIndex);
            }
        }
        synchronized (reloaded) {
            reloaded.forEach(LogFile::evictReloaded);
            reloaded.clear();
        }
    }

    /** The name that the file has once the writer has caught up. */
    Path path(LogFile file) {
        return file.isSealed()
                ? LogDirectory.sealedSegment(directory, file.startIndex(), file.endIndex() - 1)
                : LogDirectory.openSegment(directory, file.startIndex());
    }

    /** @param storedBytes the size of the entry in its file */
    void add(LogEntryProto entry, int storedBytes) {
        LogFile open = openFile();
        if (open != null) {
            open.add(entry, storedBytes);
        } else {
            LogFile started = new LogFile(entry.getIndex());
            started.add(entry, storedBytes);
            List<LogFile> all = new ArrayList<>(files);
            all.add(started);
            files = all;
            evictOlderFiles(all);
        }
        grew(LogFile.heapBytes(1, storedBytes));
        last = new PlainTermIndex(entry.getTerm(), entry.getIndex());
    }

    private static void evictOlderFiles(List<LogFile> all) {
        for (LogFile file : all.subList(0, Math.max(0, all.size() - RECENT_FILES))) {
            if (file.isStored()) {
                file.evict(file.endIndex());
            }
        }
    }

    /** Returns the first part of a file as a new, sealed one. May read the disk. */
    LogFile prefix(LogFile file, long endIndex) throws IOException {
        LogFile prefix = new LogFile(file.startIndex());
        for (long index = file.startIndex(); index < endIndex; index++) {
            LogEntryProto entry = load(file, index);
            prefix.add(entry, RaftLogFiles.storedBytes(entry));
        }
        prefix.seal();
        return prefix;
    }

    /**
     * Removes a file and all later ones, and returns them, oldest first.
     *
     * @param remainder takes the place of the first
     */
    List<LogFile> removeFrom(LogFile first, @Nullable LogFile remainder) {
        List<LogFile> all = files;
        int position = all.indexOf(first);
        List<LogFile> kept = new ArrayList<>(all.subList(0, position));
        if (remainder != null) {
            kept.add(remainder);
        }
        replace(kept);
        return all.subList(position, all.size());
    }

    /** Removes the sealed files that hold no entry after the index, and returns them, oldest first. */
    List<LogFile> removeUpTo(long index) {
        List<LogFile> all = files;
        int count = 0;
        while (count < all.size() && all.get(count).isSealed() && all.get(count).endIndex() <= index + 1) {
            count++;
        }
        if (count > 0) {
            replace(new ArrayList<>(all.subList(count, all.size())));
        }
        return all.subList(0, count);
    }

    void clear() {
        replace(List.of());
    }

    private void replace(List<LogFile> kept) {
        if (kept.isEmpty()) {
            last = null;
        } else {
            LogFile file = kept.get(kept.size() - 1);
            last = new PlainTermIndex(file.term(file.endIndex() - 1), file.endIndex() - 1);
        }
        files = kept;
        synchronized (reloaded) {
            reloaded.retainAll(kept);
        }
    }
}
