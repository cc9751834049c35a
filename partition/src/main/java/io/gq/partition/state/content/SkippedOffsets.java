package io.gq.partition.state.content;

import io.gq.core.QueueId;
import io.gq.partition.table.Decoder;
import io.gq.partition.table.Encoder;
import io.gq.partition.table.Row;
import io.gq.partition.table.RowPrefix;
import io.gq.partition.table.Rows;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The offset ranges that queues do not deliver: duplicates, delayed records at their original offsets, and records redriven for another
 * queue. Each range stores a running total, so counting the skipped offsets in a backlog takes one lookup.
 *
 * <pre>
 *   g            end i64, total i64
 *   g to i64     from i64, totalBefore i64, duplicate u8, and for a redriven record: queue u128
 * </pre>
 */
final class SkippedOffsets {

    private static final byte[] HEAD = RowPrefix.SKIPPED_OFFSETS.key();
    private static final byte[] END = Rows.after(HEAD);

    private final Rows rows;
    private long end;
    private long total;

    /** @param owner the only queue that delivers the range; such ranges are not counted */
    record Range(
            long from,
            long to,
            long totalBefore,
            boolean duplicate,
            @Nullable QueueId owner) {}

    SkippedOffsets(Rows rows) {
        this.rows = rows;
    }

    static Row restored(Row row, UnaryOperator<QueueId> queueIds) {
        int ownerAt = 2 * Long.BYTES + 1;
        if (RowPrefix.of(row) != RowPrefix.SKIPPED_OFFSETS || row.value().length <= ownerAt) {
            return row;
        }
        QueueId owner = queueIds.apply(new QueueId(new Decoder(row.value(), ownerAt).uuid()));
        return new Row(
                row.key(),
                new Encoder(Arrays.copyOf(row.value(), ownerAt))
                        .uuid(owner.value())
                        .toArray());
    }

    void reload() {
        byte[] head = rows.get(HEAD);
        end = head == null ? 0 : new Decoder(head).i64();
        total = head == null ? 0 : Decoder.lastI64(head);
    }

    /** Adds a range behind all others. */
    void add(long from, long to, boolean duplicate, @Nullable QueueId owner) {
        Range last = from == end ? ceiling(from - 1) : null;
        Encoder row = new Encoder();
        if (last != null && last.duplicate() == duplicate && Objects.equals(last.owner(), owner)) {
            rows.delete(key(end));
            row.i64(last.from()).i64(last.totalBefore());
        } else {
            row.i64(from).i64(total);
        }
        row.flag(duplicate);
        rows.put(key(to), (owner == null ? row : row.uuid(owner.value())).toArray());
        end = to;
        total += owner == null ? to - from : 0;
        rows.put(HEAD, new Encoder().i64(end).i64(total).toArray());
    }

    /** Returns the range that contains the offset, or else the next one. */
    @Nullable
    Range ceiling(long offset) {
        Row row = offset >= end ? null : rows.first(key(offset + 1), END);
        if (row == null) {
            return null;
        }
        Decoder in = new Decoder(row.value());
        return new Range(
                in.i64(),
                Decoder.lastI64(row.key()),
                in.i64(),
                in.flag(),
                in.hasRemaining() ? new QueueId(in.uuid()) : null);
    }

    long countFrom(long offset) {
        Range range = ceiling(offset);
        return range == null
                ? 0
                : total - range.totalBefore() - (range.owner() == null ? Math.max(0, offset - range.from()) : 0);
    }

    void trimmed(long logStart) {
        Range first = ceiling(0);
        if (first != null && first.to() <= logStart) {
            rows.deleteRange(key(0), key(logStart + 1));
        }
    }

    private static byte[] key(long to) {
        return new Encoder(HEAD).i64(to).toArray();
    }
}
