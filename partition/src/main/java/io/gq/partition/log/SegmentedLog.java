package io.gq.partition.log;

import io.gq.core.Invariant;
import io.gq.core.io.StorageFiles;
import io.gq.core.record.RecordBatch;
import io.gq.core.replication.DamagedReplicaException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One partition's record batches on disk.
 *
 * <pre>
 *   log start           high watermark           log end
 *       |---- committed, readable ----|--- uncommitted ---|
 *   [segment][segment][segment ........................... room ]
 * </pre>
 *
 * <p>Written in log order by one caller at a time ({@link #write}, {@link #truncate}); committed, trimmed and checkpointed by another;
 * read by many. The first failed write or sync ends all writing: an fsync is never tried again.
 */
public final class SegmentedLog implements Closeable {

    private static final Logger LOG = LoggerFactory.getLogger(SegmentedLog.class);

    private final Path directory;
    private final StorageFiles files;
    private final DiskFlusher flusher;
    private final WriteQueue queue;
    private final LogListener listener;
    private final LogReader reader = new LogReader(this);
    private final Runnable syncBehind = this::syncBehind;
    private volatile LogConfig config;

    private final Object lock = new Object();
    private final LogState state;
    private boolean closed;
    private int pins;
    private @Nullable StagedLog staged;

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
        if (!recovered.staged().isEmpty()) {
            StagedLog copy = stage(recovered.checkpoint().stagedFromOffset());
            copy.compacted(recovered.checkpoint().compacted());
            copy.resume(recovered.staged());
        }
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
        LogRecovery.Recovered recovered =
                new LogRecovery(directory, files, config, checkpoint).recover(tail, purgedIndex);
        SegmentedLog log = new SegmentedLog(directory, files, flusher, listener, config, recovered);
        recovered.rotten().ifPresent(log::damaged);
        return log;
    }

    /**
     * How many entries of the tail, counted from the first, are here with their payload whole. For a log that is not open; changes
     * nothing.
     *
     * @throws DamagedReplicaException where the checkpoint names payload that is not there whole
     */
    public static int held(
            Path directory, StorageFiles files, LogConfig config, LogCheckpoint checkpoint, List<StoredEntry> tail)
            throws IOException, DamagedReplicaException {
        return new LogRecovery(directory, files, config, checkpoint).held(tail);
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
            synchronized (lock) {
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
            synchronized (lock) {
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

    private CompletableFuture<Void> lastPending(Predicate<PendingWrite> wanted) {
        synchronized (lock) {
            PendingWrite write = state.lastPending(wanted);
            if (write != null) {
                return write.durable();
            }
        }
        Exception cause = failure;
        return cause == null ? CompletableFuture.completedFuture(null) : CompletableFuture.failedFuture(cause);
    }

    /** The next entry begins a segment. */
    public void beginSegment() {
        synchronized (lock) {
            LogSegment last = state.lastSegment();
            if (last != null) {
                last.fill();
            }
        }
    }

    void checkWritable() throws IOException {
        Exception cause = failure;
        if (cause != null) {
            throw new IOException("the log no longer accepts writes: " + cause.getMessage(), cause);
        }
    }

    /** The bytes are in the file, though not yet durable. */
    void written(PendingWrite write) {
        synchronized (lock) {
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
            synchronized (lock) {
                state.finished(write);
            }
        } catch (Invariant.Violation e) {
            fence(e);
        }
        return failure;
    }

    private void fence(Exception cause) {
        synchronized (lock) {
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

    // ---- committing

    /** Everything up to the index is committed, and with it the records below the offset. */
    public void commit(long index, long offset) {
        synchronized (lock) {
            state.commit(index, offset);
        }
        publish();
    }

    private void publish() {
        long now;
        synchronized (lock) {
            if (!state.publish()) {
                return;
            }
            now = state.highWatermark();
        }
        listener.highWatermark(now);
    }

    /** Records below the offset are gone for readers; their files go when {@link #purged} and a checkpoint allow. */
    public void trim(long offset) {
        synchronized (lock) {
            state.trim(offset);
        }
    }

    /** The Raft log holds nothing below the index any more. */
    public void purged(long index) {
        synchronized (lock) {
            state.reclaimer().purged(index);
        }
        reclaim();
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
        synchronized (lock) {
            long index = state.committedIndex();
            Map<LogSegment, SegmentMark> marks = state.committedParts();
            return () -> syncUpTo(index, marks);
        }
    }

    private List<SegmentMark> syncUpTo(long index, Map<LogSegment, SegmentMark> marks) throws IOException {
        queue.drain();
        try {
            lastPending(write -> write.row().index() <= index && !write.isCut()).join();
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

    /** The checkpoint at the index is durable: what only the time before it needed may go. */
    public void checkpointed(long index, long startOffsetThen) {
        synchronized (lock) {
            state.reclaimer().checkpointed(index, startOffsetThen);
        }
        reclaim();
    }

    private void reclaim() {
        synchronized (lock) {
            if (closed || !state.reclaimer().plan()) {
                return;
            }
        }
        queue.add(new Maintenance("reclaim " + directory, this::reclaimNow));
        queue.drainSoon();
    }

    private void reclaimNow() throws IOException {
        Maintenance.Work work;
        synchronized (lock) {
            if (closed || failure != null) {
                return;
            }
            work = state.reclaim();
        }
        work.run();
    }

    // ---- replacing by a snapshot

    /** What a snapshot that is not complete has copied so far. */
    public Optional<StagedLog> staged() {
        synchronized (lock) {
            return Optional.ofNullable(staged);
        }
    }

    /** A new place beside the log for entries copied from a peer. */
    public StagedLog stage(long fromOffset) {
        synchronized (lock) {
            staged = new StagedLog(fromOffset, this::newSegment, config);
            return staged;
        }
    }

    /** Deletes what a snapshot copied. */
    public void unstage() throws IOException {
        StagedLog gone;
        synchronized (lock) {
            gone = staged;
            staged = null;
        }
        if (gone != null) {
            gone.discard();
        }
    }

    private LogSegment newSegment(long baseOffset) {
        synchronized (lock) {
            return state.newSegment(baseOffset);
        }
    }

    /**
     * Continues with what was staged in place of everything above the high watermark; or of everything, where the copy begins
     * elsewhere. The staged entries are durable and committed up to the index.
     */
    public void adopt(long index, long newStartOffset, long newHighWatermark) {
        List<WriteQueue.Write> work = new ArrayList<>();
        synchronized (lock) {
            StagedLog copy = Objects.requireNonNull(staged, "staged");
            staged = null;
            state.adopt(copy, index, newStartOffset, newHighWatermark, work);
        }
        work.forEach(queue::add);
        publish();
    }

    // ---- compacting

    /** How far this replica has compacted its segments. */
    public CleaningProgress cleaning() {
        return state.cleaning();
    }

    /** Keeps the cleaner from replacing segments until it is closed, which may be done repeatedly. */
    public interface Pin extends AutoCloseable {
        @Override
        void close();
    }

    /** For reading many segments as they were at one moment. */
    public Pin pin() {
        synchronized (lock) {
            pins++;
        }
        AtomicBoolean held = new AtomicBoolean(true);
        return () -> {
            if (held.getAndSet(false)) {
                synchronized (lock) {
                    pins--;
                }
            }
        };
    }

    /** Keeps the current segments readable until the result is closed. */
    public HeldLog hold() {
        synchronized (lock) {
            state.reclaimer().hold();
            return new HeldLog(this, state.segments(), state.cleaning());
        }
    }

    void release() {
        synchronized (lock) {
            state.reclaimer().release();
        }
        reclaim();
    }

    boolean isPinned() {
        synchronized (lock) {
            return pins > 0;
        }
    }

    int rewrites() {
        return state.rewrites();
    }

    /** Starts the retention of tombstones that were found while there was no agreed time, or while the clock was ahead. */
    void startAging(long nowMs) {
        synchronized (lock) {
            CleaningProgress progress = state.cleaning();
            if (progress.agingSinceMs() == CleaningProgress.NO_TIME || progress.agingSinceMs() > nowMs) {
                state.cleaning(progress.withAging(progress.agingTo(), nowMs));
            }
        }
    }

    void postponeAging(long byMs) {
        synchronized (lock) {
            CleaningProgress progress = state.cleaning();
            if (progress.agingSinceMs() != CleaningProgress.NO_TIME) {
                state.cleaning(progress.withAging(progress.agingTo(), progress.agingSinceMs() + byMs));
            }
        }
    }

    /** Counts the log as compacted up to the offset if retention has already deleted that much. */
    boolean skipTrimmed(long cleanTo) {
        synchronized (lock) {
            CleaningProgress progress = state.cleaning();
            if (cleanTo > state.startOffset() || cleanTo < progress.cleanedTo()) {
                return false;
            }
            state.cleaning(progress.withCleanedTo(cleanTo).withAging(0, CleaningProgress.NO_TIME));
            return true;
        }
    }

    /**
     * Seals the segments with offsets below {@code cleanTo} and returns them. Returns none while Raft may still ask for one of those
     * entries, or recovery may still look behind the end of a segment.
     */
    List<LogSegment> sealForCleaning(long cleanTo) throws IOException {
        List<WriteQueue.Write> work = new ArrayList<>();
        List<LogSegment> below;
        boolean settled;
        long purgedIndex;
        synchronized (lock) {
            checkWritable();
            below = state.segments().stream()
                    .filter(s -> s.name().baseOffset() < cleanTo)
                    .toList();
            if (below.size() == state.segments().size()) {
                state.sealLast(work);
            }
            settled = !below.isEmpty()
                    && cleanTo <= state.highWatermark()
                    && below.stream().allMatch(state.reclaimer()::isSettled);
            purgedIndex = state.reclaimer().purgedIndex();
        }
        work.forEach(queue::add);
        reclaim();
        if (!settled) {
            return List.of();
        }
        LogSegment last = below.get(below.size() - 1);
        EntryRow newest = last.index().row(last.index().firstEndingAfter(cleanTo - 1, last.rows()));
        return newest.index() < purgedIndex ? below : List.of();
    }

    /** A place for one segment of any size. */
    StagedLog newRewrite(long baseOffset) {
        return new StagedLog(baseOffset, this::newSegment, new LogConfig(Long.MAX_VALUE, Long.MAX_VALUE, 0, 0, true));
    }

    /**
     * Continues with the durable output in place of the inputs, which are deleted after the next checkpoint. No checkpoint may be in
     * progress.
     */
    void swap(List<LogSegment> inputs, LogSegment output, CleaningProgress progress) throws LogCleaner.Interrupted {
        synchronized (lock) {
            if (failure != null || pins > 0 || !state.swap(inputs, output, progress)) {
                throw new LogCleaner.Interrupted("The segments " + inputs + " cannot be replaced now.");
            }
        }
    }

    // ---- reading

    /**
     * Whole batches from the one that contains the offset on, up to the high watermark; at least one where there is one.
     *
     * @param bytesMax beyond the first batch
     * @throws io.gq.core.BrokerException OFFSET_OUT_OF_RANGE below the log start or above the log end
     */
    public Slice read(long offset, int bytesMax) {
        return reader.read(offset, bytesMax);
    }

    /** Reads and checks a batch that starts {@code position} bytes into the committed batch at the offset. */
    public RecordBatch readNested(long offset, int position, int length) {
        return reader.readNested(offset, position, length);
    }

    /** The first committed record whose timestamp is at least {@code timestampMs}. */
    public Optional<TimestampOffset> find(long timestampMs) {
        return reader.find(timestampMs);
    }

    /** The bytes of the entries that end at or below the offset. */
    public long bytesBelow(long offset) {
        return reader.bytesBelow(offset);
    }

    LogReader reader() {
        return reader;
    }

    /** Calls back with every committed batch that begins at or after the log start, whole, in order, its CRC checked. */
    public void visit(Consumer<ByteBuffer> visitor) {
        reader.visit(visitor);
    }

    /** The payload of a stored entry, checked against its checksum. */
    public ByteBuffer payload(long term, long index) throws IOException {
        synchronized (lock) {
            PendingWrite write =
                    state.lastPending(w -> w.row().index() == index && w.row().term() == term);
            if (write != null) {
                return write.payload();
            }
        }
        return reader.payload(term, index);
    }

    void damaged(String what) {
        LOG.error("log damaged directory={} what=\"{}\"", directory, what);
        listener.damaged(what);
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

    /** Bytes of record batches in the log's segments. */
    public long bytes() {
        synchronized (lock) {
            return state.segments().stream()
                    .mapToLong(LogSegment::reservedBytes)
                    .sum();
        }
    }

    /** The log's segments, oldest first. */
    public List<SegmentInfo> infos() {
        synchronized (lock) {
            return state.segments().stream().map(LogSegment::info).toList();
        }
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
        synchronized (lock) {
            if (closed) {
                return;
            }
            closed = true;
            if (failure == null) {
                failure = new IOException("log closed");
            }
            all.addAll(state.segments());
            state.reclaimer().retired().stream().filter(s -> !all.contains(s)).forEach(all::add);
            if (staged != null) {
                all.addAll(staged.segments());
            }
        }
        queue.drain(); // tells what waits that it is too late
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
