package io.gq.cli.store.extent;

import io.gq.cli.store.format.BackupExtent;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Visits extents in the order of their offsets, with one page of each level in memory. Not thread-safe. */
public final class BackupExtentCursor {

    private final ObjectReader reader;
    private final Deque<BackupExtent> ahead;

    public BackupExtentCursor(ObjectReader reader, List<BackupExtent> extents) {
        this.reader = reader;
        this.ahead = new ArrayDeque<>(extents);
    }

    /** Returns null at the end. The content of a page is skipped unless the caller {@linkplain #enter enters} it. */
    public @Nullable BackupExtent next() {
        return ahead.poll();
    }

    /** Continues with the content of the page that {@link #next} has returned. After a failure, the cursor continues after it. */
    public void enter(BackupExtent page) throws IOException {
        List<BackupExtent> content = reader.open(page);
        for (int i = content.size() - 1; i >= 0; i--) {
            ahead.push(content.get(i));
        }
    }

    /** Returns the next extent of data, or null at the end. */
    public @Nullable BackupExtent nextData() throws IOException {
        BackupExtent extent = next();
        while (extent != null && extent.holdsPage()) {
            enter(extent);
            extent = next();
        }
        return extent;
    }

    /** Advances to where the extent would be, and returns whether it is there. */
    public boolean seek(BackupExtent wanted) throws IOException {
        while (!ahead.isEmpty() && ahead.element().firstOffset() <= wanted.firstOffset()) {
            BackupExtent head = ahead.element();
            if (head.endOffset() <= wanted.firstOffset()) {
                ahead.remove();
            } else if (head.level() > wanted.level()) {
                enter(ahead.remove());
            } else {
                return head.equals(wanted);
            }
        }
        return false;
    }
}
