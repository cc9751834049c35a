package io.gq.raft.wal;

import io.gq.core.GroupId;
import io.gq.core.io.StorageFiles;
import io.gq.core.replication.FileWrite;
import io.gq.raft.disk.RaftLogFiles;
import io.gq.raft.disk.VoteFile;
import io.gq.raft.disk.WholeFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.server.storage.RaftStorageMetadataFile;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The log segments and the vote file of one open group. Appends, rolls and votes become durable through the {@link WriteAheadLog}, and reach
 * the group's own files at the next {@link #sync}. After the first failure, every call fails.
 *
 * <p>One thread at a time changes the log; any thread may sync, vote or close. Lock order: {@code writing}, which is held while the disk
 * is busy, then this object's monitor, which never is.
 */
public final class GroupLogFiles implements RaftStorageMetadataFile {

    /** Work that may wait for the disk. */
    public interface Change {
        void run() throws IOException;
    }

    /** A segment of which a truncation keeps the first {@code bytes}, under a new name. */
    public record Remainder(Path file, long bytes, Path renamed) {}

    private static final Logger LOG = LoggerFactory.getLogger(GroupLogFiles.class);

    private static final CompletableFuture<Boolean> LOGGED = CompletableFuture.completedFuture(true);
    private static final CompletableFuture<Boolean> NOT_LOGGED = CompletableFuture.completedFuture(false);
    private static final CompletableFuture<Void> STORED = CompletableFuture.completedFuture(null);

    /** Larger writes of entries gain nothing from sharing a sync, and would delay the other groups. */
    private static final int LOGGED_BYTES_MAX = 128 << 10;

    private final GroupId group;
    private final StorageFiles files;
    private final Path directory;
    private final WriteAheadLog wal;
    private final Change syncPayloads;
    private final Consumer<IOException> onFailure;
    private final WriteAheadLog.Member member = new Member();

    private volatile RaftStorageMetadata vote;
    private volatile RaftStorageMetadata loggedVote;
    private volatile CompletableFuture<Void> voteStored = STORED;
    private volatile @Nullable IOException failure;
    private volatile boolean closed;
    private volatile boolean deleting;
    private volatile boolean changing;
    private volatile boolean storingVote;
    private volatile long readableEndIndex;

    private final Object writing = new Object();
    private final LogDirectory segments;
    private boolean voteUnsynced;

    /** Whether the group has closed without writing its files. */
    private boolean leftInLog;

    private long writtenEndIndex;

    // Guarded by the monitor.
    private final UnwrittenLog unwritten;

    /** The magic of a segment from {@link #startSegment} is not logged, so its first entries take a sync of their own. */
    private boolean segmentIsNew;

    /** Set while the group has no files of its own. */
    private @Nullable ByteBuffer registration;

    private boolean hasLoggedPayloads;

    /** Whether the segment that {@link #create} started is still waiting for {@link #startSegment}. */
    private boolean firstSegmentIsUnused;

    /** Completes with false if the write-ahead log has failed to store the group's creation, and is replaced once the group is registered. */
    private volatile CompletableFuture<Boolean> created = LOGGED;

    /**
     * @param vote what the vote file holds
     * @param syncPayloads makes the payloads that were passed to {@link #append} durable in their own files
     * @param onFailure notified of the first failure before any caller sees it; must not block
     */
    public GroupLogFiles(
            GroupId group,
            StorageFiles files,
            Path directory,
            WriteAheadLog wal,
            RaftStorageMetadata vote,
            Change syncPayloads,
            Consumer<IOException> onFailure) {
        this.group = group;
        this.files = files;
        this.directory = directory;
        this.segments = new LogDirectory(files, directory);
        this.unwritten = new UnwrittenLog(group, segments);
        this.wal = wal;
        this.vote = vote;
        this.loggedVote = vote;
        this.syncPayloads = syncPayloads;
        this.onFailure = onFailure;
    }

    /** Whether {@link #append} takes payloads, and {@link #rollBehind} may be used. Once true, it stays true. */
    public boolean isJournaling() {
        return wal.isJournaling();
    }

    JournalLimit newJournalLimit() {
        return wal.newJournalLimit();
    }

    /**
     * Starts a new group in an empty directory, without waiting for the disk. Its files are written at the next {@link #sync}, and it is
     * {@linkplain GroupCreations registered} then. Must be the first call.
     *
     * @return completes with true once the creation and the vote are durable, or with false if that takes a call of {@link #sync}
     */
    public synchronized CompletableFuture<Boolean> create(ByteBuffer newRegistration) {
        startUnregistered(newRegistration);
        created = wal.append(creationRecords(newRegistration), member);
        return created;
    }

