package io.gq.raft.log;

import io.gq.raft.wal.GroupLogFiles;
import io.gq.raft.wal.LogWriter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.metrics.RaftLogMetrics;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.LogEntryHeader;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * The log of one group. It replaces the segmented log of Ratis and keeps its file format, but needs no threads, and reads take no lock.
 * Changes hold this object's monitor, and complete their futures when they have reached the disk. Thread-safe.
 */
public final class GroupLog implements RaftLog {
    /** The group that the log belongs to. */
    public interface Owner {
        /** Stores the payloads, and is notified if one cannot be read. */
        StateMachine machine();

        /** The index of the last checkpoint, or -1. */
        long checkpointIndex();

        /** Returns an entry with its payload, if this replica proposed it and still has it in memory. */
        @Nullable
        LogEntryProto proposed(long index);

        /** Discards the configurations from the index on. */
        void truncated(long index);
    }

    private final Owner owner;
    private final RecoveredLog recovered;
    private final LogEntries entries;
    private final GroupLogFiles files;
    private final LogWriter writer;
    private final LogStorage storage;
    private final LogCache cache;
    private final LogCache.User cacheUser = new CacheUser();
    private volatile boolean opened;
    private volatile long commitIndex;
    private volatile long snapshotIndex;
    private long loggedCommitIndex;

    public GroupLog(
            Owner owner,
            RecoveredLog recovered,
            GroupLogFiles files,
            LogWriter writer,
            int fileBytesMax,
            LogCache cache) {
        this.owner = owner;
        this.cache = cache;
        this.recovered = recovered;
        this.entries = recovered.entries();
        this.files = files;
        this.writer = writer;
        this.storage = new LogStorage(entries, files, writer, fileBytesMax);
        this.snapshotIndex = owner.checkpointIndex();
        this.loggedCommitIndex = Math.max(0, recovered.commitIndex());
        this.commitIndex = Math.max(snapshotIndex, recovered.commitIndex());
    }

    /** @param configurations receives only the entries with a configuration */
    @Override
    public synchronized void open(long lastIndexInSnapshot, Consumer<LogEntryProto> configurations) throws IOException {
        recovered.configurations().forEach(configurations);
        TermIndex last = entries.last();
        storage.open(last == null ? lastIndexInSnapshot : last.getIndex());
        opened = true;
        cache.add(cacheUser);
        entries.share(cache);
    }

    @Override
    public boolean isOpened() {
        return opened;
    }

    private void checkOpen() {
        if (!opened) {
            throw new IllegalStateException("the Raft log is closed");
        }
    }

    @Override
    public void close() {
        synchronized (this) {
            opened = false;
        }
        cache.remove(cacheUser);
        writer.close();
    }

    // Reading

    @Override
    public long getStartIndex() {
        return entries.startIndex();
    }

    @Override
    public @Nullable TermIndex getLastEntryTermIndex() {
        checkOpen();
        return entries.last();
    }

    @Override
    public @Nullable TermIndex getTermIndex(long index) {
        checkOpen();
        LogFile file = entries.find(index);
        return file == null ? null : new PlainTermIndex(file.term(index), index);
    }

    @Override
    public LogEntryHeader[] getEntries(long startIndex, long endIndex) {
        checkOpen();
        List<LogEntryHeader> headers = new ArrayList<>();
        for (long index = startIndex; index < Math.min(endIndex, getNextIndex()); index++) {
            LogFile file = entries.find(index);
            if (file == null) {
                throw new IndexOutOfBoundsException("index: " + index + " (expected: >= " + getStartIndex() + ")");
            }
            headers.add(LogEntryHeader.valueOf(new PlainTermIndex(file.term(index), index), file.kind(index)));
        }
        return headers.toArray(LogEntryHeader[]::new);
    }

    /** As {@link #get}, but returns null instead of reading the disk. */
    public @Nullable LogEntryProto getIfCached(long index) {
        checkOpen();
        return entries.cached(index);
    }

    @Override
    public @Nullable LogEntryProto get(long index) throws RaftLogIOException {
        checkOpen();
        try {
            return entries.get(index);
        } catch (IOException e) {
            throw new RaftLogIOException("cannot read entry " + index + " of the Raft log", e);
        }
    }

    @Override
    public EntryWithData getEntryWithData(long index) throws RaftLogIOException {
        LogEntryProto entry = get(index);
        if (entry == null) {
            throw new RaftLogIOException("the Raft log has no entry " + index);
        }
        if (!PayloadEntries.isHeader(entry)) {
            return new PayloadEntries.Complete(entry);
        }
        LogEntryProto proposed = owner.proposed(index);
        return proposed != null && proposed.getTerm() == entry.getTerm()
                ? new PayloadEntries.Complete(proposed)
                : new PayloadEntries.Reading(entry, readPayload(entry));
    }

    private CompletableFuture<ByteString> readPayload(LogEntryProto header) throws RaftLogIOException {
        StateMachine machine = owner.machine();
        try {
            return machine.data().read(header, null).whenComplete((payload, failure) -> {
                if (failure != null) {
                    machine.event().notifyLogFailed(failure, header);
                }
            });
        } catch (RuntimeException e) {
            throw new RaftLogIOException("cannot read the payload of entry " + header.getIndex(), e);
        }
    }

    // Appending

