package io.gq.partition.leader.queue;

import io.gq.partition.state.queue.Category;
import io.gq.partition.state.queue.CategoryFilter;
import io.gq.partition.state.queue.QueueView;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Bounds how many categories one lease compares. If a worker accepts more, its next lease continues where this one stopped, so that no
 * category starves. Only drafts use it, and a queue has one draft at a time.
 */
final class CategoryRotation {

    static final int CATEGORIES_MAX = 1_000;

    private static final int FILTERS_MAX = 1_000;

    private final Map<Integer, Category> next = new HashMap<>();

    /** Visits the next record of the accepted categories that are next in rotation, and returns whether those were all. */
    boolean visit(QueueView queue, CategoryFilter filter, Consumer<Category.Head> visitor) {
        Category from = next.isEmpty() ? null : next.remove(filter.fingerprint());
        Category unvisited = queue.forEachCategory(filter, from, CATEGORIES_MAX, visitor);
        if (unvisited != null) {
            if (next.size() == FILTERS_MAX) {
                next.clear();
            }
            next.put(filter.fingerprint(), unvisited);
        }
        return unvisited == null;
    }
}
