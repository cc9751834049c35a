package io.gq.partition.state.tier;

import io.gq.core.UnsupportedVersionException;
import io.gq.partition.table.Decoder;
import io.gq.partition.table.Encoder;
import io.gq.partition.tier.Extent;
import io.gq.partition.tier.ExtentName;

/** A change to a partition's {@link ExtentTable}: a kind u8, and then its fields. */
public sealed interface TierCommand {

    Encoder encode(Encoder out);

    static TierCommand decode(Decoder in) {
        int kind = in.u8();
        return switch (kind) {
            case Uploaded.KIND -> new Uploaded(Extent.decode(in));
            case Evict.KIND -> new Evict(in.i64());
            case Deleted.KIND -> new Deleted(in.i64());
            case Replaced.KIND -> new Replaced(ExtentName.decode(in), Extent.decode(in));
            default -> throw new UnsupportedVersionException("tiering command " + kind + " (expected: 1 to 4)");
        };
    }

    /** Adds an extent. Repeating it changes nothing, and once it is rejected, it will never be accepted. */
    record Uploaded(Extent extent) implements TierCommand {
        private static final int KIND = 1;

        @Override
        public Encoder encode(Encoder out) {
            return extent.encode(out.u8(KIND));
        }
    }

    /** Raises the local start to the offset, as far as the records are uploaded and no table holds them. */
    record Evict(long offset) implements TierCommand {
        private static final int KIND = 2;

        @Override
        public Encoder encode(Encoder out) {
            return out.u8(KIND).i64(offset);
        }
    }

    /**
     * Moves the last records of an extent, or all of them, to a new one. Repeating it changes nothing, and once it is rejected, it will never
     * be accepted. Needs feature level 5.
     */
    record Replaced(ExtentName damaged, Extent extent) implements TierCommand {
        private static final int KIND = 4;

        @Override
        public Encoder encode(Encoder out) {
            return extent.encode(damaged.encode(out.u8(KIND)));
        }
    }

    /** Drops the extents that end at or below both the offset and the log start. The leader has deleted their objects. */
    record Deleted(long offset) implements TierCommand {
        private static final int KIND = 3;

        @Override
        public Encoder encode(Encoder out) {
            return out.u8(KIND).i64(offset);
        }
    }
}
