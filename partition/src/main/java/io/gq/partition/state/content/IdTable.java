package io.gq.partition.state.content;

import io.gq.core.QueueId;
import io.gq.partition.table.Decoder;
import io.gq.partition.table.Encoder;
import io.gq.partition.table.FeatureTable;
import io.gq.partition.table.Row;
import io.gq.partition.table.RowPrefix;
import io.gq.partition.table.Rows;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.LongPredicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Maps job identities, batch contents and dead letters to their offsets, at feature level 3. Whether a row still counts is decided when it
 * is read; sweeping only reclaims space. The caller of a changing method holds the monitor of the rows.
 *
 * <pre>
 *   I                                 lists i64, backfillFrom i64, backfillTo i64
 *   i content u128                    offset i64, timeMs i64
 *   x 0 timeMs i64, list i64          rows to check when the window has passed that time; each: content u128, offset i64
 *   x 1 offset i64, list i64          rows to delete when the log start has passed that offset
 * </pre>
 */
public final class IdTable implements FeatureTable, KnownIds {

    private static final byte[] HEAD = RowPrefix.ID_HEAD.key();
    private static final byte[] HOLDERS = RowPrefix.ID_HOLDERS.key();
    private static final byte[] BY_TIME = RowPrefix.ID_EXPIRY.key(0);
    private static final byte[] BY_OFFSET = RowPrefix.ID_EXPIRY.key(1);

    /** Bounds the work of one sweep and the size of one list. */
    private static final int SWEEP_MAX = 2_000;

    private final Rows rows;
    private final JobStates jobs;
    private final SkippedOffsets skipped;
    private long lists;
    private volatile long backfillFrom;
    private volatile long backfillTo;

    public IdTable(Rows rows, JobStates jobs) {
        this.rows = rows;
        this.jobs = jobs;
        this.skipped = new SkippedOffsets(rows);
    }

    /** Replaces the queue id in a row of this table that has one. Returns other rows unchanged. */
    public static Row restored(Row row, UnaryOperator<QueueId> queueIds) {
        return SkippedOffsets.restored(row, queueIds);
    }

    @Override
    public void reload() {
        byte[] head = rows.get(HEAD);
        Decoder in = new Decoder(head == null ? new byte[3 * Long.BYTES] : head);
        lists = in.i64();
        backfillFrom = in.i64();
        backfillTo = in.i64();
        skipped.reload();
    }

    public void apply(IdChanges changes, long baseOffset, long entryMs) {
        List<Contents.Placed> windowed = new ArrayList<>();
        List<Contents.Placed> letters = new ArrayList<>();
        for (IdChanges.Placed placed : changes.placed()) {
            Holder replaced = placed.kind() == IdChanges.Kind.REPLACING ? holder(placed.content()) : null;
            if (replaced != null) {
                jobs.superseded(replaced.offset());
            }
            (placed.kind() == IdChanges.Kind.DEAD_LETTER ? letters : windowed)
                    .add(put(placed.content(), baseOffset + placed.offset(), entryMs));
        }
        for (IdChanges.Skipped range : changes.skipped()) {
            IdChanges.Redrive redrive = range.redrive();
            QueueId owner = null;
            if (redrive != null && jobs.redrive(redrive.queue(), redrive.letter(), baseOffset + range.from())) {
                owner = redrive.queue();
                if (redrive.job() != null) {
                    windowed.add(put(redrive.job(), baseOffset + range.from(), entryMs));
                }
            }
            skipped.add(baseOffset + range.from(), baseOffset + range.to(), range.duplicate(), owner);
        }
        expireAt(BY_TIME, entryMs, windowed);
        if (!letters.isEmpty()) {
            expireAt(BY_OFFSET, letters.get(letters.size() - 1).offset(), letters);
        }
    }

    /** Takes over contents of feature level 2, in offset order. They lack their keys until the leader backfills them. */
    public void adopt(List<Contents.Placed> contents, long timeMs) {
        List<Contents.Placed> windowed = new ArrayList<>();
        for (Contents.Placed placed : contents) {
            if (placed.content().equals(Content.REPEATED)) {
                adoptDuplicates(placed.offset(), placed.offset() + 1);
            } else {
                windowed.add(put(placed.content(), placed.offset(), timeMs));
                requestBackfill(placed.offset(), placed.offset() + 1);
            }
        }
        expireAt(BY_TIME, timeMs, windowed);
    }

    public void adoptDuplicates(long from, long to) {
        skipped.add(from, to, true, null);
    }

    /** Extends the range of the log whose ids the leader has to read. */
    public void requestBackfill(long from, long to) {
        backfillFrom = backfillFrom < backfillTo ? Math.min(backfillFrom, from) : from;
        backfillTo = Math.max(backfillTo, to);
        saveHead();
    }

    public void apply(IdCommand command, long entryMs, long logStart) {
        if (command instanceof IdCommand.Sweep sweep) {
            expireAt(
                    BY_TIME,
                    sweep.recheckMs(),
                    sweep(BY_TIME, sweep.beforeMs(), offset -> jobs.stateOf(offset, sweep.beforeMs()) != null));
            var unused = sweep(BY_OFFSET, logStart, offset -> false);
        } else {
            backfill((IdCommand.Backfill) command, entryMs);
        }
    }

