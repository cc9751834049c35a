package io.gq.partition.leader.queue;

import io.gq.partition.state.queue.Category;
import io.gq.partition.state.queue.CategoryFilter;
import io.gq.partition.state.queue.Delivery;
import io.gq.partition.state.queue.QueueView;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Merges the categories that a worker accepts, by priority and then offset. Follows the draft as its records are taken. */
final class ReadyCursor {

    private final EntryDraft draft;

    /** Taking a record only ever moves a category's head back, so an outdated head is a lower bound. */
    private final NavigableSet<Category.Head> heads = new TreeSet<>();

    /** @param max how many records will be taken at most */
    ReadyCursor(EntryDraft draft, CategoryFilter filter, long max) {
        this.draft = draft;
        Consumer<Category.Head> candidate = head -> {
            if (heads.add(head) && heads.size() > max) {
                heads.pollLast();
            }
        };
        QueueView queue = draft.view();
        if (!draft.queue.rotation().visit(queue, filter, candidate)) {
            // The categories of the oldest records always compete, so that the order is mostly kept.
            queue
                    .deliveries(List.of(Delivery.State.READY), 0, Long.MAX_VALUE, (int)
                            Math.min(max, CategoryRotation.CATEGORIES_MAX))
                    .values()
                    .stream()
                    .map(Category::of)
                    .distinct()
                    .filter(filter::accepts)
                    .flatMap(category -> Stream.ofNullable(queue.first(category)))
                    .forEach(candidate);
        }
    }

    /**
     * Returns the best record, which stays the same until a step takes it; null if there is none.
     *
     * @param suspects whether the worker still accepts them
     */
    Category.@Nullable Head peek(boolean suspects) {
        while (!heads.isEmpty()) {
            Category category = heads.pollFirst().category();
            Category.Head current =
                    suspects || !category.suspect() ? draft.view().first(category) : null;
            if (current != null && heads.add(current) && heads.first().offset() == current.offset()) {
                return current;
            }
        }
        return null;
    }
}
