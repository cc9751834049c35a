package io.gq.partition.state.half;

import io.gq.core.half.CheckPolicy;
import io.gq.core.half.HalfMessageId;
import io.gq.partition.table.Decoder;
import io.gq.partition.table.Encoder;

/**
 * An undecided half message.
 *
 * @param offset of the batch that wraps its payload
 * @param bytes of the producer's batch
 * @param crc of the producer's batch, which tells a retry from another message with the same id
 * @param checks how many checks were answered with "unknown"
 */
public record PreparedRow(
        HalfMessageId id,
        long offset,
        int bytes,
        int crc,
        long preparedMs,
        CheckPolicy policy,
        int checks,
        long nextCheckMs) {

    /** Whether it has used up its checks and is a dead letter. */
    public boolean dead() {
        return checks >= policy.checksMax();
    }

    PreparedRow withChecks(int count, long nextMs) {
        return new PreparedRow(id, offset, bytes, crc, preparedMs, policy, count, nextMs);
    }

    Encoder encode(Encoder out) {
        HalfCodec.id(id, out).i64(offset).i32(bytes).i32(crc).i64(preparedMs);
        return HalfCodec.policy(policy, out).i32(checks).i64(nextCheckMs);
    }

    static PreparedRow decode(Decoder in) {
        return new PreparedRow(
                HalfCodec.id(in), in.i64(), in.i32(), in.i32(), in.i64(), HalfCodec.policy(in), in.i32(), in.i64());
    }
}
