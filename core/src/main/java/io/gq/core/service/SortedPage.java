package io.gq.core.service;

import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;

/**
 * The start of a sorted list.
 *
 * @param more whether further items follow
 */
public record SortedPage<T>(List<T> items, boolean more) {

    /** Merges the pages of several brokers. An item that two of them list, as during a leader change, appears once. */
    public static <T> SortedPage<T> merge(List<SortedPage<T>> pages, Comparator<T> order, int limit) {
        NavigableSet<T> all = new TreeSet<>(order);
        pages.forEach(page -> all.addAll(page.items()));
        // Past the end of one broker's page, its unseen items may precede those of the others.
        Optional<T> end = pages.stream()
                .filter(page -> page.more() && !page.items().isEmpty())
                .map(SortedPage::last)
                .min(order);
        List<T> items = end.map(last -> all.headSet(last, true)).orElse(all).stream()
                .limit(limit)
                .toList();
        return new SortedPage<>(items, end.isPresent() || items.size() < all.size());
    }

    /** The item after which the next page starts. */
    public T last() {
        return items.get(items.size() - 1);
    }
}
