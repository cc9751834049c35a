package io.gq.partition.log;

import io.gq.core.Invariant;
import io.gq.core.io.StorageFiles;
import io.gq.core.replication.DamagedReplicaException;
import io.gq.core.replication.FileWrite;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes one partition's record batches to disk in log order, commits them and makes them durable.
 *
 * <pre>
 *   log start           high watermark           log end
 *       |---- committed, readable ----|--- uncommitted ---|
 *   [segment][segment][segment ........................... room ]
 * </pre>
 *
 * <p>Written in log order by one caller at a time ({@link #write}, {@link #truncate}); committed, trimmed and checkpointed by another;
 * read by many. The first failed write or sync ends all writing: an fsync is never tried again.
 *
 * <p>{@link LogReader} reads the segments, {@link SegmentDisposal} deletes them, and {@link LogStaging} and {@link LogCompaction} replace
 * them. All but the reader share the log's one lock.
 */
public final class SegmentedLog implements Closeable {

    private static final Logger LOG = LoggerFactory.getLogger(SegmentedLog.class);

    private final Path directory;
    private final StorageFiles files;
    private final DiskFlusher flusher;
    private final WriteQueue queue;
    private final LogListener listener;
    private final LogReader reader = new LogReader(this);
    private final JournaledSegments journaled = new JournaledSegments();
    private final CheckedRanges checked = new CheckedRanges();
    private final SegmentDisposal disposal;
    private final LogStaging staging;
    private final LogCompaction compaction;
    private final Runnable syncBehind = this::syncBehind;
    private volatile LogConfig config;

    /** Its monitor is the log's lock. */
    private final LogState state;

    private boolean closed;
    private volatile @Nullable Exception failure;

    SegmentedLog(
            Path directory,
            StorageFiles files,
            DiskFlusher flusher,
            LogListener listener,
            LogConfig config,
            LogRecovery.Recovered recovered) {
        this.directory = directory;
        this.files = files;
        this.flusher = flusher;
        this.queue = flusher.newQueue();
        this.listener = listener;
        this.config = config;
        this.state = new LogState(directory, files, recovered);
        this.disposal = new SegmentDisposal(this, state, queue);
        this.compaction = new LogCompaction(this, state, queue);
        this.staging = new LogStaging(this, state, queue);
        staging.resume(recovered);
        recovered.journaled().forEach(journaled::add);
    }

    /**
     * Opens what the directory holds and makes it agree with the checkpoint and the Raft log. Payload below the checkpoint that fails its
     * checksum is reported to the listener.
     *
     * @param tail the entries with payload that the Raft log holds above the checkpoint, in order
     * @param purgedIndex the first index the Raft log still holds
     * @throws DamagedReplicaException where the checkpoint names payload that is not there, or the Raft log some that is not there whole
     */
    public static SegmentedLog open(
            Path directory,
            StorageFiles files,
            DiskFlusher flusher,
            LogListener listener,
            LogConfig config,
            LogCheckpoint checkpoint,
            List<StoredEntry> tail,
            long purgedIndex)
            throws IOException, DamagedReplicaException {
        return open(directory, files, flusher, listener, config, checkpoint, tail, purgedIndex, List.of());
    }

    /** @param journal results of {@link #journal} that the files may lack. They are durable after {@link #syncJournaled} */
    public static SegmentedLog open(
            Path directory,
            StorageFiles files,
            DiskFlusher flusher,
            LogListener listener,
            LogConfig config,
            LogCheckpoint checkpoint,
            List<StoredEntry> tail,
            long purgedIndex,
            List<FileWrite> journal)
            throws IOException, DamagedReplicaException {
        LogRecovery.Recovered recovered =
                new LogRecovery(directory, files, config, checkpoint).recover(tail, purgedIndex, journal);
        SegmentedLog log = new SegmentedLog(directory, files, flusher, listener, config, recovered);
        recovered.rotten().ifPresent(log::damaged);
        return log;
    }

    public LogReader reader() {
        return reader;
    }

    public SegmentDisposal disposal() {
        return disposal;
    }

    public LogStaging staging() {
        return staging;
    }

    public LogCompaction compaction() {
        return compaction;
    }

    CheckedRanges checked() {
        return checked;
    }

    // ---- writing

    /**
     * Stores the payload of an entry; what is stored at or after its index is dropped first. Does not block.
     *
     * <p>One that the Raft log holds too is not synced here before the next checkpoint: {@link #open} writes it again.
     *
     * @param payload not to be changed before the future completes
     * @return completes when the payload is durable, which takes a {@link #flush}; with a flusher that syncs behind, or where the Raft log
     *     holds it, when it is written
     */
    public CompletableFuture<Void> write(StoredEntry entry, ByteBuffer payload) {
        List<WriteQueue.Write> work = new ArrayList<>(2);
        PendingWrite write;
        try {
            synchronized (state) {
                checkWritable();
                state.cut(entry.index());
                Invariant.check(
                        entry.baseOffset() == state.endOffset(),
                        "%s: base offset %d (expected: the log end %d)",
                        entry,
                        entry.baseOffset(),
                        state.endOffset());
                Invariant.check(
                        entry.length() == payload.remaining() && entry.crc() == Crc.of(payload),
                        "%s: payload does not match its header",
                        entry);
                write = state.reserve(this, entry, payload, config, work);
            }
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        } catch (Invariant.Violation e) {
            fence(e);
            return CompletableFuture.failedFuture(e);
        }
        work.add(write);
        work.forEach(queue::add);
        return write.durable();
    }

    /** Drops everything at or after the index. */
    public void truncate(long index) {
        try {
            synchronized (state) {
                state.cut(index);
            }
        } catch (Invariant.Violation e) {
            fence(e);
            throw e;
        }
    }

    /** Writes and syncs in the calling thread; completes when everything up to the index is durable. */
    public CompletableFuture<Void> flush(long index) {
        queue.drain();
        return lastPending(write -> write.row().index() <= index);
    }

    /** As {@link io.gq.core.replication.PayloadStore#journal}. */
    public @Nullable List<FileWrite> journal(int bytesMax) {
        return queue.journal(bytesMax);
    }

    /** As {@link io.gq.core.replication.PayloadStore#syncJournaled}. */
    public void syncJournaled() throws IOException {
        try {
            journaled.sync();
        } catch (IOException e) {
            fence(e);
            throw e;
        }
    }

    /** As {@link io.gq.core.replication.PayloadStore#leaveJournaled}. */
    public void leaveJournaled() {
        journaled.skipLastSync();
    }

    /** The segment holds a payload that is durable only in the journal. */
    void journaled(LogSegment segment) {
        if (journaled.add(segment)) {
            flusher.inBackground(this::writeJournaled);
        }
    }

    private void writeJournaled() {
        try {
            journaled.writeCompletePieces();
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
            fence(e instanceof IOException io ? io : new IOException(e));
        }
    }

    private CompletableFuture<Void> lastPending(Predicate<PendingWrite> wanted) {
        synchronized (state) {
            PendingWrite write = state.lastPending(wanted);
            if (write != null) {
                return write.durable();
            }
        }
        Exception cause = failure;
        return cause == null ? CompletableFuture.completedFuture(null) : CompletableFuture.failedFuture(cause);
    }

    /** The payload of a stored entry, checked against its checksum. */
    public ByteBuffer payload(long term, long index) throws IOException {
        synchronized (state) {
            PendingWrite write =
                    state.lastPending(w -> w.row().index() == index && w.row().term() == term);
            if (write != null) {
                return write.payload();
            }
        }
        return reader.payload(term, index);
    }

    /** The next entry begins a segment. */
    public void beginSegment() {
        synchronized (state) {
            LogSegment last = state.lastSegment();
            if (last != null) {
                last.fill();
            }
        }
    }

    /** Whether a failure or {@link #close} has ended all writing. */
    boolean isStopped() {
        return failure != null;
    }

    /** The caller holds the lock. */
    boolean isClosed() {
        return closed;
    }

    void checkWritable() throws IOException {
        Exception cause = failure;
        if (cause != null) {
            throw new IOException("the log no longer accepts writes: " + cause.getMessage(), cause);
        }
    }

    /** The bytes are in the file, though not yet durable. */
    void written(PendingWrite write) {
        synchronized (state) {
            state.written(write);
        }
        publish();
        flusher.syncSoon(syncBehind);
    }

    /** Syncs what was told before it was synced. */
    private void syncBehind() {
        try {
            syncLogs(state.segments());
        } catch (IOException e) {
            fence(e);
        }
    }

    private static void syncLogs(Collection<LogSegment> written) throws IOException {
        for (LogSegment segment : written) {
            segment.syncLog();
        }
    }

    /** @return why the write failed; null where it is durable */
    @Nullable
    Exception finished(PendingWrite write, @Nullable Exception cause) {
        if (cause != null) {
            fence(cause);
        }
        try {
            synchronized (state) {
                state.finished(write);
            }
        } catch (Invariant.Violation e) {
            fence(e);
        }
        return failure;
    }

    private void fence(Exception cause) {
        synchronized (state) {
            if (failure != null) {
                return;
            }
            failure = cause;
            if (closed) {
                return;
            }
        }
        LOG.error("log stopped directory={}", directory, cause);
        listener.failed(cause);
    }

    void damaged(String what) {
        LOG.error("log damaged directory={} what=\"{}\"", directory, what);
        listener.damaged(what);
    }

    // ---- committing

    /** Everything up to the index is committed, and with it the records below the offset. */
    public void commit(long index, long offset) {
        synchronized (state) {
            state.commit(index, offset);
        }
        publish();
    }

    void publish() {
        long now;
        synchronized (state) {
            if (!state.publish()) {
                return;
            }
            now = state.highWatermark();
        }
        listener.highWatermark(now);
    }

    /** Records below the offset are gone for readers; their files go when {@link SegmentDisposal} allows. */
    public void trim(long offset) {
        synchronized (state) {
            state.trim(offset);
        }
    }

    // ---- checkpoint

    /** Makes everything up to the committed index durable, and says what that is. */
    public List<SegmentMark> sync() throws IOException {
        return prepareSync().sync();
    }

    /** A {@link #sync} of what was committed when it was prepared. */
    public interface PendingSync {
        List<SegmentMark> sync() throws IOException;
    }

    /** Does not wait for the disk. */
    public PendingSync prepareSync() {
        synchronized (state) {
            long index = state.committedIndex();
            Map<LogSegment, SegmentMark> marks = state.committedParts();
            return () -> syncUpTo(index, marks);
        }
    }

    private List<SegmentMark> syncUpTo(long index, Map<LogSegment, SegmentMark> marks) throws IOException {
        Predicate<PendingWrite> covered = write -> write.row().index() <= index && !write.isCut();
        if (!lastPending(covered).isDone()) { // a needless drain would make the newest append wait for a sync
            queue.drain();
        }
        try {
            lastPending(covered).join();
        } catch (CompletionException e) {
            throw new IOException("log: " + e.getCause().getMessage(), e.getCause());
        }
        checkWritable();
        try {
            for (LogSegment segment : marks.keySet()) {
                segment.syncIndex();
            }
            syncLogs(marks.keySet());
            if (flusher.syncsBehind()) {
                files.syncDirectory(directory);
            }
        } catch (IOException e) {
            fence(e);
            throw e;
        }
        checkWritable(); // a write that failed meanwhile
        return List.copyOf(marks.values());
    }

    // ---- numbers

    /** The first offset a reader may ask for. */
    public long startOffset() {
        return state.startOffset();
    }

    /** The offset after the last committed record. */
    public long highWatermark() {
        return state.highWatermark();
    }

    /** The offset after the last record, committed or not. */
    public long endOffset() {
        return state.endOffset();
    }

    /** How far this replica has compacted its segments. */
    public CleaningProgress cleaning() {
        return state.cleaning();
    }

    /** Bytes of record batches in the log's segments. */
    public long bytes() {
        synchronized (state) {
            return state.segments().stream()
                    .mapToLong(LogSegment::reservedBytes)
                    .sum();
        }
    }

    /** The log's segments, oldest first. */
    public List<SegmentInfo> infos() {
        synchronized (state) {
            return state.segments().stream().map(LogSegment::info).toList();
        }
    }

    int rewrites() {
        return state.rewrites();
    }

    List<LogSegment> segments() {
        return state.segments();
    }

    LogConfig config() {
        return config;
    }

    /** Takes effect with the next write or read. */
    public void reconfigure(LogConfig newConfig) {
        config = newConfig;
    }

    @Override
    public String toString() {
        return directory.toString();
    }

    @Override
    public void close() throws IOException {
        List<LogSegment> all = new ArrayList<>();
        synchronized (state) {
            if (closed) {
                return;
            }
            closed = true;
            if (failure == null) {
                failure = new IOException("log closed");
            }
            all.addAll(state.segments());
            state.reclaimer().retired().stream().filter(s -> !all.contains(s)).forEach(all::add);
            staging.staged().ifPresent(copy -> all.addAll(copy.segments()));
        }
        queue.finish(); // tells what waits that it is too late
        try {
            journaled.close();
        } catch (IOException e) {
            LOG.debug("journaled payloads stay in the journal directory={}", directory, e);
        }
        IOException first = null;
        for (LogSegment segment : all) {
            try {
                segment.close();
            } catch (IOException e) {
                first = first == null ? e : first;
            }
        }
        if (first != null) {
            throw first;
        }
    }
}
