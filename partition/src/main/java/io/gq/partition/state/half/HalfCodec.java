package io.gq.partition.state.half;

import io.gq.core.BrokerException;
import io.gq.core.half.CheckPolicy;
import io.gq.core.half.HalfMessageId;
import io.gq.partition.table.Decoder;
import io.gq.partition.table.Encoder;
import java.util.function.Supplier;

/** Encodes the values that rows and commands share. */
final class HalfCodec {

    private HalfCodec() {}

    static Encoder id(HalfMessageId id, Encoder out) {
        return out.text(id.group()).text(id.id());
    }

    static HalfMessageId id(Decoder in) {
        return valid(() -> new HalfMessageId(in.text(), in.text()));
    }

    static Encoder policy(CheckPolicy policy, Encoder out) {
        return out.i64(policy.afterMs()).i64(policy.intervalMs()).i32(policy.checksMax());
    }

    static CheckPolicy policy(Decoder in) {
        return valid(() -> new CheckPolicy(in.i64(), in.i64(), in.i32()));
    }

    /** Reports an invalid value as a {@link Decoder} does. */
    private static <T> T valid(Supplier<T> constructor) {
        try {
            return constructor.get();
        } catch (BrokerException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }
}
