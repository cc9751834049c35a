package io.gq.partition.leader.queue;

import io.gq.core.Tags;
import io.gq.core.queue.UnmatchedJobs;
import io.gq.partition.state.queue.Category;
import io.gq.partition.state.queue.CategoryFilter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** Counts the ready jobs of a partition that none of the given workers accepts. May read the disk. */
final class UnmatchedSearch {

    private static final int CATEGORIES_MAX = 1_000;

    /** Each count holds the table's lock. */
    private static final int ROWS_MAX = 1_000;

    private UnmatchedSearch() {}

    /** @param rowsMax how many rows to read in total, apart from one for each group */
    static List<UnmatchedJobs> run(QueueContext queue, Collection<UnmatchedJobs.Abilities> workers, int rowsMax) {
        List<Category> categories = new ArrayList<>();
        var unused = queue.read(view -> view.forEachCategory(
                CategoryFilter.ALL, null, CATEGORIES_MAX, head -> categories.add(head.category())));
        // The index has only the first job of each key that has limits.
        boolean partial = queue.layout().keys().any();
        List<UnmatchedJobs> found = new ArrayList<>();
        int rowsLeft = rowsMax;
        for (Category category : categories) {
            List<String> tags = Tags.in(category.tags());
            if (workers.stream().noneMatch(one -> one.accepts(category.type(), tags))) {
                int max = Math.max(1, Math.min(ROWS_MAX, rowsLeft));
                int jobs =
                        queue.read(view -> view.countReady(category, max + 1)).orElse(0);
                rowsLeft -= jobs;
                if (jobs > 0) {
                    found.add(new UnmatchedJobs(category.type(), tags, Math.min(max, jobs), partial || jobs > max));
                }
            }
        }
        return found;
    }
}
