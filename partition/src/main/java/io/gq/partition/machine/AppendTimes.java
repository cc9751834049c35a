package io.gq.partition.machine;

import io.gq.core.GroupId;
import io.gq.core.store.StateStore;
import io.gq.partition.log.RetentionPolicy;
import io.gq.partition.state.producer.StoredProducers;
import io.gq.partition.table.PartitionTable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * By when the records of a partition were there, as this replica saw it. Neither the records' own time nor the time a leader stamped on
 * their entry will do for that: both are one machine's word. So each replica notes now and then how far the log reaches, while its clock is
 * agreed; replicas may differ by what they looked at, and no digest holds it. What nobody noted counts from the next look.
 *
 * <p>The older the marks, the fewer are kept: a record may seem younger than it is by a part of its age, never older.
 *
 * <p>A row of its own in the state store, {@code a}: version u8, then for each mark offset i64, timeMs i64. Written without waiting for the
 * disk: what is lost of it makes records younger. Safe for use by many threads.
 */
public final class AppendTimes implements PartitionTable {

    private static final Logger LOG = LoggerFactory.getLogger(AppendTimes.class);
    private static final byte LETTER = 'a';
    private static final byte[] KEY = {LETTER};
    private static final byte VERSION = 1;
    private static final int MARK_BYTES = 2 * Long.BYTES;
    private static final int MARKS_PER_AGE = 16;
    /** The year 10000: beyond it nothing is a time, and sums overflow. */
    private static final long TIME_MS_MAX = 253_402_300_800_000L;

    /** Every record below the offset was committed by then. */
    record Mark(long offset, long timeMs) {}

    private final GroupId group;
    private final StateStore store;
    private List<Mark> marks = new ArrayList<>(); // both offsets and times grow
    private List<Mark> stored = List.of();
    private boolean found;
    private long postponedMs;
    private boolean closed;

    AppendTimes(GroupId group, StateStore store) {
        this.group = group;
        this.store = store;
    }

    @Override
    public byte letter() {
        return LETTER;
    }

    /** In a frame of no producers: who knows nothing of append times does not look behind them. */
    @Override
    public byte frameKind() {
        return StoredProducers.FRAME_KIND;
    }

    @Override
    public synchronized void load() {
        byte[] row = store.get(group, KEY);
        if (row != null) {
            learn(ByteBuffer.wrap(row));
            stored = List.copyOf(marks);
            found = true;
        }
    }

    /**
     * The log was opened; false where nothing was ever noted, as by version 0.1.0.
     *
     * @param logEnd what was noted beyond it may speak of records that were lost, and is forgotten before others take their offsets
     */
    synchronized boolean opened(long logEnd) {
        if (!found) {
            return false;
        }
        marks.removeIf(m -> m.offset() > logEnd);
        save();
        return true;
    }

    /** Takes times by offset that nobody noted; without them a disk would hold twice as much after an upgrade. */
    synchronized void guess(Map<Long, Long> timesMs) {
        List<Mark> guessed = new ArrayList<>();
        timesMs.forEach((offset, timeMs) -> guessed.add(new Mark(offset, timeMs)));
        learn(guessed);
    }

    /** Nothing is stored any more: the group may be deleted. */
    synchronized void close() {
        closed = true;
    }

    /**
     * The log is committed up to the offset.
     *
     * @param nowMs agreed
     * @param setForwardMs by how much in all the clock was set forward in this process: what was noted before may have come so much later
     */
    public synchronized void note(long offset, long nowMs, long setForwardMs) {
        long lateMs = setForwardMs - postponedMs;
        if (lateMs > 0) {
            postponedMs = setForwardMs;
            marks.replaceAll(m -> new Mark(m.offset(), m.timeMs() + lateMs));
        }
        if (offset > 0) {
            learn(List.of(new Mark(offset, nowMs)));
            thin(nowMs);
        }
        save();
    }

    /** The offset below which every record is older; 0 where none is known to be. */
    public synchronized long endOfOlder(long ageMs, long nowMs) {
        for (int i = marks.size() - 1; i >= 0; i--) {
            if (nowMs - marks.get(i).timeMs() > ageMs) {
                return marks.get(i).offset();
            }
        }
        return 0;
    }

