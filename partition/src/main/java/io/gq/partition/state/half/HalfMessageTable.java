package io.gq.partition.state.half;

import io.gq.core.half.HalfMessageId;
import io.gq.partition.state.half.HalfState.Phase;
import io.gq.partition.table.Decoder;
import io.gq.partition.table.Encoder;
import io.gq.partition.table.FeatureTable;
import io.gq.partition.table.OrderedRows;
import io.gq.partition.table.Row;
import io.gq.partition.table.RowPrefix;
import io.gq.partition.table.Rows;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The half messages of a partition and their recent decisions.
 *
 * <pre>
 *   UNKNOWN --prepare--> PREPARED --commit--> COMMITTED   --forget--> UNKNOWN
 *      |                    '---rollback--> ROLLED_BACK --forget--> UNKNOWN
 *      '-----------rollback-------------------^
 *
 *   H 0                                   {@link Counts}
 *   H 1 group, id                         {@link HalfState}
 *   H 2 offset i64                        {@link PreparedRow}
 *   H 3 group, nextCheckMs i64, offset    nothing; dead letters are left out
 *   H 4 decidedMs i64, offset i64         group, id
 * </pre>
 *
 * The thread that applies entries changes it, with the monitor of the rows held. Any thread may read it.
 */
public final class HalfMessageTable implements FeatureTable {

    // The second byte of a key.
    static final int COUNTS_ROW = 0;
    static final int STATE_ROW = 1;
    static final int PREPARED_ROW = 2;
    static final int CHECK_ROW = 3;
    static final int DECISION_ROW = 4;

    private static final byte[] COUNTS = RowPrefix.HALF_MESSAGES.key(COUNTS_ROW);
    private static final byte[] STATES = RowPrefix.HALF_MESSAGES.key(STATE_ROW);
    private static final byte[] CHECKS = RowPrefix.HALF_MESSAGES.key(CHECK_ROW);
    private static final byte[] NOTHING = {};

    private final Rows rows;
    private final OrderedRows prepared;
    private final OrderedRows decisions;
    private volatile Counts counts = new Counts(0, 0);

    /** Undecided messages: those that are still checked, and dead letters. */
    public record Counts(long pending, long dead) {

        boolean isZero() {
            return pending == 0 && dead == 0;
        }
    }

    public HalfMessageTable(Rows rows) {
        this.rows = rows;
        prepared = new OrderedRows(rows, RowPrefix.HALF_MESSAGES.key(PREPARED_ROW));
        decisions = new OrderedRows(rows, RowPrefix.HALF_MESSAGES.key(DECISION_ROW));
    }

    @Override
    public void reload() {
        prepared.reload();
        decisions.reload();
        byte[] row = rows.get(COUNTS);
        counts = row == null ? new Counts(0, 0) : new Counts(new Decoder(row).i64(), Decoder.lastI64(row));
    }

    // ---- changes

    public void apply(HalfChange change, long entryMs) {
        HalfState state = state(change.id());
        if (change instanceof HalfChange.Prepare it && state.phase() == Phase.UNKNOWN) {
            rows.insert(stateKey(it.id()), new HalfState(Phase.PREPARED, it.offset()).encode());
            long firstCheckMs = it.preparedMs() + it.policy().afterMs();
            add(new PreparedRow(
                    it.id(), it.offset(), it.bytes(), it.crc(), it.preparedMs(), it.policy(), 0, firstCheckMs));
        } else if (change instanceof HalfChange.Decide it && !state.decided()) {
            decide(it, entryMs);
        }
    }

    private void decide(HalfChange.Decide decision, long entryMs) {
        PreparedRow row = find(decision.id());
        if (row != null) {
            remove(row);
        }
        Phase phase = decision.committed() ? Phase.COMMITTED : Phase.ROLLED_BACK;
        rows.put(stateKey(decision.id()), new HalfState(phase, decision.offset()).encode());
        decisions.insert(
                decisions.key().i64(Math.max(0, entryMs)).i64(decision.offset()),
                HalfCodec.id(decision.id(), new Encoder()).toArray());
    }

    /** Returns the undecided messages that the command changed, for {@link #changed}. */
    public ByteBuffer apply(HalfCommand command) {
        List<PreparedRow> changed = new ArrayList<>();
        if (command instanceof HalfCommand.Offer offer) {
            offer(offer, changed);
        } else if (command instanceof HalfCommand.Postpone answer) {
            PreparedRow row = find(answer.id());
            if (row != null && !row.dead() && row.checks() == answer.checks()) {
                changed.add(reschedule(
                        row, row.checks() + 1, answer.nowMs() + row.policy().intervalMs()));
            }
        } else if (command instanceof HalfCommand.Recheck recheck) {
            PreparedRow row = find(recheck.id());
            if (row != null) {
                changed.add(reschedule(row, 0, recheck.nowMs()));
            }
        } else if (command instanceof HalfCommand.Forget forget) {
            forget(forget);
        }
        return ByteBuffer.wrap(new Encoder().list(changed, PreparedRow::encode).toArray());
    }

