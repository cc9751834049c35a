package io.gq.partition.state.half;

import io.gq.partition.table.Decoder;
import io.gq.partition.table.Encoder;
import java.util.List;

/**
 * What a partition knows about an id.
 *
 * @param offset of the stored payload while it is prepared, and of the first record once it is committed
 */
public record HalfState(Phase phase, long offset) {

    public static final HalfState UNKNOWN = new HalfState(Phase.UNKNOWN, -1);

    /** Stored by ordinal. */
    public enum Phase {
        UNKNOWN,
        PREPARED,
        COMMITTED,
        ROLLED_BACK
    }

    private static final List<Phase> PHASES = List.of(Phase.values());

    public boolean decided() {
        return phase == Phase.COMMITTED || phase == Phase.ROLLED_BACK;
    }

    byte[] encode() {
        return new Encoder().u8(PHASES.indexOf(phase)).i64(offset).toArray();
    }

    static HalfState decode(byte[] row) {
        Decoder in = new Decoder(row);
        return new HalfState(in.constant(PHASES), in.i64());
    }
}
