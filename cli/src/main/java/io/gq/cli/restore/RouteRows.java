package io.gq.cli.restore;

import io.gq.core.route.Route;
import java.nio.ByteBuffer;

/**
 * Removes the state of routes from the rows of a renamed topic. Brokers drop that state only once its route is deleted, so the cursor of a
 * route that still reads the original topic would hold back the copy's retention and compaction forever.
 */
final class RouteRows {

    private RouteRows() {}

    /** Keeps a truncated row, so that the loader rejects it. */
    static ByteBuffer without(ByteBuffer rows) {
        ByteBuffer kept = ByteBuffer.allocate(rows.remaining());
        for (int at = rows.position(); at < rows.limit(); ) {
            int keyEnd = fieldEnd(rows, at);
            int end = keyEnd < 0 ? -1 : fieldEnd(rows, keyEnd);
            if (end < 0) {
                return kept.put(rows.slice(at, rows.limit() - at)).flip();
            }
            int keyStart = at + Integer.BYTES;
            if (keyStart == keyEnd || rows.get(keyStart) != Route.ROW_PREFIX) {
                kept.put(rows.slice(at, end - at));
            }
            at = end;
        }
        return kept.flip();
    }

    /** Returns -1 if the field is truncated. */
    private static int fieldEnd(ByteBuffer rows, int at) {
        int room = rows.limit() - at - Integer.BYTES;
        int length = room < 0 ? -1 : rows.getInt(at);
        return length < 0 || length > room ? -1 : at + Integer.BYTES + length;
    }
}
