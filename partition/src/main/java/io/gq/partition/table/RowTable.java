package io.gq.partition.table;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.GroupId;
import io.gq.core.Invariant;
import io.gq.core.store.StateStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The rows of one partition, in bounded memory. Keys are not empty and do not start with 0xff. A read is served by the first layer that
 * knows the key:
 *
 * <pre>
 *   cache      the current rows of some ranges
 *   changes    since the last checkpoint started
 *   saving     the changes of the checkpoint in progress; immutable, so it is written without the monitor
 *   store      the last checkpoint, or a failed one, whose changes are all still in the layers above
 * </pre>
 *
 * A checkpoint calls {@link #save}, {@link #writeChanges}, and then {@link #saved} or {@link #notSaved}. Checkpoints and incoming snapshots
 * run one at a time. Holding the monitor keeps several reads consistent.
 */
public final class RowTable implements Rows, PartitionTable {

    private static final int READ_ROWS_MAX = 2 * RowCache.PAGE_ROWS;

    /** About 1 MB, which holds the settlement journals of two busy queues. */
    private static final int LOAD_CHUNKS_MAX = 16;

    private final GroupId group;
    private final StateStore store;
    private final TableMemory memory;
    private final RowCache cache;
    private final ReadAhead readAhead = new ReadAhead();

    private StoredRows stored;
    private Overlay changes = new Overlay();
    private Overlay saving = new Overlay();
    /** The other area holds a replaced table or an incomplete snapshot, which the next checkpoint deletes. */
    private boolean leftovers;

    private Consumer<BrokerException> readFailed = failure -> {};
    private boolean closed;
    private long savingWrites;
    private volatile long unsavedWrites;
    private volatile long changedBytes;

    public RowTable(GroupId group, StateStore store, TableMemory memory) {
        this.group = group;
        this.store = store;
        this.memory = memory;
        this.cache = memory.newCache();
        this.stored = new StoredRows(group, 0);
    }

    // ---- rows

    @Override
    public synchronized byte @Nullable [] get(byte[] key) {
        checkOpen();
        byte[] cached = cache.get(key);
        if (cached != RowCache.UNKNOWN) {
            return cached;
        }
        Overlay.Change change = changes.find(key);
        if (change == null) {
            change = saving.find(key);
        }
        return change == null ? getStored(key) : change.value();
    }

    private byte @Nullable [] getStored(byte[] key) {
        ReadAhead.Access access = readAhead.missed(key);
        if (access == ReadAhead.Access.ASCENDING) {
            List<Row> rows = fill(key, ReadAhead.limit(key), READ_ROWS_MAX).rows();
            return !rows.isEmpty() && Arrays.equals(rows.get(0).key(), key)
                    ? rows.get(0).value()
                    : null;
        }
        byte[] value = readStore(() -> store.get(group, stored.key(key)));
        if (value != null || access == ReadAhead.Access.REPEATED) {
            cache.add(key, new Chunk(value == null ? List.of() : List.of(new Row(key, value)), Keys.next(key)));
            memory.trimCaches();
        }
        return value;
    }

    @Override
    public synchronized List<Row> scan(byte[] from, byte[] to, int max) {
        checkOpen();
        byte[] limit = Keys.min(to, Keys.END);
        List<Row> found = new ArrayList<>(Math.min(max, RowCache.PAGE_ROWS));
        byte[] at = from;
        while (found.size() < max && Keys.below(at, limit)) {
            byte[] end = cache.scan(at, limit, max, found);
            if (end == null) {
                Chunk chunk = fill(
                        at,
                        ReadAhead.limit(from, limit),
                        max > RowCache.PAGE_ROWS ? READ_ROWS_MAX : RowCache.PAGE_ROWS);
                for (Row row : chunk.rows()) {
                    if (found.size() < max && Keys.below(row.key(), limit)) {
                        found.add(row);
                    }
                }
                end = chunk.end();
            }
            at = end;
        }
        return found;
    }

    private Chunk fill(byte[] from, byte[] to, int max) {
        RowSource current = changes.over(saving.over(stored.in(store)));
        Chunk chunk = readStore(() -> current.read(from, cache.gapEnd(from, to), max));
        cache.add(from, chunk);
        memory.trimCaches();
        return chunk;
    }

    private <T extends @Nullable Object> T readStore(Supplier<T> read) {
        memory.cacheMissed();
        try {
            return read.get();
        } catch (BrokerException e) {
            if (e.code() == ErrorCode.STORAGE_ERROR) {
                readFailed.accept(e);
            }
            throw e;
        }
    }

    /** Sets the listener for reads that the disk could not serve. It is called with the monitor held. */
    public synchronized void onReadFailure(Consumer<BrokerException> listener) {
        readFailed = listener;
    }

    @Override
    public void put(byte[] key, byte[] value) {
        write(key, value, false);
    }

    @Override
    public void insert(byte[] key, byte[] value) {
        write(key, value, true);
    }

    private synchronized void write(byte[] key, byte[] value, boolean insert) {
        checkOpen();
        if (key.length == 0 || key[0] == Keys.END[0]) {
            throw new IllegalArgumentException(
                    "key: " + HexFormat.of().formatHex(key) + " (expected: a first byte below ff)");
        }
        byte[] old = cache.put(key, value);
        boolean absent = old == RowCache.UNKNOWN ? insert : old == null;
        // Only an assertion: whether the mistake is noticed depends on the cache, which differs between replicas.
        assert absent || !insert : "insert over the row " + HexFormat.of().formatHex(key);
        changes.put(key, value, absent);
        account(1);
        memory.trimCaches();
    }

    @Override
    public synchronized void delete(byte[] key) {
        checkOpen();
        if (cache.delete(key) != null) {
            changes.delete(key);
            account(1);
        }
    }

    /** Deletes a few rows one by one, because every range tombstone slows the store's reads until it is compacted. */
    @Override
    public synchronized void deleteRange(byte[] from, byte[] to) {
        List<Row> first = scan(from, to, RowCache.PAGE_ROWS);
        if (first.size() < RowCache.PAGE_ROWS) {
            first.forEach(row -> delete(row.key()));
        } else {
            cache.invalidate(from, to);
            changes.deleteRange(from, to);
            account(1);
        }
    }

    // ---- memory

    /** Whether no read needs the store at the moment. Does not wait for the monitor. */
    public boolean isCached() {
        return cache.isComplete();
    }

    /** Returns the heap size that a checkpoint would free. Does not wait for the monitor. */
    public long changedBytes() {
        return changedBytes;
    }

    /** Returns how many writes a replay would repeat after a crash. Does not wait for the monitor. */
    public long unsavedWrites() {
        return unsavedWrites;
    }

    private synchronized void account(long writes) {
        long bytes = changes.bytes() + saving.bytes();
        memory.changed(bytes - changedBytes, writes);
        changedBytes = bytes;
        unsavedWrites += writes;
    }

    /** Discards unsaved changes and returns the memory to the budget. Later reads and writes fail with NOT_READY. */
    public synchronized void close() {
        closed = true;
        discardChanges();
        memory.release(cache);
    }

    private void discardChanges() {
        changes = new Overlay();
        saving = new Overlay();
        savingWrites = 0;
        account(-unsavedWrites);
    }

    private void checkOpen() {
        if (closed) {
            throw new BrokerException(ErrorCode.NOT_READY, "This replica of group " + group + " has stopped.");
        }
    }

    // ---- checkpoints

    @Override
    public byte letter() {
        return StoredRows.LETTER;
    }

    @Override
    public synchronized void load() {
        stored = StoredRows.current(group, store);
        leftovers =
                !stored.other().in(store).read(Keys.START, Keys.END, 1).rows().isEmpty();
        memory.register(cache);
        // A table of few rows is then cached completely until it outgrows the budget.
        byte[] next = Keys.START;
        int rowsLeft = RowCache.PAGE_ROWS;
        for (int chunks = 0; chunks < LOAD_CHUNKS_MAX && rowsLeft > 0 && Keys.below(next, Keys.END); chunks++) {
            Chunk chunk = fill(next, Keys.END, rowsLeft);
            rowsLeft -= chunk.rows().size();
            next = chunk.end();
        }
    }

    @Override
    public synchronized void loadEmpty() {
        memory.register(cache);
        cache.add(Keys.START, new Chunk(List.of(), Keys.END));
        memory.trimCaches();
    }

    /** Fixes which changes the checkpoint holds; {@link #writeChanges} adds them to the batch. */
    @Override
    public synchronized void save(StateStore.Batch batch) {
        checkOpen();
        Invariant.check(saving.bytes() == 0, "group %s: a checkpoint is already in progress", group);
        saving = changes;
        changes = new Overlay();
        savingWrites = unsavedWrites;
        if (leftovers) {
            stored.select(batch);
        }
    }

    /** The slow part of {@link #save}, during which the table can be read and written. */
    public void writeChanges(StateStore.Batch batch) {
        Overlay sealed;
        StoredRows target;
        synchronized (this) {
            checkOpen();
            sealed = saving;
            target = stored;
        }
        sealed.writeTo(batch, target);
    }

    /** The batch of the last {@link #save} is durable. */
    public synchronized void saved() {
        saving = new Overlay();
        leftovers = false;
        account(-savingWrites);
        savingWrites = 0;
    }

    @Override
    public synchronized void notSaved() {
        Overlay merged = new Overlay();
        merged.addAll(saving);
        merged.addAll(changes);
        changes = merged;
        saving = new Overlay();
        savingWrites = 0;
        account(0);
    }

    // ---- snapshots

    /**
     * Returns the current rows, unaffected by later changes. The caller closes them.
     *
     * @throws BrokerException THROTTLED if other frozen views use up the memory budget
     */
    public synchronized FrozenRows freeze() {
        checkOpen();
        long bytes = changedBytes;
        memory.reserveFrozen(bytes);
        try {
            StateStore.View view = store.freeze();
            return new FrozenRows(changes.copy().over(saving.over(stored.in(view))), () -> {
                view.close();
                memory.releaseFrozen(bytes);
            });
        } catch (RuntimeException e) {
            memory.releaseFrozen(bytes);
            throw e;
        }
    }

    @Override
    public Frames snapshot() {
        return new RowFrames(freeze());
    }

    /** After {@link Incoming#adopt}, a checkpoint must succeed before the next snapshot is received: until then both areas are in use. */
    @Override
    public synchronized Incoming receive() {
        StagedRows staged = new StagedRows(store, stored.other());
        return new Incoming() {
            @Override
            public void add(ByteBuffer body) throws IOException {
                synchronized (RowTable.this) {
                    leftovers = true;
                }
                staged.add(body);
            }

            @Override
            public void adopt() {
                replaceWith(staged);
            }
        };
    }

    private synchronized void replaceWith(StagedRows staged) {
        if (staged.isEmpty()) {
            deleteRange(Keys.START, Keys.END); // stores nothing if this table is empty too, as at feature level 2
        } else {
            discardChanges();
            cache.invalidate(Keys.START, Keys.END);
            stored = stored.other();
        }
    }

    /** Reads the whole table. */
    @Override
    public String digest() {
        try (FrozenRows rows = freeze()) {
            return rows.hasNext() ? "rows=" + rows.sha256(ByteBuffer.allocate(0)) : "";
        }
    }
}
