package io.gq.partition.state.delay;

import io.gq.partition.table.Decoder;
import io.gq.partition.table.Encoder;
import io.gq.partition.table.OrderedRows;
import io.gq.partition.table.RowPrefix;
import io.gq.partition.table.Rows;
import java.util.List;

/**
 * The firings of named schedules that this partition has appended, for as long as partition 0 may send them again.
 *
 * <pre>
 *   n 2                 confirmedBelow i64
 *   n 3 sequence i64    empty
 * </pre>
 */
final class ReceivedFirings {

    // The second byte of a key.
    static final int CONFIRMED_ROW = 2;
    static final int SEQUENCE_ROW = 3;

    private static final byte[] CONFIRMED = RowPrefix.SCHEDULES.key(CONFIRMED_ROW);
    /** More than one entry adds, so that a backlog shrinks. */
    private static final int SWEEP_MAX = 10_000;

    private final Rows rows;
    private final OrderedRows sequences;

    ReceivedFirings(Rows rows) {
        this.rows = rows;
        sequences = new OrderedRows(rows, RowPrefix.SCHEDULES.key(SEQUENCE_ROW));
    }

    void reload() {
        sequences.reload();
    }

    void add(List<Long> received, long confirmedBelow) {
        long floor = Math.max(confirmedBelow, confirmedBelow());
        rows.put(CONFIRMED, new Encoder().i64(floor).toArray());
        sequences.below(floor, SWEEP_MAX).forEach(row -> rows.delete(row.key()));
        received.forEach(sequence -> sequences.insert(sequences.key().i64(sequence), new byte[0]));
    }

    boolean contains(long sequence) {
        return sequence < confirmedBelow() || sequences.get(sequences.key().i64(sequence)) != null;
    }

    private long confirmedBelow() {
        byte[] row = rows.get(CONFIRMED);
        return row == null ? 0 : Decoder.lastI64(row);
    }
}