    @Override
    public synchronized CompletableFuture<Long> appendEntry(LogEntryProto entry) {
        TermIndex last = getLastEntryTermIndex();
        if (entry.getIndex() != getNextIndex() || (last != null && entry.getTerm() < last.getTerm())) {
            throw new IllegalStateException("entry " + TermIndex.valueOf(entry) + " does not follow " + last
                    + " (expected: index " + getNextIndex() + ")");
        }
        boolean hasPayload = PayloadEntries.hasPayload(entry);
        LogEntryProto header = hasPayload ? PayloadEntries.header(entry) : entry;
        return storage.append(header, hasPayload ? owner.machine().data().write(entry, null) : null);
    }

    /** Skips the entries that the log holds, and truncates it at the first conflict. Ratis has already replaced the configurations. */
    @Override
    public synchronized List<CompletableFuture<Long>> append(List<LogEntryProto> received) {
        List<CompletableFuture<Long>> changes = new ArrayList<>(received.size());
        for (LogEntryProto entry : received) {
            TermIndex held = getTermIndex(entry.getIndex());
            if (held != null && held.getTerm() == entry.getTerm()) {
                continue;
            }
            if (held != null) {
                changes.add(removeFrom(entry.getIndex()));
            }
            changes.add(appendEntry(entry));
        }
        return changes;
    }

    @Override
    public synchronized long append(long term, RaftConfiguration configuration) {
        long index = getNextIndex();
        CompletableFuture<?> unused = appendEntry(LogProtoUtils.toLogEntryProto(configuration, term, index));
        return index;
    }

    @Override
    public synchronized long appendMetadata(long term, long committed) {
        if (committed <= loggedCommitIndex) {
            return INVALID_LOG_INDEX;
        }
        long index = getNextIndex();
        CompletableFuture<?> unused = appendEntry(LogProtoUtils.toLogEntryProto(committed, term, index));
        loggedCommitIndex = committed;
        return index;
    }

    @Override
    public long append(long term, TransactionContext transaction) {
        throw new UnsupportedOperationException("proposals do not pass through the client requests of Ratis");
    }

    // Removing

    /** @param index the first entry to remove */
    @Override
    public synchronized CompletableFuture<Long> truncate(long index) {
        checkOpen();
        CompletableFuture<Long> truncated = removeFrom(index);
        owner.truncated(index);
        return truncated;
    }

    private CompletableFuture<Long> removeFrom(long index) {
        LogFile file = entries.find(index);
        if (file == null) {
            return CompletableFuture.completedFuture(index);
        }
        try {
            return storage.truncate(file, index, () -> owner.machine().data().truncate(index));
        } catch (IOException e) {
            owner.machine().event().notifyLogFailed(e, null);
            throw new IllegalStateException("cannot truncate the Raft log at index " + index, e);
        }
    }

    /** Deletes the sealed files that hold no later entry, oldest first. Completes with the last deleted index, or -1. */
    @Override
    public synchronized CompletableFuture<Long> purge(long index) {
        updateSnapshotIndex(owner.checkpointIndex());
        return opened ? storage.purge(index) : CompletableFuture.completedFuture(INVALID_LOG_INDEX);
    }

    @Override
    public synchronized CompletableFuture<Long> onSnapshotInstalled(long lastSnapshotIndex) {
        updateSnapshotIndex(lastSnapshotIndex);
        storage.skipTo(lastSnapshotIndex);
        return purge(lastSnapshotIndex);
    }

    // Indexes

    @Override
    public long getFlushIndex() {
        return storage.flushIndex();
    }

    @Override
    public long getLastCommittedIndex() {
        return commitIndex;
    }

    /** A leader commits by counting only entries of its own term (Raft, section 5.4.2). */
    @Override
    public synchronized boolean updateCommitIndex(long majorityIndex, long currentTerm, boolean isLeader) {
        long index = Math.min(majorityIndex, getFlushIndex());
        if (index <= commitIndex) {
            return false;
        }
        if (isLeader) {
            LogFile file = entries.find(index);
            if (file == null || file.term(index) != currentTerm) {
                return false;
            }
        }
        commitIndex = index;
        return true;
    }

    @Override
    public long getSnapshotIndex() {
        return snapshotIndex;
    }

    @Override
    @SuppressWarnings("NonAtomicVolatileUpdate") // under the monitor
    public synchronized void updateSnapshotIndex(long index) {
        snapshotIndex = Math.max(snapshotIndex, index);
        commitIndex = Math.max(commitIndex, index);
    }

    @Override
    public void persistMetadata(RaftStorageMetadata vote) throws IOException {
        files.persist(vote);
    }

    /** See {@link GroupLogFiles#voteStored}. */
    public CompletableFuture<Void> voteStored() {
        return files.voteStored();
    }

    public boolean votesWait() {
        return files.votesWait();
    }

    @Override
    public RaftStorageMetadata loadMetadata() {
        return files.getMetadata();
    }

    @Override
    public RaftLogMetrics getRaftLogMetrics() {
        return committed -> {};
    }

    private final class CacheUser implements LogCache.User {
        @Override
        public long cachedBytes() {
            synchronized (GroupLog.this) {
                return entries.cachedBytes();
            }
        }

        @Override
        public long grownAt() {
            return entries.grownAt();
        }

        /** Uncommitted entries of the open file stay: they are about to be sent or applied, and a truncation may replace them. */
        @Override
        public void evict() {
            synchronized (GroupLog.this) {
                entries.evict(Math.min(commitIndex + 1, storage.writtenEndIndex()));
            }
        }
    }
}
