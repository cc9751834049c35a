package io.gq.partition.state.queue;

import io.gq.core.Tags;
import io.gq.partition.table.Encoder;
import io.gq.partition.table.Rows;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The categories that a worker accepts. It knows their order in an index, so that a scan can seek past all others. */
public final class CategoryFilter {

    public static final CategoryFilter ALL = new CategoryFilter(null, Set.of(), true);

    private final @Nullable NavigableSet<String> tags;
    private final Set<String> types;
    private final NavigableSet<byte[]> encodedTypes = new TreeSet<>(Arrays::compareUnsigned);
    private final boolean suspects;

    /**
     * @param tags those that the worker has; null for all
     * @param types empty for all
     */
    public CategoryFilter(@Nullable Set<String> tags, Set<String> types, boolean suspects) {
        this.tags = tags == null ? null : new TreeSet<>(tags);
        this.types = types;
        this.suspects = suspects;
        types.forEach(type -> encodedTypes.add(new Encoder().text(type).toArray()));
    }

    public boolean accepts(Category category) {
        return (suspects || !category.suspect())
                && (tags == null || Tags.has(tags, category.tags()))
                && (types.isEmpty() || types.contains(category.type()));
    }

    /** Is equal for workers with the same tags and types. */
    public int fingerprint() {
        return Objects.hash(tags, types);
    }

    /** Returns a key of the index below which no accepted category follows a rejected one. */
    byte[] skip(byte[] index, Category rejected) {
        if (rejected.suspect() && !suspects) {
            return Rows.after(index);
        }
        Encoder key = new Encoder(index).flag(rejected.suspect());
        if (tags != null && !Tags.has(tags, rejected.tags())) {
            return skipTags(key.text(rejected.tags()).toArray(), rejected.tags(), tags);
        }
        key.text(rejected.tags());
        byte[] type = encodedTypes.higher(new Encoder().text(rejected.type()).toArray());
        return type == null ? Rows.after(key.toArray()) : key.raw(type).toArray();
    }

    /** Keeps the text's length and its tags before the first that the worker lacks, and continues with the worker's next tag. */
    private static byte[] skipTags(byte[] key, String text, NavigableSet<String> own) {
        int kept = key.length - utf8(text).length;
        String next = null;
        for (String tag : Tags.in(text)) {
            if (!own.contains(tag)) {
                next = own.higher(tag);
                break;
            }
            kept += utf8(tag).length + 1;
        }
        byte[] start = Arrays.copyOf(key, kept);
        return next == null ? Rows.after(start) : QueueKeys.join(start, utf8(next));
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
