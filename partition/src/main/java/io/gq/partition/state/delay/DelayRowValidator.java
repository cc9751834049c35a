package io.gq.partition.state.delay;

import io.gq.partition.table.Decoder;
import io.gq.partition.table.Encoder;
import io.gq.partition.table.Row;
import io.gq.partition.table.RowPrefix;
import io.gq.partition.table.RowValidation;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;

/** Checks loaded rows against the layouts of {@link DelayIndex}, {@link StoredBatches} and {@link ReceivedFirings}. */
public record DelayRowValidator(RowValidation validation, Payloads payloads) {

    private static final String ENTRIES = "delayed records";
    private static final String SCHEDULES = "schedules";
    private static final String MEMBERS = "delayed jobs by batch";
    private static final String COMPLETIONS = "completion jobs by batch";
    private static final String COUNTERPART = "the same delayed record in each index";
    private static final int BATCH_BYTES = 2 * Long.BYTES + Integer.BYTES;

    /** The log in which the delayed records wait. */
    public interface Payloads {
        /** Whether a half-open range of offsets is either trimmed or within one wrapped batch of at least this size. */
        boolean hold(long from, long to, long bytes);
    }

    public void check(Row row) {
        Decoder key = new Decoder(row.key(), 1);
        switch (Objects.requireNonNull(RowPrefix.of(row))) {
            case DELAYS_BY_ID -> {
                validation.require(row.key().length == 1 + Long.BYTES, "an id");
                entry(row, key.i64());
            }
            case DELAYS_BY_DUE -> {
                DelayEntry entry = DelayEntry.decode(new Decoder(row.value()));
                validation.require(
                        key.i64() == entry.dueMs() && key.i64() == entry.id() && !key.hasRemaining(),
                        "the entry's due time and id");
                validation.requireRow(() -> RowPrefix.DELAYS_BY_ID.encoder().i64(entry.id()), row.value(), COUNTERPART);
            }
            case DELAYS_BY_LOCATION -> {
                validation.requireSizes(row, 1 + 2 * Long.BYTES, 0);
                location(key.i64(), key.i64());
            }
            case SCHEDULES -> schedule(row, key);
            default -> counted(row, key);
        }
    }

    private void entry(Row row, long id) {
        DelayEntry entry = DelayEntry.decode(new Decoder(row.value()));
        validation.require(entry.id() == id && entry.bytes() >= 0, "the entry's id and a size >= 0");
        validation.require(entry.named() == null || entry.named().partition() >= 0, "a partition >= 0");
        validation.requireOffsets(id, id + 1);
        validation.requireOffsets(entry.storedAt(), entry.storedAt() + 1);
        validation.requireRow(
                () -> RowPrefix.DELAYS_BY_DUE.encoder().i64(entry.dueMs()).i64(id), row.value(), COUNTERPART);
        validation.requireRow(
                () -> RowPrefix.DELAYS_BY_LOCATION
                        .encoder()
                        .i64(entry.storedAt())
                        .i64(id),
                new byte[0],
                COUNTERPART);
        validation.balance(ENTRIES, -1);
        validation.balance(MEMBERS, -weight(entry.batches().member()));
        validation.balance(COMPLETIONS, -weight(entry.batches().awaited()));
        validation.balance(SCHEDULES, entry.recurring() ? -1 : 0);
    }

    /** These rows are in the order of the log, so each batch is read once. */
    private void location(long storedAt, long id) {
        validation.requireOfTable(
                rows -> {
                    byte[] row =
                            rows.get(RowPrefix.DELAYS_BY_ID.encoder().i64(id).toArray());
                    DelayEntry entry = row == null ? null : DelayEntry.decode(new Decoder(row));
                    if (entry == null || entry.storedAt() != storedAt) {
                        return false;
                    }
                    DelayEntry.Copy copy = entry.copy();
                    return copy == null
                            ? payloads.hold(storedAt, storedAt + 1, 0)
                            : copy.position() > 0
                                    && copy.length() > 0
                                    && payloads.hold(storedAt, storedAt + 1, (long) copy.position() + copy.length());
                },
                "a delayed record that is stored at this offset");
    }

    private void schedule(Row row, Decoder key) {
        switch (key.u8()) {
            case DelayIndex.NAME_ROW -> validation.require(row.value().length == Long.BYTES, "the id of a schedule");
            case ReceivedFirings.CONFIRMED_ROW -> validation.requireSizes(row, 2, Long.BYTES);
            case DelayIndex.UNCONFIRMED_ROW, ReceivedFirings.SEQUENCE_ROW ->
                validation.requireSizes(row, 2 + Long.BYTES, 0);
            case DelayIndex.JOB_BATCH_ROW -> {
                long weight = weight(key.text());
                Decoder counts = new Decoder(row.value());
                validation.balance(MEMBERS, weight * counts.i64());
                validation.balance(COMPLETIONS, weight * counts.i64());
            }
            default -> {}
        }
    }

    /** One weighted sum checks the counters of all batches. */
    private static long weight(String batch) {
        return batch.isEmpty() ? 0 : batch.hashCode() | 1;
    }

    private void counted(Row row, Decoder key) {
        int set = key.u8();
        Decoder value = new Decoder(row.value());
        if (set == 0) {
            validation.requireSizes(row, 2, 4 * Long.BYTES);
            validation.require(value.i64() >= 0, "a version >= 0");
            validation.balance(ENTRIES, value.i64());
            validation.balance(SCHEDULES, value.i64());
            return;
        }
        String counter = "records in delayed batches of kind " + set;
        int part = key.u8();
        if (part == 0) {
            validation.requireSizes(row, 3, Long.BYTES);
            validation.balance(counter, value.i64());
            return;
        }
        validation.require(row.value().length == BATCH_BYTES, "a delayed batch");
        DelayedBatch batch = Delays.batch(ByteBuffer.wrap(row.value()));
        long end = batch.offset() + batch.records();
        validation.requireOffsets(batch.offset(), end);
        Encoder byDue =
                RowPrefix.DELAY_BATCHES.encoder(set, 1).i64(batch.dueMs()).i64(batch.offset());
        Encoder byOffset = RowPrefix.DELAY_BATCHES.encoder(set, 2).i64(end - 1);
        validation.require(Arrays.equals(row.key(), (part == 1 ? byDue : byOffset).toArray()), "the key of its batch");
        validation.requireRow(() -> part == 1 ? byOffset : byDue, row.value(), COUNTERPART);
        if (part != 1) {
            validation.requireOfTable(
                    rows -> payloads.hold(batch.offset(), end, 0), "a delayed batch at these offsets");
            validation.balance(counter, -batch.records());
        }
    }
}
