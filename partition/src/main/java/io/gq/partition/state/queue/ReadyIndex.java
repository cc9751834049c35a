package io.gq.partition.state.queue;

import io.gq.partition.table.Decoder;
import io.gq.partition.table.Encoder;
import io.gq.partition.table.Row;
import io.gq.partition.table.Rows;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The records that can be leased now, by {@link Route}, priority and offset. */
record ReadyIndex(Rows rows, QueueKeys keys, QueueHead head) {

    void add(byte[] slot) {
        rows.insert(QueueKeys.join(keys.ready, slot), QueueKeys.PRESENT);
        count(slot, 1);
    }

    void remove(byte[] slot) {
        rows.delete(QueueKeys.join(keys.ready, slot));
        count(slot, -1);
    }

    boolean contains(byte[] slot) {
        return rows.get(QueueKeys.join(keys.ready, slot)) != null;
    }

    private void count(byte[] slot, int change) {
        head.readyByPriority[Route.priority(slot)] += change;
        head.selective += Route.isSelective(slot) ? change : 0;
    }

    /** As {@link QueueView#forEachRoute}. */
    @Nullable
    Route forEachHead(RouteFilter filter, @Nullable Route from, int max, Consumer<Route.Head> visitor) {
        if (head.topPriority() < 0) {
            return null;
        }
        byte[] start =
                from == null ? keys.ready : from.encode(new Encoder(keys.ready)).toArray();
        int visited = 0;
        for (byte[][] range : new byte[][][] {{start, Rows.after(keys.ready)}, {keys.ready, start}}) {
            byte[] at = range[0];
            while (Arrays.compareUnsigned(at, range[1]) < 0) {
                Row row = rows.first(at, range[1]);
                if (row == null) {
                    break;
                }
                Route route = Route.decode(new Decoder(row.key(), keys.ready.length));
                at = Rows.after(Route.prefix(row.key()));
                if (!filter.accepts(route)) {
                    byte[] skipped = filter.skip(keys.ready, route);
                    at = Arrays.compareUnsigned(skipped, at) > 0 ? skipped : at;
                } else if (visited++ < max) {
                    visitor.accept(headAt(route, row.key()));
                } else {
                    return route;
                }
            }
        }
        return null;
    }

    Route.@Nullable Head first(Route route) {
        Row row = head.topPriority() < 0
                ? null
                : rows.first(route.encode(new Encoder(keys.ready)).toArray());
        return row == null ? null : headAt(route, row.key());
    }

    private static Route.Head headAt(Route route, byte[] key) {
        return new Route.Head(route, Route.priority(key), Decoder.lastI64(key));
    }
}
