package io.gq.partition.leader.queue;

import io.gq.partition.state.queue.Category;
import io.gq.partition.state.queue.Mark;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Limits the categories among the ready records of a key with limits. Every replica rewrites a row for each of them whenever the key reaches or
 * leaves its limit. Used for one draft.
 */
final class LaneCategories {

    private static final int CATEGORIES_MAX = 1_000;

    static final String TOO_MANY =
            "its key already has ready records with " + CATEGORIES_MAX + " other types or sets of tags";

    private final EntryDraft draft;
    private final Map<Long, Lane> lanes = new HashMap<>();

    private static final class Lane {
        private final Set<Category> categories = new HashSet<>();
        /** The stored records whose categories have not been read. A short lane cannot be at the limit, and is spared that. */
        private long unread;

        Lane(long records) {
            unread = records;
        }
    }

    LaneCategories(EntryDraft draft) {
        this.draft = draft;
    }

    /** Counts a record that is about to be entered, and returns false if its key cannot take another category. */
    boolean admit(Mark mark) {
        if (!mark.hasLimitedKey() || (mark.tags().isEmpty() && mark.type().isEmpty())) {
            return true;
        }
        Lane lane =
                lanes.computeIfAbsent(mark.key(), key -> new Lane(draft.view().readyOfKey(key)));
        if (lane.unread > 0 && lane.unread + lane.categories.size() >= CATEGORIES_MAX) {
            lane.categories.addAll(draft.view().categoriesOfKey(mark.key(), CATEGORIES_MAX));
            lane.unread = 0;
        }
        Category category = new Category(false, mark.tags(), mark.type());
        return lane.categories.contains(category)
                || (lane.categories.size() < CATEGORIES_MAX
                        ? lane.categories.add(category)
                        : draft.view().keyHas(mark.key(), category));
    }
}
