package io.gq.partition.state.content;

import io.gq.core.QueueId;
import io.gq.core.queue.LetterId;
import io.gq.partition.table.Decoder;
import io.gq.partition.table.Encoder;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a level-3 append adds to the {@link IdTable}. Offsets count from the entry's first record.
 *
 * <pre>
 *   placed i32, each:  offset i32, kind u8, content u128
 *   skipped i32, each: from i32, to i32, duplicate u8, redrive u8, and for a redrive:
 *                      queue u128, topic u128, partition i32, offset i64, job u8, and for a job: content u128
 * </pre>
 *
 * @param skipped in offset order, without overlaps
 */
public record IdChanges(List<Placed> placed, List<Skipped> skipped) {

    public static final IdChanges NONE = new IdChanges(List.of(), List.of());

    /** The largest encoded size of a {@link Redrive}. */
    public static final int REDRIVE_BYTES = 61;

    public IdChanges {
        placed = List.copyOf(placed);
        skipped = List.copyOf(skipped);
    }

    /** Stored by ordinal: add constants only at the end. */
    public enum Kind {
        /** A job or the content of a batch, known for the deduplication window. */
        WINDOWED,
        /** A job that replaces a cancelled or dead one. */
        REPLACING,
        /** A dead letter, known for as long as it is in the log. */
        DEAD_LETTER
    }

    private static final List<Kind> KINDS = List.of(Kind.values());

    public record Placed(int offset, Kind kind, Content content) {}

    /**
     * Offsets that queues do not deliver.
     *
     * @param duplicate whether they repeat earlier records
     * @param redrive if set, its queue does deliver the record, provided that the letter is still dead
     */
    public record Skipped(
            int from, int to, boolean duplicate, @Nullable Redrive redrive) {

        public Skipped {
            if (from < 0 || to <= from) {
                throw new IllegalArgumentException(
                        "skipped: [" + from + "," + to + ") (expected: at least one offset)");
            }
        }
    }

    /** @param job the record's identity, if it has one */
    public record Redrive(
            QueueId queue, LetterId letter, @Nullable Content job) {}

    public boolean isEmpty() {
        return placed.isEmpty() && skipped.isEmpty();
    }

    @SuppressWarnings("EnumOrdinal")
    public Encoder encode(Encoder out) {
        out.list(
                placed,
                (one, to) ->
                        one.content().encode(to.i32(one.offset()).u8(one.kind().ordinal())));
        return out.list(skipped, IdChanges::encode);
    }

    private static void encode(Skipped range, Encoder out) {
        Redrive redrive = range.redrive();
        out.i32(range.from()).i32(range.to()).flag(range.duplicate()).flag(redrive != null);
        if (redrive != null) {
            out.uuid(redrive.queue().value()).letter(redrive.letter()).flag(redrive.job() != null);
            if (redrive.job() != null) {
                redrive.job().encode(out);
            }
        }
    }

    public static IdChanges decode(Decoder in) {
        return new IdChanges(
                in.list(one -> new Placed(one.i32(), one.constant(KINDS), Content.decode(one))),
                in.list(one -> new Skipped(one.i32(), one.i32(), one.flag(), one.flag() ? redrive(one) : null)));
    }

    private static Redrive redrive(Decoder in) {
        return new Redrive(new QueueId(in.uuid()), in.letter(), in.flag() ? Content.decode(in) : null);
    }
}