    /** Decodes the reply of {@link #apply(HalfCommand)}. */
    public static List<PreparedRow> changed(ByteBuffer reply) {
        return new Decoder(reply.duplicate()).list(PreparedRow::decode);
    }

    private void offer(HalfCommand.Offer offer, List<PreparedRow> offered) {
        long bytes = 0;
        for (Row due : checks(offer.group(), offer.nowMs(), Math.max(0, offer.messagesMax()))) {
            PreparedRow row = at(Decoder.lastI64(due.key()));
            bytes += row.bytes();
            if (bytes > offer.bytesMax() && !offered.isEmpty()) {
                return;
            }
            offered.add(
                    reschedule(row, row.checks(), offer.nowMs() + row.policy().intervalMs()));
        }
    }

    private void forget(HalfCommand.Forget forget) {
        for (Row decision : decisions.below(forget.beforeMs(), Math.max(0, forget.decisionsMax()))) {
            rows.delete(new Encoder(STATES).raw(decision.value()).toArray());
            rows.delete(decision.key());
        }
    }

    /** Rolls back messages whose payloads are gone. Only an explicit trim causes that: retention stops at {@link #firstHeldOffset}. */
    @Override
    public void trimmed(long logStart, long entryMs) {
        while (firstHeldOffset().orElse(logStart) < logStart) {
            PreparedRow row = at(prepared.first());
            decide(new HalfChange.Decide(row.id(), row.offset(), false), entryMs);
        }
    }

    private PreparedRow reschedule(PreparedRow row, int checks, long nextCheckMs) {
        PreparedRow next = row.withChecks(checks, nextCheckMs);
        remove(row);
        add(next);
        return next;
    }

    private void add(PreparedRow row) {
        prepared.insert(
                prepared.key().i64(row.offset()), row.encode(new Encoder()).toArray());
        if (!row.dead()) {
            rows.insert(checkKey(row), NOTHING);
        }
        count(row, 1);
    }

    private void remove(PreparedRow row) {
        prepared.delete(prepared.key().i64(row.offset()));
        if (!row.dead()) {
            rows.delete(checkKey(row));
        }
        count(row, -1);
    }

    private void count(PreparedRow row, int change) {
        Counts old = counts;
        Counts next = row.dead()
                ? new Counts(old.pending(), old.dead() + change)
                : new Counts(old.pending() + change, old.dead());
        rows.put(COUNTS, new Encoder().i64(next.pending()).i64(next.dead()).toArray());
        counts = next;
    }

    // ---- reads

    public HalfState state(HalfMessageId id) {
        byte[] row = rows.get(stateKey(id));
        return row == null ? HalfState.UNKNOWN : HalfState.decode(row);
    }

    /** Returns null unless the message is undecided. */
    public @Nullable PreparedRow find(HalfMessageId id) {
        synchronized (rows) {
            HalfState state = state(id);
            return state.phase() == Phase.PREPARED ? at(state.offset()) : null;
        }
    }

    /** Returns the first undecided messages that are stored at or after the offset. */
    public List<PreparedRow> from(long offset, int max) {
        synchronized (rows) {
            return prepared.scan(prepared.key().i64(offset), max).stream()
                    .map(row -> PreparedRow.decode(new Decoder(row.value())))
                    .toList();
        }
    }

    /** Returns since when a check of the group has been due; empty if none is. */
    public OptionalLong dueSinceMs(String group, long nowMs) {
        return checks(group, nowMs, 1).stream()
                .mapToLong(row -> new Decoder(row.key(), row.key().length - 2 * Long.BYTES).i64())
                .findFirst();
    }

    /** The time of the oldest remembered decision; {@code Long.MAX_VALUE} if there is none. */
    public long firstDecisionMs() {
        synchronized (rows) {
            return decisions.first();
        }
    }

    /** The first offset at which an undecided payload is stored. */
    @Override
    public OptionalLong firstHeldOffset() {
        synchronized (rows) {
            return counts.isZero() ? OptionalLong.empty() : OptionalLong.of(prepared.first());
        }
    }

    /** Does not wait for an entry to be applied. */
    public Counts counts() {
        return counts;
    }

    private PreparedRow at(long offset) {
        byte[] row = prepared.get(prepared.key().i64(offset));
        if (row == null) {
            throw new IllegalStateException("No half message is stored at offset " + offset + ".");
        }
        return PreparedRow.decode(new Decoder(row));
    }

    private List<Row> checks(String group, long dueMs, int max) {
        byte[] prefix = new Encoder(CHECKS).text(group).toArray();
        return rows.scan(prefix, new Encoder(prefix).i64(Math.max(0, dueMs + 1)).toArray(), max);
    }

    static byte[] stateKey(HalfMessageId id) {
        return HalfCodec.id(id, new Encoder(STATES)).toArray();
    }

    static byte[] checkKey(PreparedRow row) {
        return new Encoder(CHECKS)
                .text(row.id().group())
                .i64(row.nextCheckMs())
                .i64(row.offset())
                .toArray();
    }
}
