package io.gq.partition.state.level2;

import io.gq.core.GroupId;
import io.gq.core.UnsupportedVersionException;
import io.gq.core.store.StateStore;
import io.gq.partition.state.delay.DelayedBatch;
import io.gq.partition.state.delay.DelayedBatches;
import io.gq.partition.state.delay.Delays;
import io.gq.partition.table.PartitionTable;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The delayed batches of feature level 2, on the heap. After the upgrade, the leader drains it into the per-record index.
 * Rows, of which each is a frame in snapshots too: {@code d} dueMs offset, the name
 * of a leaf of the {@link DueIndex}: form u8 = 1, then each batch as in {@link Delays}; and {@code d}: form u8 = 2, then the offset of each record that
 * was cancelled, i64. Changed by the thread that applies entries; safe for use by many.
 */
public final class BatchDelayTable implements PartitionTable, DelayedBatches {

    private static final byte LETTER = 'd';
    private static final byte LEAF = 1;
    private static final byte CANCELLED = 2;
    private static final int BATCH_BYTES = 2 * Long.BYTES + Integer.BYTES;

    private final GroupId group;
    private final StateStore store;
    private DueIndex index = new DueIndex(); // guarded by this
    private Set<DelayedBatch> saved = Set.of(); // guarded by this
    /** Of batches that still wait, and of some that do not. */
    private final NavigableSet<Long> cancelled = new TreeSet<>(); // guarded by this

    private boolean cancelledChanged; // guarded by this
    private volatile long nextDueMs = Long.MAX_VALUE;

    public BatchDelayTable(GroupId group, StateStore store) {
        this.group = group;
        this.store = store;
    }

    // ---- entries

    @Override
    public synchronized void apply(Delays delays) {
        if (!delays.isEmpty()) {
            delays.ended().forEach(index::remove);
            delays.begun().forEach(index::add);
            changed();
        }
    }

    /** False if the record does not wait as the leader thought it did. */
    public synchronized boolean cancel(long offset, Delays delays) {
        if (!delays.ended().stream().allMatch(this::contains)) {
            return false;
        }
        apply(delays);
        if (!delays.begun().isEmpty()) {
            cancelled.add(offset);
            cancelledChanged = true;
        }
        return true;
    }

    @Override
    public synchronized void trimmed(long logStart) {
        if (index.firstOffset() < logStart) {
            index.matching(batch -> batch.offset() < logStart).forEach(index::remove);
            changed();
        }
        if (!cancelled.headSet(logStart).isEmpty()) {
            cancelled.headSet(logStart).clear();
            cancelledChanged = true;
        }
    }

    private void changed() {
        DelayedBatch first = index.first();
        nextDueMs = first == null ? Long.MAX_VALUE : first.dueMs();
        if (first == null && !cancelled.isEmpty()) {
            cancelled.clear();
            cancelledChanged = true;
        }
    }

    // ---- readers

    @Override
    public long nextDueMs() {
        return nextDueMs;
    }

    @Override
    public synchronized List<DelayedBatch> byDue(long dueMs, long offset, int max) {
        return index.from(new DelayedBatch(dueMs, offset, 1), max);
    }

    @Override
    public synchronized List<DelayedBatch> byOffset(long offset, int max) {
        return index.byOffset(offset, max);
    }

    @Override
    public synchronized boolean contains(DelayedBatch batch) {
        return batch.equals(index.find(batch));
    }

    @Override
    public synchronized boolean cancelled(long offset) {
        return cancelled.contains(offset);
    }

    @Override
    public synchronized long records() {
        return index.records();
    }

    // ---- storage

    @Override
    public byte letter() {
        return LETTER;
    }

    @Override
    public synchronized void load() {
        DueIndex loaded = new DueIndex();
        store.scan(group, new byte[] {LETTER}, (key, value) -> {
            if (key.length == 1) {
                cancelled.addAll(offsets(ByteBuffer.wrap(value)));
            } else {
                ByteBuffer name = ByteBuffer.wrap(key, 1, key.length - 1);
                loaded.load(new DelayedBatch(name.getLong(), name.getLong(), 1), leaf(ByteBuffer.wrap(value)));
            }
        });
        index = loaded;
        changed();
    }

