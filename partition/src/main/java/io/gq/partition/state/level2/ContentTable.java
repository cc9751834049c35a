package io.gq.partition.state.level2;

import io.gq.core.GroupId;
import io.gq.core.QueueId;
import io.gq.core.UnsupportedVersionException;
import io.gq.core.store.StateStore;
import io.gq.partition.state.content.Content;
import io.gq.partition.state.content.Contents;
import io.gq.partition.state.content.IdTable;
import io.gq.partition.state.content.KnownIds;
import io.gq.partition.state.content.RecordIds;
import io.gq.partition.table.FeatureTable;
import io.gq.partition.table.PartitionTable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Contents that the partition has taken lately, the oldest first, and which records repeat others. Changed by the thread that applies entries; safe for use
 * by many.
 *
 * <p>Rows, in the order of offsets, so that they are read and written in theirs: {@code h} offset i64: version u8, high i64, low i64, timeMs i64. A range of
 * {@link Repeats} has its end in place of {@code high}, and -1 in place of the time. In snapshots the same, key before value.
 */
public final class ContentTable implements PartitionTable, FeatureTable, KnownIds {

    private static final byte LETTER = 'h';
    private static final byte VERSION = 1;
    private static final int VALUE_BYTES = 1 + 3 * Long.BYTES;
    private static final int ROW_BYTES = Long.BYTES + VALUE_BYTES;
    private static final int ROWS_PER_FRAME = 8_192;
    /** More are not remembered, however long the window. */
    private static final int CONTENTS_MAX = 200_000;
    /** In place of a time: the row is a range of repeated records. */
    private static final long REPEATS = -1;

    private final GroupId group;
    private final StateStore store;
    private final LinkedHashMap<Content, Holder> contents = new LinkedHashMap<>(); // guarded by this
    /** Offsets with rows to be written or deleted, and whose they are or were. */
    private Map<Long, Content> changed = new HashMap<>(); // guarded by this

    private Map<Long, Content> saved = Map.of(); // guarded by this
    private final Repeats repeats = new Repeats(); // guarded by this
    private Set<Long> repeatsSaved = Set.of(); // guarded by this

    public ContentTable(GroupId group, StateStore store) {
        this.group = group;
        this.store = store;
    }

    /** @param entryMs when the leader made the entry */
    public synchronized void apply(Contents taken, long entryMs) {
        if (taken.isEmpty()) {
            return;
        }
        for (Iterator<Map.Entry<Content, Holder>> all = contents.entrySet().iterator(); all.hasNext(); ) {
            Map.Entry<Content, Holder> oldest = all.next();
            if (oldest.getValue().timeMs() >= taken.forgetBeforeMs()) {
                break;
            }
            changed.put(oldest.getValue().offset(), oldest.getKey());
            all.remove();
        }
        for (Contents.Placed one : taken.batches()) {
            if (one.content().equals(Content.REPEATED)) {
                repeats.add(one.offset());
            } else {
                take(one.offset(), one.content(), entryMs);
            }
        }
    }

    private void take(long offset, Content content, long timeMs) {
        Holder before = contents.remove(content);
        if (before != null) {
            changed.put(before.offset(), content);
        }
        contents.put(content, new Holder(offset, timeMs));
        changed.put(offset, content);
    }

    @Override
    public synchronized @Nullable Holder holder(Content content) {
        return contents.get(content);
    }

    @Override
    public @Nullable Holder holder(RecordIds.Id id) {
        return holder(id.level2Content());
    }

    @Override
    public List<Holder> holders(Content id, int max) {
        return Stream.ofNullable(holder(id)).toList();
    }

    @Override
    public synchronized long nextDelivered(QueueId queue, long offset) {
        return repeats.has(offset) ? repeats.ranges().floorEntry(offset).getValue() : offset;
    }

    @Override
    public synchronized long nextSkipped(long offset) {
        return repeats.has(offset)
                ? offset
                : Objects.requireNonNullElse(repeats.ranges().ceilingKey(offset), Long.MAX_VALUE);
    }

    @Override
    public synchronized long skippedFrom(long offset) {
        return repeats.ranges().tailMap(offset).entrySet().stream()
                .mapToLong(range -> range.getValue() - range.getKey())
                .sum();
    }

    /** Moves all rows to the level-3 table; returns whether there were any identities. */
    public synchronized boolean moveTo(IdTable ids) {
        Map<Long, List<Contents.Placed>> byTime = new TreeMap<>();
        contents.forEach((content, holder) -> byTime.computeIfAbsent(holder.timeMs(), timeMs -> new ArrayList<>())
                .add(new Contents.Placed(holder.offset(), content)));
        byTime.forEach((timeMs, placed) -> {
            placed.sort(Comparator.comparingLong(Contents.Placed::offset));
            ids.adopt(placed, timeMs);
        });
        repeats.ranges().forEach(ids::adoptDuplicates);
        replace(List.of());
        return !byTime.isEmpty();
    }

    @Override
    public synchronized boolean repeats(long offset) {
        return repeats.has(offset);
    }

    /** Keeps nothing in the partition's rows. */
    @Override
    public void reload() {}

    @Override
    public synchronized void trimmed(long logStart, long entryMs) {
        repeats.trimmed(logStart);
    }

    @Override
    public OptionalLong firstHeldOffset() {
        return OptionalLong.empty();
    }

