package io.gq.partition.state.transaction;

import io.gq.partition.table.Decoder;
import io.gq.partition.table.Encoder;

/**
 * A transaction that has records in a partition, but no marker yet.
 *
 * @param records how many it has in this partition
 */
public record OpenTransaction(
        String transactionalId, long producerId, short epoch, long number, long firstOffset, long records) {

    OpenTransaction plus(int moreRecords) {
        return new OpenTransaction(transactionalId, producerId, epoch, number, firstOffset, records + moreRecords);
    }

    byte[] encode() {
        return new Encoder()
                .text(transactionalId)
                .i64(producerId)
                .i32(epoch)
                .i64(number)
                .i64(firstOffset)
                .i64(records)
                .toArray();
    }

    static OpenTransaction decode(byte[] row) {
        Decoder in = new Decoder(row);
        return new OpenTransaction(in.text(), in.i64(), (short) in.i32(), in.i64(), in.i64(), in.i64());
    }
}