    /** Deletes expired rows, and returns those that are still needed. */
    private List<Contents.Placed> sweep(byte[] index, long before, LongPredicate needed) {
        List<Contents.Placed> kept = new ArrayList<>();
        int checked = 0;
        for (Row list = firstDue(index, before); list != null && checked < SWEEP_MAX; list = firstDue(index, before)) {
            rows.delete(list.key());
            for (Decoder in = new Decoder(list.value()); in.hasRemaining(); checked++) {
                Content content = Content.decode(in);
                long offset = in.i64();
                Holder holder = holder(content);
                if (holder == null || holder.offset() != offset) {
                    continue; // a later record holds it, and has its own list
                }
                if (needed.test(offset)) {
                    kept.add(new Contents.Placed(offset, content));
                } else {
                    rows.delete(key(content));
                }
            }
        }
        return kept;
    }

    private void backfill(IdCommand.Backfill backfill, long entryMs) {
        List<Contents.Placed> windowed = new ArrayList<>();
        for (RecordIds.Id id : backfill.ids()) {
            Holder old = holder(id.level2Content());
            long timeMs = 0; // an evicted id is known only through its job
            if (old != null && old.offset() == id.offset()) {
                rows.delete(key(id.level2Content()));
                timeMs = old.timeMs();
            } else if (jobs.stateOf(id.offset(), Long.MIN_VALUE) == null) {
                continue;
            }
            Holder current = holder(id.content());
            if (current == null || current.offset() < id.offset()) {
                windowed.add(put(id.content(), id.offset(), timeMs));
            }
        }
        expireAt(BY_TIME, entryMs, windowed);
        backfillFrom = Math.max(backfillFrom, Math.min(backfill.to(), backfillTo));
        saveHead();
    }

    @Override
    public void trimmed(long logStart, long entryMs) {
        skipped.trimmed(logStart);
    }

    @Override
    public OptionalLong firstHeldOffset() {
        return OptionalLong.empty();
    }

    private Contents.Placed put(Content content, long offset, long timeMs) {
        rows.put(key(content), new Encoder().i64(offset).i64(timeMs).toArray());
        return new Contents.Placed(offset, content);
    }

    private void expireAt(byte[] index, long at, List<Contents.Placed> contents) {
        for (int from = 0; from < contents.size(); from += SWEEP_MAX) {
            Encoder list = new Encoder();
            contents.subList(from, Math.min(contents.size(), from + SWEEP_MAX))
                    .forEach(placed -> placed.content().encode(list).i64(placed.offset()));
            rows.insert(new Encoder(index).i64(Math.max(0, at)).i64(lists++).toArray(), list.toArray());
            saveHead();
        }
    }

    private @Nullable Row firstDue(byte[] index, long before) {
        Row first = rows.first(index);
        return first != null && new Decoder(first.key(), index.length).i64() < before ? first : null;
    }

    private void saveHead() {
        rows.put(
                HEAD, new Encoder().i64(lists).i64(backfillFrom).i64(backfillTo).toArray());
    }

    private static byte[] key(Content content) {
        return content.encode(new Encoder(HOLDERS)).toArray();
    }

    /** Whether a sweep would find anything. */
    public boolean needsSweep(long beforeMs, long logStart) {
        return firstDue(BY_TIME, beforeMs) != null || firstDue(BY_OFFSET, logStart) != null;
    }

    /** The offset from which the leader still has to backfill; empty if it has finished. */
    public OptionalLong backfillFrom() {
        synchronized (rows) {
            return backfillFrom < backfillTo ? OptionalLong.of(backfillFrom) : OptionalLong.empty();
        }
    }

    @Override
    public @Nullable Holder holder(Content content) {
        byte[] row = rows.get(key(content));
        return row == null ? null : decode(row);
    }

    @Override
    public @Nullable Holder holder(RecordIds.Id id) {
        synchronized (rows) {
            Holder holder = holder(id.content());
            return holder == null && backfillTo > 0 ? holder(id.level2Content()) : holder;
        }
    }

    @Override
    public List<Holder> holders(Content id, int max) {
        return rows.scan(new Encoder(HOLDERS).i64(id.high()).toArray(), max).stream()
                .map(row -> decode(row.value()))
                .toList();
    }

    private static Holder decode(byte[] row) {
        Decoder in = new Decoder(row);
        return new Holder(in.i64(), in.i64());
    }

    @Override
    public boolean repeats(long offset) {
        SkippedOffsets.Range range = ceiling(offset);
        return range != null && range.from() <= offset && range.duplicate();
    }

    @Override
    public long nextDelivered(QueueId queue, long offset) {
        long next = offset;
        for (var range = ceiling(next);
                range != null && range.from() <= next && !queue.equals(range.owner());
                range = ceiling(next)) {
            next = range.to();
        }
        return next;
    }

    @Override
    public long nextSkipped(long offset) {
        SkippedOffsets.Range range = ceiling(offset);
        return range == null ? Long.MAX_VALUE : Math.max(offset, range.from());
    }

    @Override
    public long skippedFrom(long offset) {
        synchronized (rows) {
            return skipped.countFrom(offset);
        }
    }

    private SkippedOffsets.@Nullable Range ceiling(long offset) {
        synchronized (rows) {
            return skipped.ceiling(offset);
        }
    }
}
