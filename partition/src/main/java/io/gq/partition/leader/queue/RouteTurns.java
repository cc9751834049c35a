package io.gq.partition.leader.queue;

import io.gq.partition.state.queue.QueueView;
import io.gq.partition.state.queue.Route;
import io.gq.partition.state.queue.RouteFilter;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Bounds how many routes one lease compares. If a worker accepts more, its next lease continues where this one stopped, so that every route
 * has its turn. Only drafts use it, and a queue has one draft at a time.
 */
final class RouteTurns {

    static final int ROUTES_MAX = 1_000;

    private static final int FILTERS_MAX = 1_000;

    private final Map<Integer, Route> next = new HashMap<>();

    /** Visits the next record of the accepted routes whose turn it is, and returns whether those were all. */
    boolean visit(QueueView queue, RouteFilter filter, Consumer<Route.Head> visitor) {
        Route from = next.isEmpty() ? null : next.remove(filter.fingerprint());
        Route unvisited = queue.forEachRoute(filter, from, ROUTES_MAX, visitor);
        if (unvisited != null) {
            if (next.size() == FILTERS_MAX) {
                next.clear();
            }
            next.put(filter.fingerprint(), unvisited);
        }
        return unvisited == null;
    }
}
