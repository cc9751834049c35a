package io.gq.partition.machine;

import io.gq.core.GroupId;
import io.gq.core.UnsupportedVersionException;
import io.gq.core.replication.DamagedReplicaException;
import io.gq.core.replication.LogPosition;
import io.gq.core.store.StateStore;
import io.gq.partition.log.CleaningProgress;
import io.gq.partition.log.CompactedCopy;
import io.gq.partition.log.LogCheckpoint;
import io.gq.partition.log.SegmentMark;
import io.gq.partition.log.SegmentName;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A partition's rows in the state store. One batch holds a whole checkpoint, so position, log and tables always fit together.
 *
 * <pre>
 *   c                           version u8, term i64, index i64, startOffset i64, highWatermark i64, timestampMs i64
 *   s  baseOffset generation    version u8, rows i32, bytes i64, endOffset i64          a segment, as far as it is covered
 *   u                           version u8, fromOffset i64                              an incomplete copy begins there
 *                               then {@link CompactedCopy}, if it is one
 *   t  baseOffset generation    as s                                                    a segment of the incomplete copy
 *   k                           version u8, {@link CleaningProgress}                    only in a compacted log
 *   other letters               {@link PartitionTables}
 * </pre>
 *
 * One thread at a time.
 */
final class CheckpointStore {

    private static final byte VERSION = 1;
    private static final byte META = 'c';
    private static final byte SEGMENT = 's';
    private static final byte STAGED_FROM = 'u';
    private static final byte STAGED = 't';
    private static final byte CLEANING = 'k';

    /** Taken by the rows above. */
    static final String LETTERS = "csutk";

    private final GroupId group;
    private final StateStore store;
    private final PartitionTables tables;
    private final Map<SegmentName, SegmentMark> segments = new TreeMap<>();
    private final Map<SegmentName, SegmentMark> staged = new TreeMap<>();
    /** After a failed commit, the stored segment rows may differ from {@link #segments}. */
    private boolean segmentsUnknown;

    CheckpointStore(GroupId group, StateStore store, PartitionTables tables) {
        this.group = group;
        this.store = store;
        this.tables = tables;
    }

    /** @param timestampMs of the last entry applied */
    record Meta(LogPosition position, long startOffset, long highWatermark, long timestampMs) {
        static final Meta NONE = new Meta(LogPosition.NONE, 0, 0, Long.MIN_VALUE);
    }

    /** What was stored, beside the tables. */
    record Loaded(Meta meta, LogCheckpoint log) {}

    /**
     * Reads everything, the tables too.
     *
     * @throws DamagedReplicaException where a row is not whole
     * @throws UnsupportedVersionException where a newer version wrote one
     */
    Loaded load() throws DamagedReplicaException {
        try {
            return read();
        } catch (BufferUnderflowException | IndexOutOfBoundsException | IllegalArgumentException e) {
            throw new DamagedReplicaException("checkpoint of group " + group + ": corrupt row: " + e);
        }
    }

    private Loaded read() {
        if (isEmpty()) { // one search instead of a dozen, for each replica of a new topic
            tables.loadEmpty();
            return new Loaded(Meta.NONE, LogCheckpoint.NONE);
        }
        byte[] metaRow = store.get(group, new byte[] {META});
        Meta meta = metaRow == null ? Meta.NONE : meta(metaRow);
        scan(SEGMENT, segments);
        scan(STAGED, staged);
        byte[] from = store.get(group, new byte[] {STAGED_FROM});
        byte[] cleaning = store.get(group, new byte[] {CLEANING});
        LogCheckpoint log = new LogCheckpoint(
                meta.position().index(),
                meta.startOffset(),
                meta.highWatermark(),
                new ArrayList<>(segments.values()),
                from == null ? List.of() : new ArrayList<>(staged.values()),
                from == null ? 0 : versioned(from).getLong(),
                from == null ? null : compacted(from),
                cleaning == null ? CleaningProgress.NONE : CleaningProgress.decode(versioned(cleaning)));
        tables.load();
        return new Loaded(meta, log);
    }

    private boolean isEmpty() {
        AtomicBoolean empty = new AtomicBoolean(true);
        store.scan(group, new byte[0], new byte[] {(byte) 0xff}, (key, value) -> {
            empty.set(false);
            return false;
        });
        return empty.get();
    }

    private static @Nullable CompactedCopy compacted(byte[] row) {
        ByteBuffer in = versioned(row).position(1 + Long.BYTES);
        return in.hasRemaining() ? CompactedCopy.decode(in) : null;
    }

    /** As {@link #load}, for a replica that will build on the checkpoint, which must therefore be durable. */
    Loaded open() throws IOException, DamagedReplicaException {
        store.resolveFailedCommits(group);
        return load();
    }

    StateStore store() {
        return store;
    }

