package io.gq.partition.state.half;

import io.gq.core.UnsupportedVersionException;
import io.gq.core.half.CheckPolicy;
import io.gq.core.half.HalfMessageId;
import io.gq.partition.table.Decoder;
import io.gq.partition.table.Encoder;

/** What a batch of an append means for a half message. The leader has checked it, because an append cannot be rejected. */
public sealed interface HalfChange {

    /** The offset of a batch that the appender has not placed yet. */
    long UNASSIGNED = -1;

    HalfMessageId id();

    /** The offset of the batch. */
    long offset();

    /** Whether consumers see the batch. Otherwise it takes one offset. */
    default boolean appendsRecords() {
        return this instanceof Decide decision && decision.committed();
    }

    HalfChange at(long offset);

    Encoder encode(Encoder out);

    static HalfChange decode(Decoder in) {
        int kind = in.u8();
        return switch (kind) {
            case Prepare.KIND ->
                new Prepare(HalfCodec.id(in), in.i64(), in.i32(), in.i32(), in.i64(), HalfCodec.policy(in));
            case Decide.KIND -> new Decide(HalfCodec.id(in), in.i64(), in.flag());
            default -> throw new UnsupportedVersionException("half message change: " + kind + " (expected: 1 or 2)");
        };
    }

    /** The batch wraps the payload. See {@link PreparedRow} for the components. */
    record Prepare(HalfMessageId id, long offset, int bytes, int crc, long preparedMs, CheckPolicy policy)
            implements HalfChange {

        private static final int KIND = 1;

        @Override
        public HalfChange at(long assigned) {
            return new Prepare(id, assigned, bytes, crc, preparedMs, policy);
        }

        @Override
        public Encoder encode(Encoder out) {
            HalfCodec.id(id, out.u8(KIND)).i64(offset).i32(bytes).i32(crc).i64(preparedMs);
            return HalfCodec.policy(policy, out);
        }
    }

    /** The batch holds the committed records, or nothing for a rollback. */
    record Decide(HalfMessageId id, long offset, boolean committed) implements HalfChange {

        private static final int KIND = 2;

        @Override
        public HalfChange at(long assigned) {
            return new Decide(id, assigned, committed);
        }

        @Override
        public Encoder encode(Encoder out) {
            return HalfCodec.id(id, out.u8(KIND)).i64(offset).flag(committed);
        }
    }
}
