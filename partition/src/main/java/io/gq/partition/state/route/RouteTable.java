package io.gq.partition.state.route;

import io.gq.core.route.RouteId;
import io.gq.partition.table.Decoder;
import io.gq.partition.table.Encoder;
import io.gq.partition.table.FeatureTable;
import io.gq.partition.table.Row;
import io.gq.partition.table.RowPrefix;
import io.gq.partition.table.Rows;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The routes that read or write a partition. No row refers to a Raft log, a topic id or a metadata version, so a restore loads the rows
 * unchanged.
 *
 * <pre>
 *   R 0 route                        cursor: offset i64, latest revision i64
 *   R 1 route, startOffset i64       {@link RouteVersion}; the first one applies at the cursor
 *   R 2 route, sourcePartition i32   mark: next source offset i64
 *   R 3 route                        nothing; the route was deleted, and a broker with stale metadata must not revive it
 * </pre>
 *
 * The thread that applies entries changes it, with the monitor of the rows held. Any thread may read it.
 */
public final class RouteTable implements FeatureTable {
    // The second byte of a key.
    static final int CURSOR_ROW = 0;
    static final int VERSION_ROW = 1;
    static final int MARK_ROW = 2;
    static final int DELETED_ROW = 3;

    private static final byte[] CURSORS = RowPrefix.ROUTES.key(CURSOR_ROW);
    private static final byte[] VERSIONS = RowPrefix.ROUTES.key(VERSION_ROW);
    private static final byte[] MARKS = RowPrefix.ROUTES.key(MARK_ROW);
    private static final byte[] DELETED = RowPrefix.ROUTES.key(DELETED_ROW);

    private final Rows rows;
    private volatile Map<RouteId, Cursor> cursors = Map.of();
    private volatile Set<RouteId> marked = Set.of();

    /**
     * @param offset every record below it has been routed
     * @param revision the latest that was logged
     */
    public record Cursor(long offset, long revision) {}

    /** @param endOffset where the next version starts; {@code Long.MAX_VALUE} if there is none */
    public record Span(RouteVersion version, long endOffset) {}

    public RouteTable(Rows rows) {
        this.rows = rows;
    }

    @Override
    public void reload() {
        Map<RouteId, Cursor> loaded = new HashMap<>();
        for (Row row : rows.scan(CURSORS, Integer.MAX_VALUE)) {
            Decoder in = new Decoder(row.value());
            loaded.put(routeOf(row), new Cursor(in.i64(), in.i64()));
        }
        cursors = Map.copyOf(loaded);
        Set<RouteId> senders = new HashSet<>();
        for (Row row = rows.first(MARKS);
                row != null;
                row = rows.first(Rows.after(prefix(MARKS, routeOf(row))), DELETED)) {
            senders.add(routeOf(row));
        }
        marked = Set.copyOf(senders);
    }

    // ---- changes

    public void apply(RouteCommand command, long logStart, long logEnd) {
        RouteId route = command.route();
        if (command instanceof RouteCommand.Revise revise) {
            revise(revise, logStart, logEnd);
        } else if (command instanceof RouteCommand.Advance advance) {
            advance(route, Math.min(advance.offset(), logEnd));
        } else {
            for (byte[] table : List.of(CURSORS, VERSIONS, MARKS)) {
                rows.deleteRange(prefix(table, route), Rows.after(prefix(table, route)));
            }
            rows.put(prefix(DELETED, route), new byte[0]);
            reload();
        }
    }

    /** Records the mark of a committed batch. */
    public void apply(RouteMark mark) {
        if (!marked.contains(mark.route())) {
            if (isDeleted(mark.route())) {
                return;
            }
            marked = Stream.concat(marked.stream(), Stream.of(mark.route())).collect(Collectors.toUnmodifiableSet());
        }
        rows.put(
                markKey(mark.route(), mark.sourcePartition()),
                new Encoder().i64(mark.nextOffset()).toArray());
    }

    /** Moves cursors past deleted records. Retention stops at {@link #firstHeldOffset}, but a trim may be in flight when a route starts. */
    @Override
    public void trimmed(long logStart, long entryMs) {
        cursors.keySet().forEach(route -> advance(route, logStart));
    }

