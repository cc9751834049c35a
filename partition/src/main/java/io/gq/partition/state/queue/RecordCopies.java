package io.gq.partition.state.queue;

import io.gq.core.record.RecordBatch;
import io.gq.partition.state.queue.Delivery.State;
import io.gq.partition.table.Encoder;
import io.gq.partition.table.Row;
import io.gq.partition.table.Rows;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the records of waiting jobs in rows, so that retention can delete the log beneath them. Records are copied in offset order, each as a
 * batch of its own, and in several parts if it is larger than an entry. Every open record below {@link QueueHead#copiedTo} has a complete
 * copy, and the record at that offset may have the start of one.
 */
record RecordCopies(Rows rows, QueueKeys keys, QueueHead head) {

    /** Adds a part to the copy of the first record that still needs the log. A first part replaces the others. */
    void add(QueueStep.CopyRecord part) {
        long offset = part.offset();
        byte[] bytes = new byte[part.bytes().remaining()];
        part.bytes().get(part.bytes().position(), bytes);
        if (part.position() == 0 && bytes.length >= RecordBatch.HEADER_BYTES) {
            deletePartial();
            head.copiedTo = offset;
        } else if (part.position() == 0 || part.position() != copiedBytes(offset, part.crc())) {
            return;
        }
        rows.insert(key(offset, part.position()), bytes);
        head.copyingBytes += bytes.length;
        head.workflowBytes += bytes.length;
        if (head.copyingBytes >= part.totalBytes()) {
            head.copiedTo = offset + 1;
            head.copyingBytes = 0;
        }
    }

    /** How much of this batch is stored. Another leader may have compressed the record differently. */
    int copiedBytes(long offset, int crc) {
        byte[] first = offset == head.copiedTo && head.copyingBytes > 0 ? rows.get(key(offset, 0)) : null;
        return first != null && crc(ByteBuffer.wrap(first)) == crc ? head.copyingBytes : 0;
    }

    static int crc(ByteBuffer batch) {
        return RecordBatch.at(batch, batch.position()).crc();
    }

    @Nullable
    ByteBuffer get(long offset) {
        List<Row> parts = offset < head.copiedTo ? parts(offset) : List.of();
        if (parts.isEmpty()) {
            return null;
        }
        ByteBuffer batch = ByteBuffer.allocate(
                parts.stream().mapToInt(part -> part.value().length).sum());
        parts.forEach(part -> batch.put(part.value()));
        return batch.flip();
    }

    /** Follows the replacement of a record's row; null stands for none. */
    void moved(long offset, Delivery before, @Nullable Delivery after) {
        if (offset > head.copiedTo
                || !State.OPEN.contains(before.state())
                || (after != null && State.OPEN.contains(after.state()))) {
            return;
        }
        if (offset < head.copiedTo) {
            delete(offset);
        } else {
            deletePartial();
        }
    }

    private void deletePartial() {
        if (head.copyingBytes > 0) {
            delete(head.copiedTo);
            head.copyingBytes = 0;
        }
    }

    private void delete(long offset) {
        for (Row part : parts(offset)) {
            rows.delete(part.key());
            head.workflowBytes -= part.value().length;
        }
    }

    /** Most copies have one part, which is much cheaper to read by its key than with a scan. */
    private List<Row> parts(long offset) {
        byte[] key = key(offset, 0);
        byte[] first = rows.get(key);
        if (first == null) {
            return List.of();
        }
        return first.length == RecordBatch.at(ByteBuffer.wrap(first), 0).sizeInBytes()
                ? List.of(new Row(key, first))
                : rows.scan(QueueKeys.of(keys.copies, offset), Integer.MAX_VALUE);
    }

    private byte[] key(long offset, int position) {
        return new Encoder(keys.copies).i64(offset).i32(position).toArray();
    }
}
