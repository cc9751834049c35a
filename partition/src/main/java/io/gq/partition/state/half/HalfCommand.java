package io.gq.partition.state.half;

import io.gq.core.UnsupportedVersionException;
import io.gq.core.half.HalfMessageId;
import io.gq.partition.table.Decoder;
import io.gq.partition.table.Encoder;

/** A change of the half message table that appends nothing. None decides a message, so each may land anywhere in the log. */
public sealed interface HalfCommand {

    Encoder encode(Encoder out);

    static HalfCommand decode(Decoder in) {
        int kind = in.u8();
        return switch (kind) {
            case Offer.KIND -> new Offer(in.text(), in.i64(), in.i32(), in.i32());
            case Postpone.KIND -> new Postpone(HalfCodec.id(in), in.i32(), in.i64());
            case Recheck.KIND -> new Recheck(HalfCodec.id(in), in.i64());
            case Forget.KIND -> new Forget(in.i64(), in.i32());
            default -> throw new UnsupportedVersionException("half message command: " + kind + " (expected: 1 to 4)");
        };
    }

    /** Selects due checks for one producer, and moves them one interval ahead in case it does not answer. */
    record Offer(String group, long nowMs, int messagesMax, int bytesMax) implements HalfCommand {

        private static final int KIND = 1;

        @Override
        public Encoder encode(Encoder out) {
            return out.u8(KIND).text(group).i64(nowMs).i32(messagesMax).i32(bytesMax);
        }
    }

    /** Counts an "unknown" answer, if the message still has this many checks. */
    record Postpone(HalfMessageId id, int checks, long nowMs) implements HalfCommand {

        private static final int KIND = 2;

        @Override
        public Encoder encode(Encoder out) {
            return HalfCodec.id(id, out.u8(KIND)).i32(checks).i64(nowMs);
        }
    }

    /** Resets the count of checks and makes the next one due. */
    record Recheck(HalfMessageId id, long nowMs) implements HalfCommand {

        private static final int KIND = 3;

        @Override
        public Encoder encode(Encoder out) {
            return HalfCodec.id(id, out.u8(KIND)).i64(nowMs);
        }
    }

    /** Deletes the oldest decisions that were made before a time. */
    record Forget(long beforeMs, int decisionsMax) implements HalfCommand {

        private static final int KIND = 4;

        @Override
        public Encoder encode(Encoder out) {
            return out.u8(KIND).i64(beforeMs).i32(decisionsMax);
        }
    }
}
