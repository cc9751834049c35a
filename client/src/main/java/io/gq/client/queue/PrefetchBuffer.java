package io.gq.client.queue;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Leased records that have not started, ordered by priority and then by arrival. Not thread-safe. */
final class PrefetchBuffer {

    private final NavigableMap<Integer, Deque<QueueRecord>> byPriority = new TreeMap<>(Comparator.reverseOrder());
    private int size;

    void add(QueueRecord record) {
        byPriority
                .computeIfAbsent(record.priority(), priority -> new ArrayDeque<>())
                .add(record);
        size++;
    }

    int size() {
        return size;
    }

    @Nullable
    QueueRecord peek() {
        for (Deque<QueueRecord> records : byPriority.values()) {
            if (!records.isEmpty()) {
                return records.peek();
            }
        }
        return null;
    }

    /** Returns the highest priority, or -1 if the buffer is empty. */
    int topPriority() {
        QueueRecord first = peek();
        return first == null ? -1 : first.priority();
    }

    List<QueueRecord> first(int max) {
        return byPriority.values().stream().flatMap(Deque::stream).limit(max).toList();
    }

    void remove(QueueRecord record) {
        Deque<QueueRecord> records = byPriority.get(record.priority());
        if (records != null && records.remove(record)) {
            size--;
        }
    }

    /** Removes and returns the matching records. */
    List<QueueRecord> extract(Predicate<QueueRecord> filter) {
        List<QueueRecord> removed = new ArrayList<>();
        byPriority.values().forEach(records -> records.removeIf(record -> filter.test(record) && removed.add(record)));
        size -= removed.size();
        return removed;
    }
}
