package io.gq.partition.state.route;

import io.gq.core.route.RouteId;
import io.gq.partition.table.Decoder;
import io.gq.partition.table.Encoder;

/**
 * Records that a target partition has received all its records from one source partition, up to a source offset.
 *
 * @param nextOffset the source offset after the last record received
 */
public record RouteMark(RouteId route, int sourcePartition, long nextOffset) {
    /** The encoded size. */
    public static final int BYTES = 28;

    public Encoder encode(Encoder out) {
        return out.uuid(route.value()).i32(sourcePartition).i64(nextOffset);
    }

    public static RouteMark decode(Decoder in) {
        return new RouteMark(new RouteId(in.uuid()), in.i32(), in.i64());
    }
}
