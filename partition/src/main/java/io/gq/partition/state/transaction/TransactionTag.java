package io.gq.partition.state.transaction;

import io.gq.partition.table.Decoder;
import io.gq.partition.table.Encoder;
import java.util.List;

/**
 * The part that a batch plays in a transaction. It is stored in the entry's command, because applying an entry reads no payload.
 *
 * @param number assigned by the coordinator; it rises with each transaction of a producer
 * @param transactionalId empty except in the transaction's first batch
 */
public record TransactionTag(Kind kind, long producerId, long number, String transactionalId) {

    /** Stored by ordinal: add constants only at the end. */
    public enum Kind {
        RECORDS,
        COMMIT,
        ABORT
    }

    private static final List<Kind> KINDS = List.of(Kind.values());

    public TransactionTag {
        if (producerId < 0 || number < 0) {
            throw new IllegalArgumentException(
                    "producerId: " + producerId + ", transaction number: " + number + " (expected: >= 0)");
        }
    }

    public static TransactionTag marker(long producerId, long number, boolean commit) {
        return new TransactionTag(commit ? Kind.COMMIT : Kind.ABORT, producerId, number, "");
    }

    public boolean isMarker() {
        return kind != Kind.RECORDS;
    }

    /** Whether this is a marker that ends the transaction. One that arrives again during a later transaction does not. */
    public boolean ends(long transactionNumber) {
        return isMarker() && transactionNumber <= number;
    }

    @SuppressWarnings("EnumOrdinal") // the order of the constants is part of the format
    public byte[] encode() {
        return new Encoder()
                .u8(kind.ordinal())
                .i64(producerId)
                .i64(number)
                .text(transactionalId)
                .toArray();
    }

    public static TransactionTag decode(Decoder in) {
        return new TransactionTag(in.constant(KINDS), in.i64(), in.i64(), in.text());
    }
}
