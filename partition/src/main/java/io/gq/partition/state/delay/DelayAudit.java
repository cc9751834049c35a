package io.gq.partition.state.delay;

import io.gq.partition.table.Decoder;
import io.gq.partition.table.Encoder;
import io.gq.partition.table.Row;
import io.gq.partition.table.RowAudit;
import io.gq.partition.table.RowPrefix;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;

/** Checks loaded rows against the layouts of {@link DelayIndex}, {@link StoredBatches} and {@link ReceivedFirings}. */
public record DelayAudit(RowAudit audit, Payloads payloads) {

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
                audit.require(row.key().length == 1 + Long.BYTES, "an id");
                entry(row, key.i64());
            }
            case DELAYS_BY_DUE -> {
                DelayEntry entry = DelayEntry.decode(new Decoder(row.value()));
                audit.require(
                        key.i64() == entry.dueMs() && key.i64() == entry.id() && !key.hasRemaining(),
                        "the entry's due time and id");
                audit.requireRow(() -> RowPrefix.DELAYS_BY_ID.encoder().i64(entry.id()), row.value(), COUNTERPART);
            }
            case DELAYS_BY_LOCATION -> {
                audit.requireSizes(row, 1 + 2 * Long.BYTES, 0);
                location(key.i64(), key.i64());
            }
            case SCHEDULES -> schedule(row, key);
            default -> counted(row, key);
        }
    }

    private void entry(Row row, long id) {
        DelayEntry entry = DelayEntry.decode(new Decoder(row.value()));
        audit.require(entry.id() == id && entry.bytes() >= 0, "the entry's id and a size >= 0");
        audit.require(entry.named() == null || entry.named().partition() >= 0, "a partition >= 0");
        audit.requireOffsets(id, id + 1);
        audit.requireOffsets(entry.storedAt(), entry.storedAt() + 1);
        audit.requireRow(
                () -> RowPrefix.DELAYS_BY_DUE.encoder().i64(entry.dueMs()).i64(id), row.value(), COUNTERPART);
        audit.requireRow(
                () -> RowPrefix.DELAYS_BY_LOCATION
                        .encoder()
                        .i64(entry.storedAt())
                        .i64(id),
                new byte[0],
                COUNTERPART);
        audit.balance(ENTRIES, -1);
        audit.balance(MEMBERS, -weight(entry.batches().member()));
        audit.balance(COMPLETIONS, -weight(entry.batches().awaited()));
        audit.balance(SCHEDULES, entry.recurring() ? -1 : 0);
    }

    /** These rows are in the order of the log, so each batch is read once. */
    private void location(long storedAt, long id) {
        audit.requireOfTable(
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
            case 0 -> audit.require(row.value().length == Long.BYTES, "the id of a schedule");
            case 2 -> audit.requireSizes(row, 2, Long.BYTES);
            case 1, 3 -> audit.requireSizes(row, 2 + Long.BYTES, 0);
            case 4 -> {
                long weight = weight(key.text());
                Decoder counts = new Decoder(row.value());
                audit.balance(MEMBERS, weight * counts.i64());
                audit.balance(COMPLETIONS, weight * counts.i64());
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
            audit.requireSizes(row, 2, 4 * Long.BYTES);
            audit.require(value.i64() >= 0, "a version >= 0");
            audit.balance(ENTRIES, value.i64());
            audit.balance(SCHEDULES, value.i64());
            return;
        }
        String counter = "records in delayed batches of kind " + set;
        int part = key.u8();
        if (part == 0) {
            audit.requireSizes(row, 3, Long.BYTES);
            audit.balance(counter, value.i64());
            return;
        }
        audit.require(row.value().length == BATCH_BYTES, "a delayed batch");
        DelayedBatch batch = Delays.batch(ByteBuffer.wrap(row.value()));
        long end = batch.offset() + batch.records();
        audit.requireOffsets(batch.offset(), end);
        Encoder byDue =
                RowPrefix.DELAY_BATCHES.encoder(set, 1).i64(batch.dueMs()).i64(batch.offset());
        Encoder byOffset = RowPrefix.DELAY_BATCHES.encoder(set, 2).i64(end - 1);
        audit.require(Arrays.equals(row.key(), (part == 1 ? byDue : byOffset).toArray()), "the key of its batch");
        audit.requireRow(() -> part == 1 ? byOffset : byDue, row.value(), COUNTERPART);
        if (part != 1) {
            audit.requireOfTable(rows -> payloads.hold(batch.offset(), end, 0), "a delayed batch at these offsets");
            audit.balance(counter, -batch.records());
        }
    }
}
