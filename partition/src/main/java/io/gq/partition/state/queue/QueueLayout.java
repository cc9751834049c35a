package io.gq.partition.state.queue;

import io.gq.partition.table.Decoder;
import io.gq.partition.table.Encoder;

/**
 * The part of a queue's policy that shapes its tables, and is therefore replicated in the partition's own log.
 *
 * @param indexed whether every record gets a row before it is leased; otherwise the queue leases ranges straight from the log
 */
public record QueueLayout(boolean indexed, boolean byKey, boolean priorities, KeyLimits keys) {

    public static final QueueLayout PLAIN = new QueueLayout(false, false, false, KeyLimits.NONE);

    /** Whether records have the same {@link Mark} in both layouts. */
    boolean marksLike(QueueLayout other) {
        return indexed == other.indexed
                && byKey == other.byKey
                && priorities == other.priorities
                && keys.any() == other.keys.any();
    }

    Encoder encode(Encoder out) {
        return out.flag(indexed)
                .flag(byKey)
                .flag(priorities)
                .i32(keys.running())
                .i64(keys.everyUs());
    }

    static QueueLayout decode(Decoder in) {
        return new QueueLayout(in.flag(), in.flag(), in.flag(), new KeyLimits(in.i32(), in.i64()));
    }
}
