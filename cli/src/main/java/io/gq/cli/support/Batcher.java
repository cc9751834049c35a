package io.gq.cli.support;

import io.gq.core.io.IoConsumer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Collects a sequence of any length into batches of a limited size. Not thread-safe. */
public final class Batcher<T> implements IoConsumer<T> {

    private final int itemsMax;
    private final IoConsumer<List<T>> batches;
    private List<T> items = new ArrayList<>();

    public Batcher(int itemsMax, IoConsumer<List<T>> batches) {
        this.itemsMax = itemsMax;
        this.batches = batches;
    }

    @Override
    public void accept(T item) throws IOException {
        items.add(item);
        if (items.size() == itemsMax) {
            flush();
        }
    }

    /** Passes on the incomplete batch, if there is one. */
    public void flush() throws IOException {
        if (!items.isEmpty()) {
            List<T> batch = items;
            items = new ArrayList<>();
            batches.accept(batch);
        }
    }
}
