package io.gq.client.internal;

import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/** Iterates over a paged response, requesting each page when the previous one is used up. Pages may be empty. */
public final class Pages<T, C> implements Iterator<T> {

    /** @param next the cursor of the following page, or null after the last one */
    public record Page<T, C>(List<T> items, @Nullable C next) {}

    private final Function<C, Page<T, C>> fetch;
    private Iterator<T> items = Collections.emptyIterator();
    private @Nullable C cursor;

    public Pages(C first, Function<C, Page<T, C>> fetch) {
        this.cursor = first;
        this.fetch = fetch;
    }

    @Override
    public boolean hasNext() {
        while (!items.hasNext() && cursor != null) {
            Page<T, C> page = fetch.apply(cursor);
            items = page.items().iterator();
            cursor = page.next();
        }
        return items.hasNext();
    }

    @Override
    public T next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        return items.next();
    }

    public Stream<T> stream() {
        return StreamSupport.stream(Spliterators.spliteratorUnknownSize(this, Spliterator.ORDERED), false);
    }
}
