package io.gq.partition.state.delay;

import io.gq.partition.table.Encoder;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * What an entry changes about the batches that wait.
 *
 * <pre>
 *   ended i32, begun i32, then each, the ended ones first: dueMs i64, offset i64, records i32
 * </pre>
 *
 * @param ended wait no longer, or not as they did
 * @param begun wait from now on
 */
public record Delays(List<DelayedBatch> ended, List<DelayedBatch> begun) {

    public static final Delays NONE = new Delays(List.of(), List.of());

    private static final int BATCH_BYTES = 2 * Long.BYTES + Integer.BYTES;

    public Delays {
        ended = List.copyOf(ended);
        begun = List.copyOf(begun);
    }

    public boolean isEmpty() {
        return ended.isEmpty() && begun.isEmpty();
    }

    public Encoder encode(Encoder out) {
        ByteBuffer batches = ByteBuffer.allocate((ended.size() + begun.size()) * BATCH_BYTES);
        ended.forEach(batch -> encode(batch, batches));
        begun.forEach(batch -> encode(batch, batches));
        return out.i32(ended.size()).i32(begun.size()).raw(batches.array());
    }

    public static void encode(DelayedBatch batch, ByteBuffer out) {
        out.putLong(batch.dueMs()).putLong(batch.offset()).putInt(batch.records());
    }

    public static DelayedBatch batch(ByteBuffer in) {
        DelayedBatch batch = new DelayedBatch(in.getLong(), in.getLong(), in.getInt());
        if (batch.offset() < 0 || batch.records() < 1) {
            throw new IllegalArgumentException("delayed: " + batch + " (expected: records at an offset from 0 on)");
        }
        return batch;
    }

    /**
     * Reads what {@link #encode} wrote, from the buffer's position, which moves behind it.
     *
     * @throws IllegalArgumentException where the bytes are none
     */
    public static Delays decode(ByteBuffer in) {
        int ended = in.getInt();
        int begun = in.getInt();
        if (ended < 0 || begun < 0 || (long) ended + begun > in.remaining() / BATCH_BYTES) {
            throw new IllegalArgumentException(
                    "delays: " + ended + " ended, " + begun + " begun in " + in.remaining() + " bytes");
        }
        return new Delays(batches(ended, in), batches(begun, in));
    }

    private static List<DelayedBatch> batches(int count, ByteBuffer in) {
        List<DelayedBatch> batches = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            batches.add(batch(in));
        }
        return batches;
    }
}