    private synchronized void startUnregistered(ByteBuffer newRegistration) {
        registration = newRegistration;
        firstSegmentIsUnused = true;
        unwritten.add(this::createFiles);
        unwritten.appendMagic();
    }

    /** A replay may replace the vote until the group is registered, so it must not be a later one than the logged. */
    private void createFiles() throws IOException {
        RaftStorageMetadata logged = loggedVote;
        segments.start(0);
        WholeFiles.replace(files, directory.resolve(VoteFile.NAME), VoteFile.encode(logged));
        voteUnsynced = !logged.equals(vote);
    }

    /** Returns everything that a group without files and payloads consists of. */
    private synchronized List<WalRecord> creationRecords(ByteBuffer unregistered) {
        List<WalRecord> records = new ArrayList<>(
                List.of(WalRecord.create(group, unregistered), WalRecord.vote(group, VoteFile.encode(vote))));
        records.addAll(unwritten.firstSegment());
        return records;
    }

    /** Continues where an earlier process has ended, without waiting for the disk. An alternative to {@link #create}. */
    public void resume(LoggedTail tail) {
        synchronized (writing) {
            voteUnsynced = tail.voted();
            resumeEntries(tail);
        }
        tail.source().handOver(member);
    }

    private synchronized void resumeEntries(LoggedTail tail) {
        ByteBuffer unregistered = tail.registration();
        hasLoggedPayloads = !tail.source().payloads().isEmpty();
        if (unregistered != null) {
            startUnregistered(unregistered);
        }
        if (!tail.entries().hasRemaining()) {
            return;
        }
        if (unregistered == null) {
            long firstIndex = tail.startIndex();
            long position = tail.position();
            unwritten.add(() -> segments.resume(firstIndex, position));
            continueAt(firstIndex, position, false);
        }
        firstSegmentIsUnused = false;
        readableEndIndex = tail.storedEndIndex();
        unwritten.append(tail.entries(), tail.endIndex() - 1);
    }

    /** Makes the change together with the group's first files. Returns false, and does nothing, if those are written already. */
    public synchronized boolean deferWhileNew(Change change) {
        if (registration == null) {
            return false;
        }
        unwritten.add(change);
        return true;
    }

    /** The entries below this index can be read from the group's own files. */
    public long readableEndIndex() {
        return readableEndIndex;
    }

    /** Continues a synced open segment, whose entries end before the index and at the position, unless {@link #resume} has done so. */
    public void resumeSegment(long firstIndex, long nextIndex, long position) throws IOException {
        if (hasSegment()) {
            return;
        }
        change(() -> {
            segments.resume(firstIndex, position);
            readableEndIndex = nextIndex;
            continueAt(firstIndex, position, false);
        });
    }

    private synchronized boolean hasSegment() {
        return unwritten.hasSegment();
    }

    public void startSegment(long firstIndex) throws IOException {
        boolean hasEmptySegment = takeFirstSegment();
        if (hasEmptySegment && firstIndex == 0) {
            return;
        }
        change(() -> {
            writeUnwritten();
            if (hasEmptySegment) {
                segments.seal(-1);
            }
            segments.start(firstIndex);
            segments.syncNames();
            segments.write(List.of(RaftLogFiles.magic()));
            continueAt(firstIndex, RaftLogFiles.magic().remaining(), true);
        });
    }

    private synchronized boolean takeFirstSegment() {
        boolean available = firstSegmentIsUnused;
        firstSegmentIsUnused = false;
        return available;
    }

    private synchronized void continueAt(long firstIndex, long position, boolean isNew) {
        unwritten.continueAt(firstIndex, position);
        segmentIsNew = isNew;
    }

    /** Appends encoded entries to the open segment without making them durable. They survive the process, so they count as stored. */
    public void write(ByteBuffer entries, long lastIndex) throws IOException {
        change(() -> {
            synchronized (this) {
                unwritten.append(entries, lastIndex);
            }
            writeUnwritten();
            recordEnd();
        });
    }

