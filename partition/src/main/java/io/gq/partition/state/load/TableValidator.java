package io.gq.partition.state.load;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.UnsupportedVersionException;
import io.gq.partition.state.delay.DelayRowValidator;
import io.gq.partition.state.half.HalfRowValidator;
import io.gq.partition.state.queue.QueueRowValidator;
import io.gq.partition.state.route.RouteRowValidator;
import io.gq.partition.state.transaction.TransactionTable;
import io.gq.partition.table.Decoder;
import io.gq.partition.table.Row;
import io.gq.partition.table.RowPrefix;
import io.gq.partition.table.RowValidation;
import io.gq.partition.table.Rows;
import java.nio.BufferUnderflowException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

/**
 * Checks the rows that a loader sends. Replicas rely on the rules of their tables, and stop if one is broken, so the leader checks each row
 * before it proposes it, and all rows together before it completes the partition. Rows that no table reads are ignored.
 */
public final class TableValidator {

    private static final int PAGE = 256;
    private static final int KEY_BYTES_SHOWN = 40;
    private static final int CONTENT_BYTES = 2 * Long.BYTES;
    private static final int SKIPPED_BYTES = 2 * Long.BYTES + 1;

    private final RowValidation validation;
    private final QueueRowValidator queues;
    private final DelayRowValidator delays;

    private TableValidator(RowValidation validation, DelayRowValidator.Payloads payloads) {
        this.validation = validation;
        this.queues = new QueueRowValidator(validation);
        this.delays = new DelayRowValidator(validation, payloads);
    }

    /** Checks one row by itself, and throws what a {@link Decoder} throws if it is invalid. */
    static void checkAlone(Row row, long endOffset) {
        new TableValidator(new RowValidation(null, endOffset), (from, to, bytes) -> true).check(row);
    }

    /**
     * Reads a whole table, which must not change meanwhile.
     *
     * @throws BrokerException INVALID_REQUEST if its rows contradict each other or the log
     */
    public static void checkAll(Rows table, long endOffset, DelayRowValidator.Payloads payloads) {
        TableValidator pass = new TableValidator(new RowValidation(table, endOffset), payloads);
        byte[] end = {(byte) 0xff};
        byte[] key = {};
        try {
            for (List<Row> page = table.scan(key, end, PAGE);
                    !page.isEmpty();
                    page = table.scan(Arrays.copyOf(key, key.length + 1), end, PAGE)) {
                for (Row row : page) {
                    key = row.key();
                    pass.check(row);
                }
            }
            key = new byte[0];
            pass.validation.finish();
        } catch (IllegalArgumentException
                | BufferUnderflowException
                | IndexOutOfBoundsException
                | UnsupportedVersionException e) {
            String place = key.length == 0
                    ? ""
                    : " at key " + HexFormat.of().formatHex(key, 0, Math.min(KEY_BYTES_SHOWN, key.length));
            throw new BrokerException(
                    ErrorCode.INVALID_REQUEST,
                    "The table rows are inconsistent" + place + " (" + e.getMessage()
                            + "). Delete the topic, and load it from another source or without its tables.",
                    e);
        }
    }

    private void check(Row row) {
        RowPrefix prefix = RowPrefix.of(row);
        if (prefix == null) {
            return;
        }
        switch (prefix.owner()) {
            case QUEUES -> queues.check(row);
            case DELAYS -> delays.check(row);
            case HALF_MESSAGES -> new HalfRowValidator(validation).check(row);
            case ROUTES -> new RouteRowValidator(validation).check(row);
            case IDS -> ids(prefix, row);
            case TRANSACTIONS -> transaction(row);
            case RAFT_GROUP -> {}
        }
    }

    private void ids(RowPrefix prefix, Row row) {
        switch (prefix) {
            case ID_HEAD -> validation.requireSizes(row, 1, 3 * Long.BYTES);
            case ID_HOLDERS -> validation.requireSizes(row, 1 + CONTENT_BYTES, 2 * Long.BYTES);
            case ID_EXPIRY ->
                validation.require(
                        row.key().length == 2 + 2 * Long.BYTES
                                && row.value().length % (CONTENT_BYTES + Long.BYTES) == 0,
                        "a list of ids");
            default -> skipped(row);
        }
    }

    private void skipped(Row row) {
        if (row.key().length == 1) {
            validation.requireSizes(row, 1, 2 * Long.BYTES);
            validation.requireOffsets(0, new Decoder(row.value()).i64());
        } else {
            validation.requireSizes(
                    row, 1 + Long.BYTES, SKIPPED_BYTES + (row.value().length > SKIPPED_BYTES ? 2 * Long.BYTES : 0));
            validation.requireOffsets(new Decoder(row.value()).i64(), Decoder.lastI64(row.key()));
        }
    }

    private void transaction(Row row) {
        switch (new Decoder(row.key(), 1).u8()) {
            case TransactionTable.HEAD_ROW -> validation.requireSizes(row, 2, 3 * Long.BYTES);
            case TransactionTable.OPEN_ROW ->
                validation.require(row.key().length > 2, "the producer of an open transaction");
            case TransactionTable.ABORTED_BY_PRODUCER_ROW ->
                validation.requireSizes(row, 2 + 2 * Long.BYTES, Long.BYTES);
            case TransactionTable.ABORTED_BY_MARKER_ROW -> validation.requireSizes(row, 2 + Long.BYTES, 2 * Long.BYTES);
            default -> {}
        }
    }
}
