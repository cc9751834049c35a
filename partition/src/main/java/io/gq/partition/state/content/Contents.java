package io.gq.partition.state.content;

import io.gq.partition.table.Encoder;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The contents of an entry's batches, to be remembered.
 *
 * <pre>
 *   forgetBeforeMs i64, batches i32, then each: offset i64, high i64, low i64
 * </pre>
 *
 * Where high and low are both 0, the record has the id of an earlier one.
 *
 * @param forgetBeforeMs what entries made earlier than that brought is forgotten
 */
public record Contents(long forgetBeforeMs, List<Placed> batches) {

    public static final Contents NONE = new Contents(Long.MIN_VALUE, List.of());

    /** Of each. */
    public static final int PLACED_BYTES = 3 * Long.BYTES;

    /** @param offset of the batch's first record */
    public record Placed(long offset, Content content) {}

    public Contents {
        batches = List.copyOf(batches);
    }

    public boolean isEmpty() {
        return batches.isEmpty();
    }

    public Encoder encode(Encoder out) {
        return out.i64(forgetBeforeMs)
                .list(batches, (batch, to) -> batch.content().encode(to.i64(batch.offset())));
    }

    /**
     * Reads what {@link #encode} wrote, from the buffer's position, which moves behind it.
     *
     * @throws IllegalArgumentException where the bytes are none
     */
    public static Contents decode(ByteBuffer in) {
        long forgetBeforeMs = in.getLong();
        int count = in.getInt();
        if (count < 0 || count > in.remaining() / PLACED_BYTES) {
            throw new IllegalArgumentException("contents: " + count + " in " + in.remaining() + " bytes");
        }
        List<Placed> batches = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            batches.add(new Placed(in.getLong(), new Content(in.getLong(), in.getLong())));
        }
        return new Contents(forgetBeforeMs, batches);
    }
}
