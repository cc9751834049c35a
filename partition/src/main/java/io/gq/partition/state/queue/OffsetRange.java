package io.gq.partition.state.queue;

import io.gq.partition.table.Decoder;
import io.gq.partition.table.Encoder;

/** Offsets from {@code from} on, without {@code to}. */
public record OffsetRange(long from, long to) {

    public OffsetRange {
        if (from < 0 || to <= from) {
            throw new IllegalArgumentException(
                    "offsets: [" + from + "," + to + ") (expected: at least one, from 0 on)");
        }
    }

    public long size() {
        return to - from;
    }

    public static OffsetRange of(long offset) {
        return new OffsetRange(offset, offset + 1);
    }

    Encoder encode(Encoder out) {
        return out.i64(from).i64(to);
    }

    static OffsetRange decode(Decoder in) {
        return new OffsetRange(in.i64(), in.i64());
    }
}
