package io.gq.partition.queue.leader;

import io.gq.partition.queue.Route;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Merges the routes that a worker accepts, by priority and then offset. Follows the draft as its records are taken. */
final class ReadyCursor {

    private final EntryDraft draft;
    private final Predicate<Route> accepts;

    /** Taking a record only ever moves a route's head back, so an outdated head is a lower bound. */
    private final NavigableSet<Route.Head> heads = new TreeSet<>();

    /** @param max how many records will be taken at most */
    ReadyCursor(EntryDraft draft, Predicate<Route> accepts, long max) {
        this.draft = draft;
        this.accepts = accepts;
        draft.view().forEachRoute(head -> {
            if (accepts.test(head.route()) && heads.add(head) && heads.size() > max) {
                heads.pollLast();
            }
        });
    }

    /** Returns the best record, which stays the same until a step takes it; null if there is none. */
    Route.@Nullable Head peek() {
        while (!heads.isEmpty()) {
            Route route = heads.pollFirst().route();
            Route.Head current = accepts.test(route) ? draft.view().first(route) : null;
            if (current != null && heads.add(current) && heads.first().offset() == current.offset()) {
                return current;
            }
        }
        return null;
    }
}
