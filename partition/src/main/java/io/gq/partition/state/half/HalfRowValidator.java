package io.gq.partition.state.half;

import io.gq.core.half.HalfMessageId;
import io.gq.partition.state.half.HalfState.Phase;
import io.gq.partition.table.Decoder;
import io.gq.partition.table.Row;
import io.gq.partition.table.RowPrefix;
import io.gq.partition.table.RowValidation;
import io.gq.partition.table.Rows;
import java.util.Arrays;
import java.util.function.Predicate;

/** Checks loaded rows against the layout of {@link HalfMessageTable}. */
public record HalfRowValidator(RowValidation validation) {

    private static final String PENDING = "pending half messages";
    private static final String DEAD = "dead half messages";

    public void check(Row row) {
        Decoder key = new Decoder(row.key(), 1);
        Decoder value = new Decoder(row.value());
        switch (key.u8()) {
            case HalfMessageTable.COUNTS_ROW -> {
                validation.requireSizes(row, 2, 2 * Long.BYTES);
                validation.balance(PENDING, value.i64());
                validation.balance(DEAD, value.i64());
            }
            case HalfMessageTable.STATE_ROW -> {
                HalfMessageId id = HalfCodec.id(key);
                HalfState state = HalfState.decode(row.value());
                validation.require(state.phase() != Phase.UNKNOWN, "a prepared or decided message");
                if (state.phase() == Phase.PREPARED) {
                    requirePrepared(state.offset(), prepared -> prepared.id().equals(id));
                }
            }
            case HalfMessageTable.PREPARED_ROW -> {
                PreparedRow prepared = PreparedRow.decode(value);
                validation.require(key.i64() == prepared.offset() && !key.hasRemaining(), "the message's offset");
                prepared(prepared);
            }
            case HalfMessageTable.CHECK_ROW ->
                requirePrepared(
                        Decoder.lastI64(row.key()),
                        prepared -> !prepared.dead() && Arrays.equals(HalfMessageTable.checkKey(prepared), row.key()));
            case HalfMessageTable.DECISION_ROW -> {
                validation.require(row.key().length == 2 + 2 * Long.BYTES, "a time and an offset");
                HalfMessageId id = HalfCodec.id(value);
                validation.requireOfTable(rows -> state(rows, id).phase() != Phase.PREPARED, "a decided message");
            }
            default -> {}
        }
    }

    private void prepared(PreparedRow row) {
        validation.requireOffsets(row.offset(), row.offset() + 1);
        validation.requireOfTable(
                rows -> state(rows, row.id()).equals(new HalfState(Phase.PREPARED, row.offset()))
                        && (row.dead() || rows.get(HalfMessageTable.checkKey(row)) != null),
                "the message's state and next check");
        validation.balance(row.dead() ? DEAD : PENDING, -1);
    }

    private void requirePrepared(long offset, Predicate<PreparedRow> matches) {
        validation.requireOfTable(
                rows -> {
                    byte[] row = rows.get(RowPrefix.HALF_MESSAGES
                            .encoder(HalfMessageTable.PREPARED_ROW)
                            .i64(offset)
                            .toArray());
                    return row != null && matches.test(PreparedRow.decode(new Decoder(row)));
                },
                "a matching undecided message");
    }

    private static HalfState state(Rows rows, HalfMessageId id) {
        byte[] row = rows.get(HalfMessageTable.stateKey(id));
        return row == null ? HalfState.UNKNOWN : HalfState.decode(row);
    }
}
