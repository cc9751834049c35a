package io.gq.partition.state.route;

import io.gq.core.UnsupportedVersionException;
import io.gq.core.route.RouteId;
import io.gq.partition.table.Decoder;
import io.gq.partition.table.Encoder;

/** A change of the route table that appends no records. Each is harmless if it is repeated or arrives late. */
public sealed interface RouteCommand {
    RouteId route();

    Encoder encode(Encoder out);

    static RouteCommand decode(Decoder in) {
        int kind = in.u8();
        return switch (kind) {
            case Revise.KIND -> new Revise(new RouteId(in.uuid()), in.flag(), RouteVersion.decode(in));
            case Advance.KIND -> new Advance(new RouteId(in.uuid()), in.i64());
            case Drop.KIND -> new Drop(new RouteId(in.uuid()));
            default -> throw new UnsupportedVersionException("route command: " + kind + " (expected: 1 to 3)");
        };
    }

    /**
     * Starts a version at the log end, unless the partition has logged that revision or a later one. The first version creates the cursor.
     *
     * @param fromStart whether the first version starts at the log start instead
     */
    record Revise(RouteId route, boolean fromStart, RouteVersion version) implements RouteCommand {
        private static final int KIND = 1;

        @Override
        public Encoder encode(Encoder out) {
            return version.encode(out.u8(KIND).uuid(route.value()).flag(fromStart));
        }
    }

    /** Raises the cursor, after all targets have confirmed the records below the offset. */
    record Advance(RouteId route, long offset) implements RouteCommand {
        private static final int KIND = 2;

        @Override
        public Encoder encode(Encoder out) {
            return out.u8(KIND).uuid(route.value()).i64(offset);
        }
    }

    /** Removes the cursor, versions and marks of a deleted route. */
    record Drop(RouteId route) implements RouteCommand {
        private static final int KIND = 3;

        @Override
        public Encoder encode(Encoder out) {
            return out.u8(KIND).uuid(route.value());
        }
    }
}