    StateStore.Batch batch() {
        return store.batch(group);
    }

    /**
     * Completes the batch to a whole checkpoint, which the caller commits; an incomplete copy is dropped if {@code keepStaged} is false.
     *
     * @param batch holds the changes of the tables
     * @return to be run once the batch is durable
     */
    Runnable prepare(
            StateStore.Batch batch, Meta meta, List<SegmentMark> marks, CleaningProgress cleaning, boolean keepStaged) {
        if (segmentsUnknown) {
            batch.deleteRange(new byte[] {SEGMENT}, new byte[] {SEGMENT + 1});
            segments.clear();
        }
        batch.put(new byte[] {META}, encode(meta));
        if (cleaning.isNone()) {
            batch.delete(new byte[] {CLEANING});
        } else {
            batch.put(
                    new byte[] {CLEANING},
                    cleaning.encode(ByteBuffer.allocate(1 + CleaningProgress.BYTES)
                                    .put(VERSION))
                            .array());
        }
        Map<SegmentName, SegmentMark> after = replace(batch, SEGMENT, segments, marks);
        if (!keepStaged) {
            batch.delete(new byte[] {STAGED_FROM});
            replace(batch, STAGED, staged, List.of());
        }
        segmentsUnknown = true;
        return () -> {
            segmentsUnknown = false;
            segments.clear();
            segments.putAll(after);
            if (!keepStaged) {
                staged.clear();
            }
        };
    }

    /** Stores how far an incomplete copy came, durable when it returns. */
    void saveStaged(long fromOffset, @Nullable CompactedCopy compacted, List<SegmentMark> marks) throws IOException {
        StateStore.Batch batch = store.batch(group);
        ByteBuffer from = ByteBuffer.allocate(1 + Long.BYTES + (compacted == null ? 0 : CompactedCopy.BYTES))
                .put(VERSION)
                .putLong(fromOffset);
        if (compacted != null) {
            compacted.encode(from);
        }
        batch.put(new byte[] {STAGED_FROM}, from.array());
        Map<SegmentName, SegmentMark> after = replace(batch, STAGED, staged, marks);
        store.commit(batch);
        staged.clear();
        staged.putAll(after);
    }

    private static Map<SegmentName, SegmentMark> replace(
            StateStore.Batch batch, byte kind, Map<SegmentName, SegmentMark> before, List<SegmentMark> marks) {
        Map<SegmentName, SegmentMark> after = new LinkedHashMap<>();
        for (SegmentMark mark : marks) {
            after.put(mark.name(), mark);
            if (!mark.equals(before.get(mark.name()))) {
                batch.put(key(kind, mark.name()), encode(mark));
            }
        }
        before.keySet().stream()
                .filter(name -> !after.containsKey(name))
                .forEach(name -> batch.delete(key(kind, name)));
        return after;
    }

    private void scan(byte kind, Map<SegmentName, SegmentMark> into) {
        store.scan(group, new byte[] {kind}, (key, value) -> {
            ByteBuffer name = ByteBuffer.wrap(key, 1, key.length - 1);
            SegmentName segment = new SegmentName(name.getLong(), name.getInt());
            ByteBuffer in = versioned(value);
            into.put(segment, new SegmentMark(segment, in.getInt(), in.getLong(), in.getLong()));
        });
    }

    private static byte[] key(byte kind, SegmentName name) {
        return ByteBuffer.allocate(1 + Long.BYTES + Integer.BYTES)
                .put(kind)
                .putLong(name.baseOffset())
                .putInt(name.generation())
                .array();
    }

    private static byte[] encode(SegmentMark mark) {
        ByteBuffer out = ByteBuffer.allocate(1 + Integer.BYTES + 2 * Long.BYTES).put(VERSION);
        return out.putInt(mark.rows())
                .putLong(mark.bytes())
                .putLong(mark.endOffset())
                .array();
    }

    private static byte[] encode(Meta meta) {
        ByteBuffer out = ByteBuffer.allocate(1 + 5 * Long.BYTES).put(VERSION);
        out.putLong(meta.position().term()).putLong(meta.position().index());
        return out.putLong(meta.startOffset())
                .putLong(meta.highWatermark())
                .putLong(meta.timestampMs())
                .array();
    }

    private static Meta meta(byte[] row) {
        ByteBuffer in = versioned(row);
        return new Meta(new LogPosition(in.getLong(), in.getLong()), in.getLong(), in.getLong(), in.getLong());
    }

    private static ByteBuffer versioned(byte[] row) {
        ByteBuffer in = ByteBuffer.wrap(row);
        byte version = in.get();
        if (version != VERSION) {
            throw new UnsupportedVersionException(
                    "checkpoint row of version " + version + " (expected: " + VERSION + ")");
        }
        return in;
    }
}