    private void revise(RouteCommand.Revise revise, long logStart, long logEnd) {
        RouteId route = revise.route();
        Cursor cursor = cursors.get(route);
        if (cursor == null
                ? isDeleted(route)
                : cursor.revision() >= revise.version().revision()) {
            return;
        }
        long startOffset = cursor == null && revise.fromStart() ? logStart : logEnd;
        rows.put(
                versionKey(route, startOffset),
                revise.version().encode(new Encoder()).toArray());
        store(
                route,
                new Cursor(
                        cursor == null ? startOffset : cursor.offset(),
                        revise.version().revision()));
    }

    private void advance(RouteId route, long offset) {
        Cursor cursor = cursors.get(route);
        if (cursor != null && offset > cursor.offset()) {
            store(route, new Cursor(offset, cursor.revision()));
        }
    }

    private void store(RouteId route, Cursor cursor) {
        rows.put(
                prefix(CURSORS, route),
                new Encoder().i64(cursor.offset()).i64(cursor.revision()).toArray());
        Map<RouteId, Cursor> changed = new HashMap<>(cursors);
        changed.put(route, cursor);
        cursors = Map.copyOf(changed);
        byte[] end = versionKey(route, cursor.offset() + 1);
        for (List<Row> started = rows.scan(prefix(VERSIONS, route), end, 2);
                started.size() == 2;
                started = rows.scan(prefix(VERSIONS, route), end, 2)) {
            rows.delete(started.get(0).key());
        }
    }

    // ---- reads

    /** Returns null unless the route reads this partition. Takes no lock. */
    public @Nullable Cursor cursor(RouteId route) {
        return cursors.get(route);
    }

    /** Returns the version that applies at an offset, or null if the route has no cursor or its cursor has passed the offset. */
    public @Nullable Span span(RouteId route, long offset) {
        synchronized (rows) {
            Cursor cursor = cursors.get(route);
            if (cursor == null || offset < cursor.offset()) {
                return null;
            }
            byte[] end = Rows.after(prefix(VERSIONS, route));
            List<Row> pair = rows.scan(prefix(VERSIONS, route), end, 2);
            while (pair.size() == 2 && Decoder.lastI64(pair.get(1).key()) <= offset) {
                pair = rows.scan(pair.get(1).key(), end, 2);
            }
            return new Span(
                    RouteVersion.decode(new Decoder(pair.get(0).value())),
                    pair.size() == 2 ? Decoder.lastI64(pair.get(1).key()) : Long.MAX_VALUE);
        }
    }

    /** Returns the source offset after the last record that this partition received from a source partition, or 0. */
    public long mark(RouteId route, int sourcePartition) {
        byte[] row = rows.get(markKey(route, sourcePartition));
        return row == null ? 0 : Decoder.lastI64(row);
    }

    public boolean isDeleted(RouteId route) {
        return rows.get(prefix(DELETED, route)) != null;
    }

    /** Returns the routes that have a cursor or a mark here. Takes no lock. */
    public Set<RouteId> ids() {
        return Stream.concat(cursors.keySet().stream(), marked.stream()).collect(Collectors.toSet());
    }

    /** The first offset that a route still needs. Takes no lock. */
    @Override
    public OptionalLong firstHeldOffset() {
        return cursors.values().stream().mapToLong(Cursor::offset).min();
    }

    /** Like {@link #firstHeldOffset}, among the routes that need nothing below the offset; {@code Long.MAX_VALUE} if there are none. */
    public long firstHeldFrom(long offset) {
        return cursors.values().stream()
                .mapToLong(Cursor::offset)
                .filter(first -> first >= offset)
                .reduce(Long.MAX_VALUE, Math::min);
    }

    private static RouteId routeOf(Row row) {
        return new RouteId(new Decoder(row.key(), CURSORS.length).uuid());
    }

    private static byte[] prefix(byte[] table, RouteId route) {
        return new Encoder(table).uuid(route.value()).toArray();
    }

    private static byte[] versionKey(RouteId route, long startOffset) {
        return new Encoder(prefix(VERSIONS, route)).i64(startOffset).toArray();
    }

    private static byte[] markKey(RouteId route, int sourcePartition) {
        return new Encoder(prefix(MARKS, route)).i32(sourcePartition).toArray();
    }
}
