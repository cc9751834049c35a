package io.gq.partition.state.content;

import io.gq.partition.table.Decoder;
import io.gq.partition.table.Encoder;
import java.util.List;

/** Maintains the {@link IdTable}. Repeating a command is harmless. */
public sealed interface IdCommand {

    void encode(Encoder out);

    static IdCommand decode(Decoder in) {
        return in.flag()
                ? new Backfill(
                        in.i64(),
                        in.list(one -> new RecordIds.Id(
                                one.i64(), Content.decode(one), Content.decode(one), RecordIds.Mode.NEW)))
                : new Sweep(in.i64(), in.i64());
    }

    /**
     * Deletes some of the identities that have expired.
     *
     * @param beforeMs the start of the deduplication window
     * @param recheckMs identities that a job still needs are checked again when the window's start passes this time
     */
    record Sweep(long beforeMs, long recheckMs) implements IdCommand {

        @Override
        public void encode(Encoder out) {
            out.flag(false).i64(beforeMs).i64(recheckMs);
        }
    }

    /**
     * Supplies the keys of jobs that were appended at feature level 2, and the ids that its window had evicted.
     *
     * @param to the offset up to which the leader has now read the log
     * @param ids with their offsets in the log
     */
    record Backfill(long to, List<RecordIds.Id> ids) implements IdCommand {

        public Backfill {
            ids = List.copyOf(ids);
        }

        @Override
        public void encode(Encoder out) {
            out.flag(true)
                    .i64(to)
                    .list(
                            ids,
                            (id, one) -> id.level2Content().encode(id.content().encode(one.i64(id.offset()))));
        }
    }
}
