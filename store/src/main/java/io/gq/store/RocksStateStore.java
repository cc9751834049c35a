package io.gq.store;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.GroupId;
import io.gq.core.replication.DamagedReplicaException;
import io.gq.core.store.StateStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.rocksdb.FlushOptions;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The tables of all groups of a broker in one RocksDB. The write-ahead log is off: what is lost in a crash is derived again from the
 * groups' Raft logs, so only {@link #flush} makes changes durable. RocksDB may flush earlier by itself; it does so in the order of
 * writing and never a part of a batch.
 *
 * <p>After a failed write, RocksDB rejects all further writes. It usually resumes by itself once a full disk has space again. If it has
 * not resumed within {@link #RESUME_WAIT}, or after any other failure, the next call reopens the store from its durable state, at most
 * once a second. Reopening discards unflushed writes, so callers that need durability use {@link #commit}, which writes and flushes.
 *
 * <p>Reads fail with a {@link BrokerException} STORAGE_ERROR, writes with an {@link IOException}; so does every call after
 * {@link #close}.
 */
public final class RocksStateStore implements StateStore {

    private static final Logger LOG = LoggerFactory.getLogger(RocksStateStore.class);
    /** Each failed attempt to open it leaves a file behind that the next one that succeeds takes away. */
    static final Duration REOPEN_PAUSE = Duration.ofSeconds(1);

    /** RocksDB checks for free space every five seconds. */
    private static final Duration RESUME_WAIT = Duration.ofSeconds(12);

    private static final long REOPEN_FREE_BYTES = 16 << 20;
    private static final String REBUILD =
            "; the store cannot be repaired, so stop the broker, move its data_dir aside and start it again to copy its replicas from the others";
    private static final long NEVER = Long.MIN_VALUE;

    /** When a write first failed for lack of space although the disk had some. */
    private final AtomicLong spaceFreeSinceNanos = new AtomicLong(NEVER);

    private final Path directory;
    private final RocksStateStoreConfig config;
    private final LongSupplier nanoClock;
    /** Native objects, closed in the opposite order of their making. */
    private final List<AutoCloseable> natives;

    private final WriteOptions unlogged = new WriteOptions().setDisableWAL(true);
    private final FlushOptions waiting =
            new FlushOptions().setWaitForFlush(true).setAllowWriteStall(true);
    /** Calls hold the read lock, close and reopen the write lock: native memory must not be freed under a call. */
    private final ReentrantReadWriteLock lifetime = new ReentrantReadWriteLock();

    private final Set<FrozenView> views = ConcurrentHashMap.newKeySet();
    /** Groups with a failed commit, which may be readable without being durable. */
    private final Set<GroupId> unresolved = ConcurrentHashMap.newKeySet();

    private RocksDB db;
    private boolean closed;
    private volatile boolean failed;
    /** Why it is not opened anew again at once. */
    private @Nullable BrokerException notReopened;

    private long notReopenedAtNanos;

    private RocksStateStore(
            Path directory,
            RocksStateStoreConfig config,
            LongSupplier nanoClock,
            RocksDB db,
            List<AutoCloseable> natives) {
        this.directory = directory;
        this.config = config;
        this.nanoClock = nanoClock;
        this.db = db;
        this.natives = natives;
    }

    /**
     * Opens the store, making it where there is none.
     *
     * @throws BrokerException DATA_DIR_IN_USE where another process (or another store of this one) has it open; STORAGE_ERROR where it
     *     cannot be read or written
     */
    public static RocksStateStore open(Path directory, RocksStateStoreConfig config, LongSupplier nanoClock) {
        NativeLibrary.load();
        List<AutoCloseable> natives = new ArrayList<>();
        try {
            Files.createDirectories(directory);
            Options options = RocksOptions.create(config, natives);
            RocksDB db = keep(natives, RocksDB.open(options, directory.toString()));
            return new RocksStateStore(directory, config, nanoClock, db, natives);
        } catch (RocksDBException e) {
            free(natives);
            throw openFailed(directory, e);
        } catch (IOException e) {
            free(natives);
            throw new BrokerException(ErrorCode.STORAGE_ERROR, "state store " + directory + ": " + e, e);
        }
    }

    /**
     * Opens a store that nobody has open, and reads all its files to hold them against their checksums. Changes nothing, and takes no
     * changes.
     *
     * @throws BrokerException STORAGE_ERROR where it is not there, cannot be read or is damaged
     */
    public static RocksStateStore openVerified(Path directory) {
        NativeLibrary.load();
        List<AutoCloseable> natives = new ArrayList<>();
        try {
            RocksStateStoreConfig config = RocksStateStoreConfig.defaults();
            Options options = RocksOptions.create(config, natives).setCreateIfMissing(false);
            RocksDB db = keep(natives, RocksDB.openReadOnly(options, directory.toString()));
            db.verifyChecksum();
            return new RocksStateStore(directory, config, () -> 0, db, natives); // it never fails in a write
        } catch (RocksDBException e) {
            free(natives);
            throw openFailed(directory, e);
        }
    }

    private static BrokerException openFailed(Path directory, RocksDBException e) {
        String reason = String.valueOf(e.getMessage());
        // RocksDB has no status of its own for a lock that is held
        boolean locked = reason.contains("lock hold by current process") || reason.contains("While lock file");
        // Without CURRENT, RocksDB takes the directory for a new one, and then rejects the files that it finds there.
        boolean damaged = isCorruption(e) || reason.contains("While creating a new Db");
        return locked
                ? new BrokerException(
                        ErrorCode.DATA_DIR_IN_USE, "state store " + directory + ": in use by another process", e)
                : new BrokerException(
                        ErrorCode.STORAGE_ERROR,
                        "state store " + directory + ": " + reason + (damaged ? REBUILD : ""),
                        e);
    }

    /** Returns the native memory in use for blocks, indexes, filters and memtables; 0 while the store is closed or reopening. */
    @Override
    public long memoryBytes() {
        Lock lock = lifetime.readLock();
        if (!lock.tryLock()) {
            return 0;
        }
        try {
            return closed || failed ? 0 : db.getLongProperty("rocksdb.block-cache-usage");
        } catch (RocksDBException e) {
            throw readFailed(e);
        } finally {
            lock.unlock();
        }
    }

    @Override
    public byte @Nullable [] get(GroupId group, byte[] key) {
        Lock lock = lockOpen();
        try {
            return db.get(GroupKeys.stored(group, key));
        } catch (RocksDBException e) {
            throw readFailed(e);
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void scan(GroupId group, byte[] prefix, BiConsumer<byte[], byte[]> consumer) {
        byte[] from = GroupKeys.stored(group, prefix);
        iterate(null, from, GroupKeys.after(from), (key, value) -> {
            consumer.accept(key, value);
            return true;
        });
    }

    @Override
    public void scan(GroupId group, byte[] from, byte[] to, BiPredicate<byte[], byte[]> visitor) {
        iterate(null, GroupKeys.stored(group, from), GroupKeys.stored(group, to), visitor);
    }

    private void iterate(
            @Nullable FrozenView view, byte[] from, byte @Nullable [] to, BiPredicate<byte[], byte[]> visitor) {
        Lock lock = lockOpen();
        try (Slice end = to == null ? null : new Slice(to);
                ReadOptions options = view == null ? new ReadOptions() : view.readOptions();
                RocksIterator rows = db.newIterator(end == null ? options : options.setIterateUpperBound(end))) {
            rows.seek(from);
            while (rows.isValid() && visitor.test(GroupKeys.own(rows.key()), rows.value())) {
                rows.next();
            }
            rows.status();
        } catch (RocksDBException e) {
            throw readFailed(e);
        } finally {
            lock.unlock();
        }
    }

    @Override
    public byte @Nullable [] scrub(byte[] from, int bytesMax) throws DamagedReplicaException {
        Lock lock = lockOpen();
        try (ReadOptions options = new ReadOptions().setFillCache(false);
                RocksIterator rows = db.newIterator(options)) {
            rows.seek(from);
            for (long bytes = 0; rows.isValid() && bytes < bytesMax; rows.next()) {
                bytes += rows.key().length + rows.value().length;
            }
            rows.status();
            return rows.isValid() ? rows.key() : null;
        } catch (RocksDBException e) {
            if (isCorruption(e)) {
                throw new DamagedReplicaException("state store " + directory + ": " + e.getMessage() + REBUILD);
            }
            throw readFailed(e);
        } finally {
            lock.unlock();
        }
    }

    private static boolean isCorruption(RocksDBException e) {
        return e.getStatus() != null && e.getStatus().getCode() == Status.Code.Corruption;
    }

    @Override
    public View freeze() {
        Lock lock = lockOpen();
        try {
            FrozenView view = new FrozenView(db.getSnapshot());
            views.add(view);
            return view;
        } finally {
            lock.unlock();
        }
    }

    @Override
    public Batch batch(GroupId group) {
        return new RowBatch(group);
    }

    @Override
    public void write(Batch batch) throws IOException {
        Lock lock = lockToWrite();
        try {
            put(batch);
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void flush() throws IOException {
        Lock lock = lockToWrite();
        try {
            checkWritable();
            makeDurable();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void commit(Batch batch) throws IOException {
        commitAll(List.of(batch));
    }

    /** Under one lock: what was written is not lost in between. */
    @Override
    public void commitAll(List<Batch> batches) throws IOException {
        List<GroupId> groups =
                batches.stream().map(batch -> RowBatch.of(batch).group()).toList();
        Lock lock = lockToWrite();
        try {
            for (Batch batch : batches) {
                put(batch);
            }
            makeDurable();
            groups.forEach(unresolved::remove);
        } catch (IOException e) {
            unresolved.addAll(groups);
            throw e;
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void resolveFailedCommits(GroupId group) throws IOException {
        if (unresolved.contains(group)) {
            flush();
            unresolved.remove(group);
        }
    }

    @Override
    public void deleteGroup(GroupId group) throws IOException {
        byte[] from = GroupKeys.stored(group, new byte[0]);
        byte[] to = GroupKeys.after(from);
        Lock lock = lockToWrite();
        try (WriteBatch changes = new WriteBatch()) {
            if (to != null) {
                // Each deleted range takes a file of its own, and slows down all scans until it is compacted.
                if (mayHaveRows(from, to)) {
                    changes.deleteRange(from, to);
                }
            } else { // the last group there can be: no key bounds its range
                List<byte[]> keys = new ArrayList<>();
                scan(group, new byte[0], (key, value) -> keys.add(key));
                for (byte[] key : keys) {
                    changes.delete(GroupKeys.stored(group, key));
                }
            }
            db.write(unlogged, changes);
            makeDurable();
        } catch (RocksDBException e) {
            throw writeFailed("delete", e);
        } catch (IOException e) {
            unresolved.add(group);
            throw e;
        } finally {
            lock.unlock();
        }
    }

    private boolean mayHaveRows(byte[] from, byte[] to) {
        AtomicBoolean found = new AtomicBoolean();
        try {
            iterate(null, from, to, (key, value) -> found.getAndSet(true));
        } catch (BrokerException e) {
            return true; // deleting them is what repairs unreadable rows
        }
        return found.get();
    }

    private void put(Batch batch) throws IOException {
        try (WriteBatch changes = new WriteBatch()) {
            RowBatch.of(batch).addTo(changes);
            db.write(unlogged, changes);
        } catch (RocksDBException e) {
            throw writeFailed("write", e);
        }
    }

    /**
     * While RocksDB rejects writes, it still queues flushes. Each one fails and then sleeps for a second, and neither resuming nor closing
     * begins until the queue is empty.
     */
    private void checkWritable() throws IOException {
        try (WriteBatch nothing = new WriteBatch()) {
            db.write(unlogged, nothing);
        } catch (RocksDBException e) {
            throw writeFailed("flush", e);
        }
    }

    private void makeDurable() throws IOException {
        try {
            db.flush(waiting);
            spaceFreeSinceNanos.set(NEVER);
        } catch (RocksDBException e) {
            throw writeFailed("flush", e);
        }
    }

    /** Waits for calls under way. What was not flushed may be lost. Repeating it is harmless. */
    @Override
    public void close() {
        Lock lock = lifetime.writeLock();
        lock.lock();
        try {
            if (!closed) {
                closed = true;
                views.forEach(FrozenView::release);
                free(natives);
                unlogged.close();
                waiting.close();
            }
        } finally {
            lock.unlock();
        }
    }

    private Lock lockOpen() {
        Lock lock = lifetime.readLock();
        lock.lock();
        while (failed && !closed && lifetime.getReadHoldCount() == 1) {
            lock.unlock();
            reopen();
            lock.lock();
        }
        if (closed) {
            lock.unlock();
            throw new BrokerException(ErrorCode.SHUTTING_DOWN, "state store " + directory + ": closed");
        }
        return lock;
    }

    private Lock lockToWrite() throws IOException {
        try {
            return lockOpen();
        } catch (BrokerException e) {
            if (e.code() == ErrorCode.SHUTTING_DOWN) {
                throw e;
            }
            throw new IOException(e.getMessage(), e); // it could not be opened anew
        }
    }

    /** Where it fails, the next call tries again. */
    private void reopen() {
        Lock lock = lifetime.writeLock();
        lock.lock();
        try {
            if (closed || !failed) {
                return;
            }
            long now = nanoClock.getAsLong();
            if (notReopened != null && now - notReopenedAtNanos < REOPEN_PAUSE.toNanos()) {
                throw new BrokerException(notReopened.code(), notReopened.getMessage(), notReopened);
            }
            notReopenedAtNanos = now;
            views.forEach(FrozenView::release);
            free(natives);
            Options options = RocksOptions.create(config, natives).setCreateIfMissing(false);
            db = keep(natives, RocksDB.open(options, directory.toString()));
            failed = false;
            spaceFreeSinceNanos.set(NEVER);
            notReopened = new BrokerException(
                    ErrorCode.STORAGE_ERROR,
                    "state store " + directory + ": failed again immediately after being reopened");
            LOG.warn("state store reopened from its durable state directory={}", directory);
        } catch (RocksDBException e) {
            free(natives);
            notReopened = openFailed(directory, e);
            throw notReopened;
        } finally {
            lock.unlock();
        }
    }

    private BrokerException readFailed(RocksDBException e) {
        return new BrokerException(
                ErrorCode.STORAGE_ERROR, "state store " + directory + ": read: " + e.getMessage(), e);
    }

    private IOException writeFailed(String what, RocksDBException e) {
        boolean recovers =
                e.getStatus() != null && e.getStatus().getSubCode() == Status.SubCode.NoSpace && mayStillResume();
        if (!recovers && !failed) {
            failed = true;
            LOG.error("state store failed and will be reopened on next use directory={} action={}", directory, what, e);
        }
        return new IOException("state store " + directory + ": " + what + ": " + e.getMessage(), e);
    }

    /** RocksDB does not always resume after a full disk, so it gets limited time once there is space again. */
    private boolean mayStillResume() {
        if (directory.toFile().getUsableSpace() < REOPEN_FREE_BYTES) {
            spaceFreeSinceNanos.set(NEVER);
            return true;
        }
        long now = nanoClock.getAsLong();
        long since = spaceFreeSinceNanos.updateAndGet(first -> first == NEVER ? now : first);
        return now - since < RESUME_WAIT.toNanos();
    }

    private static <T extends AutoCloseable> T keep(List<AutoCloseable> natives, T made) {
        natives.add(made);
        return made;
    }

    private static void free(List<AutoCloseable> natives) {
        Collections.reverse(natives);
        for (AutoCloseable one : natives) {
            try {
                one.close();
            } catch (Exception e) {
                LOG.warn("state store did not release everything", e);
            }
        }
        natives.clear();
    }

    /** Its monitor keeps {@link #close} from releasing the snapshot under a scan. */
    private final class FrozenView implements View {
        private final Snapshot snapshot;

        FrozenView(Snapshot snapshot) {
            this.snapshot = snapshot;
        }

        @Override
        public synchronized void scan(GroupId group, byte[] from, byte[] to, BiPredicate<byte[], byte[]> visitor) {
            iterate(this, GroupKeys.stored(group, from), GroupKeys.stored(group, to), visitor);
        }

        ReadOptions readOptions() {
            if (!views.contains(this)) {
                throw new BrokerException(
                        ErrorCode.STORAGE_ERROR,
                        "state store " + directory + ": the view was closed, or the store was reopened");
            }
            return new ReadOptions().setSnapshot(snapshot).setFillCache(false);
        }

        @Override
        public synchronized void close() {
            Lock lock = lifetime.readLock();
            lock.lock();
            try {
                release();
            } finally {
                lock.unlock();
            }
        }

        void release() {
            if (views.remove(this)) {
                db.releaseSnapshot(snapshot);
            }
        }
    }
}