    /**
     * The offset below which the policy removes records by their age; 0 if it removes none yet. Each removal costs an entry, so it waits
     * until the record at {@code start} is overdue by a part of the retention.
     */
    public synchronized long endOfExpired(RetentionPolicy policy, long start, long nowMs) {
        long retentionMs = policy.retentionMs();
        return retentionMs != RetentionPolicy.UNLIMITED
                        && endOfOlder(retentionMs, nowMs - policy.segmentMsMax()) > start
                ? endOfOlder(retentionMs, nowMs)
                : 0;
    }

    /** Nothing: what is noted is stored at once. */
    @Override
    public void save(StateStore.Batch batch) {}

    @Override
    public void notSaved() {}

    @Override
    public Iterator<ByteBuffer> snapshot() {
        ByteBuffer times = encode();
        if (!times.hasRemaining()) {
            return Collections.emptyIterator();
        }
        return List.of(body(times)).iterator();
    }

    /** The body of a frame: behind no producers. */
    static ByteBuffer body(ByteBuffer times) {
        return ByteBuffer.allocate(Integer.BYTES + times.remaining())
                .putInt(0)
                .put(times.duplicate())
                .flip();
    }

    @Override
    public Incoming receive() {
        return new Incoming() {
            private ByteBuffer received = ByteBuffer.allocate(0);

            @Override
            public void add(ByteBuffer body) {
                if (body.remaining() > Integer.BYTES && body.getInt() == 0) {
                    received = body;
                }
            }

            @Override
            public void adopt() {
                learn(received);
            }
        };
    }

    /** None: replicas differ by what they looked at. */
    @Override
    public String digest() {
        return "";
    }

    /** All that is known, for another replica; empty where nothing is. */
    synchronized ByteBuffer encode() {
        if (marks.isEmpty()) {
            return ByteBuffer.allocate(0);
        }
        ByteBuffer out = ByteBuffer.allocate(1 + marks.size() * MARK_BYTES).put(VERSION);
        marks.forEach(m -> out.putLong(m.offset()).putLong(m.timeMs()));
        return out.flip();
    }

    /** Takes what {@link #encode} gave, here or elsewhere; of what is not understood nothing, which makes records younger. */
    synchronized void learn(ByteBuffer encoded) {
        ByteBuffer in = encoded.duplicate();
        if (!in.hasRemaining() || in.get() != VERSION) {
            return;
        }
        List<Mark> learnt = new ArrayList<>();
        while (in.remaining() >= MARK_BYTES) {
            learnt.add(new Mark(in.getLong(), in.getLong()));
        }
        learn(learnt);
    }

    /** Of two marks one says nothing where the other reaches as far and is earlier: so a clock that was ahead leaves no trace. */
    private void learn(List<Mark> more) {
        List<Mark> all = new ArrayList<>(marks);
        all.addAll(more);
        all.sort(Comparator.comparingLong(Mark::offset).reversed().thenComparingLong(Mark::timeMs));
        marks = new ArrayList<>();
        long earliestMs = TIME_MS_MAX;
        for (Mark mark : all) {
            if (mark.timeMs() >= 0 && mark.timeMs() < earliestMs) {
                earliestMs = mark.timeMs();
                marks.add(mark);
            }
        }
        Collections.reverse(marks);
    }

    /** The first stays: it would grow younger with every one that goes before it. */
    private void thin(long nowMs) {
        for (int i = marks.size() - 2; i > 0; i--) {
            long nextMs = marks.get(i + 1).timeMs();
            if (nextMs - marks.get(i - 1).timeMs() <= (nowMs - nextMs) / MARKS_PER_AGE) {
                marks.remove(i);
            }
        }
    }

    private void save() {
        if (closed || marks.equals(stored)) {
            return;
        }
        try {
            store.write(store.batch(group).put(KEY, encode().array()));
            stored = List.copyOf(marks);
        } catch (IOException e) {
            LOG.debug("append times not stored group={} cause={}", group, e.toString()); // the next look tries again
        }
    }
}
