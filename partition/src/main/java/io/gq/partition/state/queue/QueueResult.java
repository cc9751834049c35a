package io.gq.partition.state.queue;

import io.gq.partition.table.Decoder;
import io.gq.partition.table.Encoder;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The outcome of a {@link QueueCommand}.
 *
 * @param token of the leases that the entry granted
 * @param rejected for each step, the offsets that it did not fit
 */
public record QueueResult(long token, List<List<OffsetRange>> rejected) {

    /** Returns how many offsets the step with this index fitted. */
    public long accepted(int index, QueueStep.Ranged step) {
        long accepted = step.offsets().size();
        for (OffsetRange range : rejected.get(index)) {
            accepted -= range.size();
        }
        return accepted;
    }

    public ByteBuffer encode() {
        return ByteBuffer.wrap(write(new Encoder()).toArray());
    }

    public static QueueResult decode(ByteBuffer reply) {
        return read(new Decoder(reply.duplicate()));
    }

    /** Encodes the reply to an append that carried queue commands. */
    public static ByteBuffer encodeAll(List<QueueResult> results) {
        return ByteBuffer.wrap(new Encoder().list(results, QueueResult::write).toArray());
    }

    public static List<QueueResult> decodeAll(ByteBuffer reply) {
        return new Decoder(reply.duplicate()).list(QueueResult::read);
    }

    private Encoder write(Encoder out) {
        return out.i64(token).list(rejected, (ranges, to) -> to.list(ranges, OffsetRange::encode));
    }

    private static QueueResult read(Decoder in) {
        return new QueueResult(in.i64(), in.list(step -> step.list(OffsetRange::decode)));
    }
}
