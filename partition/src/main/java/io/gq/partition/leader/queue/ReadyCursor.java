package io.gq.partition.leader.queue;

import io.gq.partition.state.queue.Delivery;
import io.gq.partition.state.queue.QueueView;
import io.gq.partition.state.queue.Route;
import io.gq.partition.state.queue.RouteFilter;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Merges the routes that a worker accepts, by priority and then offset. Follows the draft as its records are taken. */
final class ReadyCursor {

    private final EntryDraft draft;

    /** Taking a record only ever moves a route's head back, so an outdated head is a lower bound. */
    private final NavigableSet<Route.Head> heads = new TreeSet<>();

    /** @param max how many records will be taken at most */
    ReadyCursor(EntryDraft draft, RouteFilter filter, long max) {
        this.draft = draft;
        Consumer<Route.Head> candidate = head -> {
            if (heads.add(head) && heads.size() > max) {
                heads.pollLast();
            }
        };
        QueueView queue = draft.view();
        if (!draft.queue.turns().visit(queue, filter, candidate)) {
            // The routes of the oldest records always compete, so that the order is mostly kept.
            queue
                    .deliveries(List.of(Delivery.State.READY), 0, Long.MAX_VALUE, (int)
                            Math.min(max, RouteTurns.ROUTES_MAX))
                    .values()
                    .stream()
                    .map(Route::of)
                    .distinct()
                    .filter(filter::accepts)
                    .flatMap(route -> Stream.ofNullable(queue.first(route)))
                    .forEach(candidate);
        }
    }

    /**
     * Returns the best record, which stays the same until a step takes it; null if there is none.
     *
     * @param suspects whether the worker still accepts them
     */
    Route.@Nullable Head peek(boolean suspects) {
        while (!heads.isEmpty()) {
            Route route = heads.pollFirst().route();
            Route.Head current = suspects || !route.suspect() ? draft.view().first(route) : null;
            if (current != null && heads.add(current) && heads.first().offset() == current.offset()) {
                return current;
            }
        }
        return null;
    }
}
