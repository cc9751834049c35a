package io.gq.partition.state.queue;

import io.gq.partition.table.Decoder;
import io.gq.partition.table.Encoder;
import io.gq.partition.table.Row;
import io.gq.partition.table.Rows;
import java.util.Objects;

/**
 * Moves a queue through its backlog. If the queue has an end, its redriven letters are appended beyond it, among records that it must not
 * deliver. The head then holds the current range of offsets, and each further range is a row, which moves into the head when the current
 * one is used up. No two ranges are adjacent, so no step spans two.
 */
record BacklogRanges(Rows rows, QueueKeys keys, QueueHead head) {

    void advance(long next) {
        head.next = next;
        while (head.next >= head.end && head.redriven > 0) {
            Row first = Objects.requireNonNull(rows.first(keys.redriven));
            OffsetRange range = decode(first);
            rows.delete(first.key());
            head.redriven -= range.size();
            head.next = Math.max(head.next, range.from());
            head.end = range.to();
        }
    }

    /** Adds the last record of the log to the backlog. */
    void addRedriven(long offset) {
        if (!head.hasEnd()) {
            return;
        }
        if (head.next >= head.end) {
            head.next = offset;
            head.end = offset + 1;
        } else if (offset == head.end) {
            head.end++;
        } else {
            byte[] adjacentKey = QueueKeys.of(keys.redriven, offset);
            byte[] adjacent = rows.get(adjacentKey);
            if (adjacent != null) {
                rows.delete(adjacentKey);
            }
            rows.insert(
                    QueueKeys.of(keys.redriven, offset + 1),
                    adjacent == null ? new Encoder().i64(offset).toArray() : adjacent);
            head.redriven++;
        }
    }

    boolean contains(long offset) {
        if (offset < head.end || head.redriven == 0) {
            return offset >= head.next && offset < head.end;
        }
        return rows.scan(Rows.after(QueueKeys.of(keys.redriven, offset)), Rows.after(keys.redriven), 1).stream()
                .anyMatch(row -> decode(row).from() <= offset);
    }

    static OffsetRange decode(Row row) {
        return new OffsetRange(new Decoder(row.value()).i64(), Decoder.lastI64(row.key()));
    }
}