    /**
     * Appends encoded entries to the open segment, without waiting for the disk. The buffers must not be modified afterwards.
     *
     * @param payloads those of these and earlier entries that are not durable yet
     * @return completes with true once all of that is durable, or with false if it takes a call of {@link #syncUnlogged}
     */
    public synchronized CompletableFuture<Boolean> append(ByteBuffer entries, long lastIndex, List<FileWrite> payloads)
            throws IOException {
        checkOpen();
        List<WalRecord> records = new ArrayList<>(payloads.size() + 1);
        payloads.forEach(payload -> records.add(WalRecord.payload(group, payload)));
        hasLoggedPayloads |= !payloads.isEmpty();
        unwritten.drainRolls(records);
        records.add(unwritten.append(entries, lastIndex));
        boolean logs = !segmentIsNew && entries.remaining() <= LOGGED_BYTES_MAX && wal.isEnabled();
        segmentIsNew = false;
        if (!logs) {
            return NOT_LOGGED;
        }
        CompletableFuture<Boolean> logged =
                lastIndex == 0 ? wal.appendFirst(records, member) : wal.append(records, member);
        return created.getNow(false) ? logged : logged.thenCombine(created, Boolean::logicalAnd);
    }

    /** Ends the open segment and starts the next one, without waiting for the disk. The files change at the next {@link #sync}. */
    public synchronized void rollBehind(long lastIndex) throws IOException {
        checkOpen();
        unwritten.roll(lastIndex);
    }

    /** Marks a sealed segment at the start of the log for {@link #finishPurge}, without waiting for the disk. */
    public synchronized void purgeBehind(Path sealed) throws IOException {
        checkOpen();
        unwritten.purge(sealed);
    }

    /** Deletes the marked segments in order. Durable once the directory is synced. */
    public void finishPurge() throws IOException {
        change(() -> {
            List<Path> purged;
            synchronized (this) {
                purged = unwritten.hasRoll() ? null : unwritten.takePurged();
            }
            if (purged == null) {
                writeUnwritten(); // a marked segment may not have its name yet
                segments.sync();
            } else {
                delete(purged);
            }
        });
    }

    private void delete(List<Path> purged) throws IOException {
        for (Path path : purged) {
            files.delete(path);
        }
    }

    /** Makes all changes so far durable in the group's own files. */
    public void sync() throws IOException {
        change(() -> {
            writeUnwritten();
            segments.sync();
            recordEnd();
        });
    }

    /** As {@link #sync}, for entries that the write-ahead log does not hold. Only the recorded end can reveal their loss, so it is synced too. */
    public void syncUnlogged() throws IOException {
        sync();
        change(wal.ends()::sync);
    }

    private void recordEnd() throws IOException {
        wal.ends().raiseLog(group, writtenEndIndex);
    }

    /** Payloads come first, so that the group's own files never hold an entry without its payload. */
    private void writeUnwritten() throws IOException {
        UnwrittenLog.Batch batch;
        ByteBuffer unregistered;
        synchronized (this) {
            batch = unwritten.take();
            unregistered = registration;
            registration = null;
        }
        writtenEndIndex = batch.endIndex();
        if (unregistered != null && !wal.await(created)) {
            wal.creations().begin(group);
        }
        if (!batch.changes().isEmpty()) {
            syncPayloads.run();
            for (Change change : batch.changes()) {
                change.run();
            }
            readableEndIndex = writtenEndIndex;
        }
        if (unregistered != null) {
            segments.sync();
            wal.creations().register(group, unregistered);
            created = LOGGED;
        }
        delete(batch.purged());
    }

    /** Syncs the open segment and gives it its final name. */
    public void sealSegment(long lastIndex) throws IOException {
        change(() -> {
            writeUnwritten();
            segments.seal(lastIndex);
        });
    }

    /**
     * Removes the end of the log durably, leaving no open segment.
     *
     * @param index the first entry to remove
     * @param deleted entire segments, newest first, so that a crash leaves no hole
     */
    public void truncate(long index, List<Path> deleted, @Nullable Remainder remainder) throws IOException {
        change(() -> {
            finish();
            wal.release(group);
            synchronized (this) {
                unwritten.truncate(index);
            }
            readableEndIndex = index;
            wal.ends().lowerLog(group, index);
            segments.truncate(deleted, remainder);
        });
    }

    private void finish() throws IOException {
        writeUnwritten();
        segments.finish();
        recordEnd();
        writeVote();
    }

    @Override
    public RaftStorageMetadata getMetadata() {
        return vote;
    }

    /** The term and vote are durable once {@link #voteStored} has completed. It rarely waits for the disk unless {@link #votesWait}. */
    @Override
    public void persist(RaftStorageMetadata wanted) throws IOException {
        if (wanted.equals(vote)) {
            return;
        }
        change(() -> {
            boolean logs = wal.isEnabled() && wal.await(created);
            vote = wanted;
            voteUnsynced = true;
            if (logs) {
                voteStored = wal.append(List.of(WalRecord.vote(group, VoteFile.encode(wanted))), member)
                        .thenCompose(logged -> afterLogging(wanted, logged));
            } else {
                storingVote = true;
                storeVote();
                storingVote = false;
            }
        });
    }