    /** The time before which contents have to be forgotten, lest they become too many. */
    public synchronized long crowdedBeforeMs() {
        if (contents.size() < CONTENTS_MAX) {
            return Long.MIN_VALUE;
        }
        return contents.values().stream()
                .skip(CONTENTS_MAX / 8)
                .findFirst()
                .map(Holder::timeMs)
                .orElse(Long.MIN_VALUE);
    }

    @Override
    public byte letter() {
        return LETTER;
    }

    @Override
    public synchronized void load() {
        contents.clear();
        repeats.clear();
        store.scan(group, new byte[] {LETTER}, (key, value) -> {
            ByteBuffer row = ByteBuffer.wrap(value);
            checkVersion(row.get());
            restore(ByteBuffer.wrap(key).getLong(1), row);
        });
        changed.clear();
        var unused = repeats.takeChanges();
    }

    @Override
    public void loadEmpty() {}

    /** Takes a row, after those with smaller offsets. */
    private void restore(long offset, ByteBuffer row) {
        long high = row.getLong();
        long low = row.getLong();
        long timeMs = row.getLong();
        if (timeMs == REPEATS) {
            repeats.put(offset, high);
        } else {
            contents.put(new Content(high, low), new Holder(offset, timeMs));
        }
    }

    private static void checkVersion(byte version) {
        if (version != VERSION) {
            throw new UnsupportedVersionException(
                    "row of a content of version " + version + " (expected: " + VERSION + ")");
        }
    }

    @Override
    public synchronized void save(StateStore.Batch batch) {
        saved = changed;
        changed = new HashMap<>();
        saved.forEach((offset, content) -> {
            Holder seen = contents.get(content);
            boolean there = seen != null && seen.offset() == offset;
            save(batch, offset, there ? value(content, seen.timeMs()) : null);
        });
        repeatsSaved = repeats.takeChanges();
        repeatsSaved.forEach(from -> {
            Long to = repeats.ranges().get(from);
            save(batch, from, to == null ? null : value(new Content(to, 0), REPEATS));
        });
    }

    private static void save(StateStore.Batch batch, long offset, byte @Nullable [] value) {
        byte[] key =
                ByteBuffer.allocate(1 + Long.BYTES).put(LETTER).putLong(offset).array();
        if (value == null) {
            batch.delete(key);
        } else {
            batch.put(key, value);
        }
    }

    private static byte[] value(Content content, long timeMs) {
        return ByteBuffer.allocate(VALUE_BYTES)
                .put(VERSION)
                .putLong(content.high())
                .putLong(content.low())
                .putLong(timeMs)
                .array();
    }

    @Override
    public synchronized void notSaved() {
        Map<Long, Content> again = new HashMap<>(saved);
        again.putAll(changed);
        changed = again;
        saved = Map.of();
        repeats.putBack(repeatsSaved);
        repeatsSaved = Set.of();
    }

    @Override
    public synchronized Iterator<ByteBuffer> snapshot() {
        List<ByteBuffer> frames = new ArrayList<>();
        ByteBuffer frame = ByteBuffer.allocate(ROWS_PER_FRAME * ROW_BYTES);
        for (Map.Entry<Content, Holder> one : contents.entrySet()) {
            frame = add(
                    frame,
                    one.getValue().offset(),
                    value(one.getKey(), one.getValue().timeMs()),
                    frames);
        }
        for (Map.Entry<Long, Long> range : repeats.ranges().entrySet()) {
            frame = add(frame, range.getKey(), value(new Content(range.getValue(), 0), REPEATS), frames);
        }
        if (frame.position() > 0) {
            frames.add(frame.flip());
        }
        return frames.iterator();
    }

    /** @return the frame that the next row goes to */
    private static ByteBuffer add(ByteBuffer frame, long offset, byte[] value, List<ByteBuffer> full) {
        frame.putLong(offset).put(value);
        if (frame.hasRemaining()) {
            return frame;
        }
        full.add(frame.flip());
        return ByteBuffer.allocate(ROWS_PER_FRAME * ROW_BYTES);
    }

    @Override
    public Incoming receive() {
        List<ByteBuffer> received = new ArrayList<>();
        return new Incoming() {
            @Override
            public void add(ByteBuffer body) throws IOException {
                if (body.remaining() % ROW_BYTES != 0) {
                    throw new IOException("snapshot frame: no contents in " + body.remaining() + " bytes");
                }
                ByteBuffer copy =
                        ByteBuffer.allocate(body.remaining()).put(body).flip();
                for (int at = Long.BYTES; at < copy.limit(); at += ROW_BYTES) {
                    checkVersion(copy.get(at));
                }
                received.add(copy);
            }

            @Override
            public void adopt() {
                replace(received);
            }
        };
    }

    private synchronized void replace(List<ByteBuffer> rows) {
        contents.forEach((content, seen) -> changed.put(seen.offset(), content));
        contents.clear();
        repeats.clear();
        for (ByteBuffer in : rows) {
            while (in.hasRemaining()) {
                long offset = in.getLong();
                in.get(); // the version
                restore(offset, in);
            }
        }
        contents.forEach((content, seen) -> changed.put(seen.offset(), content));
    }

    @Override
    public synchronized String digest() {
        String known = contents.isEmpty()
                ? ""
                : "contents=" + contents.size() + "/" + Integer.toHexString(contents.hashCode());
        return repeats.ranges().isEmpty()
                ? known
                : known + "repeats=" + repeats.ranges().hashCode();
    }
}