    @Override
    public void loadEmpty() {}

    @Override
    public synchronized void save(StateStore.Batch batch) {
        saved = index.takeChanges();
        for (DelayedBatch name : saved) {
            DueLeaf leaf = index.leaf(name);
            if (leaf == null) {
                batch.delete(key(name));
            } else {
                batch.put(key(name), encode(leaf).array());
            }
        }
        if (cancelledChanged) {
            batch.put(new byte[] {LETTER}, encode(cancelled).array());
            cancelledChanged = false;
        }
    }

    @Override
    public synchronized void notSaved() {
        index.putBack(saved);
        cancelledChanged = true;
        saved = Set.of();
    }

    private static byte[] key(DelayedBatch name) {
        return ByteBuffer.allocate(1 + 2 * Long.BYTES)
                .put(LETTER)
                .putLong(name.dueMs())
                .putLong(name.offset())
                .array();
    }

    private static ByteBuffer encode(DueLeaf leaf) {
        ByteBuffer out = ByteBuffer.allocate(1 + leaf.size() * BATCH_BYTES).put(LEAF);
        for (int i = 0; i < leaf.size(); i++) {
            Delays.encode(leaf.get(i), out);
        }
        return out.flip();
    }

    private static ByteBuffer encode(Set<Long> offsets) {
        ByteBuffer out = ByteBuffer.allocate(1 + offsets.size() * Long.BYTES).put(CANCELLED);
        offsets.forEach(out::putLong);
        return out.flip();
    }

    private static Set<Long> offsets(ByteBuffer in) {
        check(in.get(), CANCELLED);
        Set<Long> offsets = new HashSet<>();
        while (in.hasRemaining()) {
            offsets.add(in.getLong());
        }
        return offsets;
    }

    private static void check(byte form, byte expected) {
        if (form != expected) {
            throw new UnsupportedVersionException("row of delays of form " + form + " (expected: " + expected + ")");
        }
    }

    private static DueLeaf leaf(ByteBuffer in) {
        check(in.get(), LEAF);
        if (in.remaining() < BATCH_BYTES || in.remaining() > DueLeaf.BATCHES_MAX * BATCH_BYTES) {
            throw new IllegalArgumentException("row of delays: " + in.remaining() + " bytes");
        }
        DueLeaf leaf = new DueLeaf();
        while (in.hasRemaining()) {
            leaf.insert(leaf.size(), Delays.batch(in));
        }
        return leaf;
    }

    @Override
    public synchronized Iterator<ByteBuffer> snapshot() {
        Stream<ByteBuffer> first = cancelled.isEmpty() ? Stream.of() : Stream.of(encode(cancelled));
        return Stream.concat(first, index.frozen().stream().map(BatchDelayTable::encode))
                .iterator();
    }

    @Override
    public Incoming receive() {
        DueIndex received = new DueIndex();
        Set<Long> receivedCancelled = new HashSet<>();
        return new Incoming() {
            @Override
            public void add(ByteBuffer body) throws IOException {
                try {
                    if (body.get(body.position()) == CANCELLED) {
                        receivedCancelled.addAll(offsets(body));
                    } else {
                        DueLeaf leaf = leaf(body);
                        received.load(leaf.get(0), leaf);
                    }
                } catch (BufferUnderflowException | IllegalArgumentException e) {
                    throw new IOException("snapshot frame: no delays in " + body.limit() + " bytes: " + e, e);
                }
            }

            @Override
            public void adopt() {
                replace(received, receivedCancelled);
            }
        };
    }

    /** What was stored before goes with the next checkpoint. */
    private synchronized void replace(DueIndex received, Set<Long> receivedCancelled) {
        Set<DelayedBatch> names = new HashSet<>(index.names());
        names.addAll(index.takeChanges());
        names.addAll(received.names());
        received.putBack(names);
        index = received;
        cancelled.clear();
        cancelled.addAll(receivedCancelled);
        cancelledChanged = true;
        changed();
    }

    @Override
    public synchronized String digest() {
        return index.size() == 0
                ? ""
                : "delayed=" + index.size() + "/" + Long.toHexString(index.hash()) + "/" + cancelled;
    }
}