    /** The files of a group that has failed are restored from what was logged until then, so a later record does not count. */
    private CompletableFuture<Void> afterLogging(RaftStorageMetadata wanted, boolean logged) {
        if (!logged || failure != null) {
            return wal.inBackground(() -> change(this::storeVote));
        }
        loggedVote = wanted;
        return STORED;
    }

    /** Whether {@link #persist} is likely to block. */
    public boolean votesWait() {
        return changing || !wal.isEnabled() || !created.getNow(false);
    }

    /** Whether a term or vote waits for the disk. */
    public boolean isStoringVote() {
        return storingVote || !voteStored.isDone();
    }

    /**
     * Completes once every term and vote so far is durable. Until then, nothing that depends on them may be sent or stored. What is chained
     * to it must be short and take no lock.
     */
    public CompletableFuture<Void> voteStored() {
        return voteStored;
    }

    /** Makes the vote durable without the write-ahead log. */
    private void storeVote() throws IOException {
        if (isNew()) {
            writeUnwritten();
        }
        writeVote();
    }

    private synchronized boolean isNew() {
        return registration != null;
    }

    private void writeVote() throws IOException {
        if (voteUnsynced) {
            WholeFiles.replace(files, directory.resolve(VoteFile.NAME), VoteFile.encode(vote));
            voteUnsynced = false;
        }
    }

    private final class Member implements WriteAheadLog.Member {
        @Override
        public void sync() throws IOException {
            synchronized (writing) {
                if (leftInLog) {
                    throw new IOException("group " + group + " has closed without writing its files");
                }
                if (!closed || failure != null) {
                    GroupLogFiles.this.sync();
                    writeVote(); // if this fails, the old file is intact and the group can continue
                }
            }
        }

        /** Under both locks, so that the copy precedes any later vote or release. */
        @Override
        public boolean carry(WriteAheadLog.Carrier carrier) {
            synchronized (writing) {
                synchronized (GroupLogFiles.this) {
                    return (!closed || leftInLog)
                            && isEmpty()
                            && carrier.offer(creationRecords(Objects.requireNonNull(registration)), this);
                }
            }
        }
    }

    /** Whether the group can do without files of its own. */
    private synchronized boolean isEmpty() {
        return registration != null
                && failure == null
                && created.getNow(false)
                && !hasLoggedPayloads
                && unwritten.holdsOnlyMembers();
    }

    private void change(Change change) throws IOException {
        synchronized (writing) {
            checkOpen();
            changing = true;
            try {
                change.run();
            } catch (IOException | RuntimeException | OutOfMemoryError e) {
                IOException cause = e instanceof IOException io ? io : new IOException(e);
                failure = cause;
                onFailure.accept(cause);
                throw cause;
            } finally {
                changing = false;
            }
        }
    }

    private void checkOpen() throws IOException {
        if (failure != null) {
            throw new IOException("an earlier write to " + directory + " failed", failure);
        }
        if (closed) {
            throw new IOException("the log in " + directory + " is closed");
        }
    }

    /** The group's deletion is durable, so {@link #close} need not write anything. */
    public void markDeleting() {
        deleting = true;
    }

    /** Syncs and closes the files. If that fails, the write-ahead log keeps the group's records until the group is reopened. */
    public void close() {
        synchronized (writing) {
            if (markClosed()) {
                leftInLog = !deleting && wal.keepWhileDown(group, isEmpty());
                closeFiles();
                releaseRecords();
            }
        }
    }

    /** Under the monitor, so that no append is half done. Returns false if the files were closed before. */
    private synchronized boolean markClosed() {
        boolean open = !closed;
        closed = true;
        return open;
    }

    private void closeFiles() {
        try {
            try {
                if (failure == null && !leftInLog && !deleting) {
                    finish();
                }
            } finally {
                segments.close();
            }
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
            LOG.warn("cannot sync the Raft log while closing it group={} cause={}", group, e.toString());
            failure = e instanceof IOException io ? io : new IOException(e);
        }
    }

    private void releaseRecords() {
        if (failure != null) {
            wal.abandon(group);
            return;
        }
        try {
            if (!wal.isStopping() && !deleting) {
                wal.release(group);
            }
        } catch (IOException e) {
            LOG.debug("the records are released when the group is reopened group={}", group, e);
        }
    }
}
