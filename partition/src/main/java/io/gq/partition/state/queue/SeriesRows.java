package io.gq.partition.state.queue;

import io.gq.partition.state.queue.Delivery.State;
import io.gq.partition.table.Decoder;
import io.gq.partition.table.Encoder;
import io.gq.partition.table.Row;
import io.gq.partition.table.Rows;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Stores for each debounced series the job that a newer one would supersede, until that job is leased or ends. A second row names the job that
 * runs for all that were superseded. It belongs to the last of them, whose own row is swept last.
 */
record SeriesRows(Rows rows, QueueKeys keys) {

    /** @param firstMs the log time at which the job at {@code firstOffset} began the series */
    record Unstarted(long offset, long firstOffset, long firstMs) {

        static Unstarted decode(byte[] row) {
            Decoder in = new Decoder(row);
            return new Unstarted(in.i64(), in.i64(), in.i64());
        }
    }

    @Nullable
    Unstarted get(UUID series) {
        byte[] row = rows.get(key(series));
        return row == null ? null : Unstarted.decode(row);
    }

    /** The series must have no row. */
    void add(UUID series, Unstarted job) {
        rows.insert(
                key(series),
                new Encoder()
                        .i64(job.offset())
                        .i64(job.firstOffset())
                        .i64(job.firstMs())
                        .toArray());
    }

    void superseded(UUID series, Unstarted job, String successorId) {
        Row earlier = successorRow(series, job.firstOffset());
        if (earlier != null) {
            rows.delete(earlier.key());
        }
        rows.insert(
                successorKey(series, job.offset()),
                new Encoder().i64(job.firstOffset()).text(successorId).toArray());
    }

    /** Returns the id of the newest job that has taken the place of a superseded one, or null if that is no longer known. */
    @Nullable
    String newestSuccessor(UUID series, long offset) {
        Row row = successorRow(series, offset);
        return row == null ? null : new Decoder(row.value(), Long.BYTES).text();
    }

    private @Nullable Row successorRow(UUID series, long offset) {
        Row row = rows.first(successorKey(series, offset), successorKey(series, Long.MAX_VALUE));
        return row != null && new Decoder(row.value()).i64() <= offset ? row : null;
    }

    private byte[] successorKey(UUID series, long offset) {
        return new Encoder(keys.successors).uuid(series).i64(offset).toArray();
    }

    /** Follows the replacement of a record's row; null stands for none. */
    void moved(long offset, Delivery before, @Nullable Delivery after) {
        Series series = before.mark().series();
        if (series != null && after == null && rows.get(successorKey(series.id(), offset)) != null) {
            rows.delete(successorKey(series.id(), offset));
        }
        if (series == null
                || !State.UNLEASED.contains(before.state())
                || (after != null
                        && State.UNLEASED.contains(after.state())
                        && series.equals(after.mark().series()))) {
            return;
        }
        Unstarted job = get(series.id());
        if (job != null && job.offset() == offset) {
            rows.delete(key(series.id()));
        }
    }

    private byte[] key(UUID series) {
        return new Encoder(keys.series).uuid(series).toArray();
    }
}
