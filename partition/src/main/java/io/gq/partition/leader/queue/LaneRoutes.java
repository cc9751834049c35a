package io.gq.partition.leader.queue;

import io.gq.partition.state.queue.Mark;
import io.gq.partition.state.queue.Route;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Limits the routes among the ready records of a key with limits. Every replica rewrites a row for each of them whenever the key reaches or
 * leaves its limit. Used for one draft.
 */
final class LaneRoutes {

    private static final int ROUTES_MAX = 1_000;

    static final String TOO_MANY =
            "its key already has ready records with " + ROUTES_MAX + " other types or sets of tags";

    private final EntryDraft draft;
    private final Map<Long, Lane> lanes = new HashMap<>();

    private static final class Lane {
        private final Set<Route> routes = new HashSet<>();
        /** The stored records whose routes have not been read. A short lane cannot be at the limit, and is spared that. */
        private long unread;

        Lane(long records) {
            unread = records;
        }
    }

    LaneRoutes(EntryDraft draft) {
        this.draft = draft;
    }

    /** Counts a record that is about to be entered, and returns false if its key cannot take another route. */
    boolean admit(Mark mark) {
        if (!mark.hasLimitedKey() || (mark.tags().isEmpty() && mark.type().isEmpty())) {
            return true;
        }
        Lane lane =
                lanes.computeIfAbsent(mark.key(), key -> new Lane(draft.view().readyOfKey(key)));
        if (lane.unread > 0 && lane.unread + lane.routes.size() >= ROUTES_MAX) {
            lane.routes.addAll(draft.view().routesOfKey(mark.key(), ROUTES_MAX));
            lane.unread = 0;
        }
        Route route = new Route(false, mark.tags(), mark.type());
        return lane.routes.contains(route)
                || (lane.routes.size() < ROUTES_MAX
                        ? lane.routes.add(route)
                        : draft.view().keyHas(mark.key(), route));
    }
}
