package io.gq.console.api;

import io.gq.console.http.Inputs;
import io.gq.console.http.Request;
import io.gq.core.TopicPartition;
import io.gq.gateway.cluster.Failures;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A page of a list. The optional fields depend on the list. */
record Page<T>(
        List<T> items,
        @Nullable String next,
        @Nullable Long total,
        @Nullable List<Integer> unavailablePartitions,
        @Nullable List<Integer> unavailableBrokers) {

    static <T> Page<T> of(List<T> items) {
        return new Page<>(items, null, null, null, null);
    }

    /** Applies {@code q}, {@code sort}, {@code after} and {@code limit}. */
    static <T> Page<T> byName(Request request, Collection<T> all, Function<T, String> name) {
        Comparator<String> order = request.choice("sort", "name", "-name").equals("-name")
                ? Comparator.reverseOrder()
                : Comparator.naturalOrder();
        String text = request.query("q", "");
        String after = request.query("after");
        List<T> matches =
                all.stream().filter(item -> contains(name.apply(item), text)).toList();
        Stream<T> rest = matches.stream()
                .filter(item -> after == null || order.compare(name.apply(item), after) > 0)
                .sorted(Comparator.comparing(name, order));
        return first(rest, request.limit(), false, name).withTotal(matches.size());
    }

    /** Applies {@code after} and {@code limit}, in the order of topics and partition numbers. */
    static <T> Page<T> byPartition(Request request, List<T> all, Function<T, TopicPartition> key) {
        String cursor = request.query("after", "-0");
        int dash = cursor.lastIndexOf('-');
        if (dash < 0) {
            throw Failures.invalidCursor(cursor);
        }
        TopicPartition after = new TopicPartition(cursor.substring(0, dash), (int)
                Inputs.number("after", cursor.substring(dash + 1), 0, Integer.MAX_VALUE));
        Stream<T> rest = all.stream()
                .filter(item -> key.apply(item).compareTo(after) > 0)
                .sorted(Comparator.comparing(key));
        return first(rest, request.limit(), false, item -> key.apply(item).toString())
                .withTotal(all.size());
    }

    /** @param more whether further items follow those of the stream */
    static <T> Page<T> first(Stream<T> sorted, int limit, boolean more, Function<T, String> cursor) {
        List<T> found = sorted.limit(limit + 1L).toList();
        List<T> items = found.subList(0, Math.min(limit, found.size()));
        boolean continues = found.size() > limit || (more && !items.isEmpty());
        return new Page<>(items, continues ? cursor.apply(items.get(items.size() - 1)) : null, null, null, null);
    }

    /** For an order by values that change, which cannot serve as a cursor. An item that moves between requests may be repeated or missed. */
    static <T> Page<T> byRank(Request request, List<T> all, Comparator<T> order) {
        long skipped = request.number("after", 0, Integer.MAX_VALUE);
        int limit = request.limit();
        return first(all.stream().sorted(order).skip(skipped), limit, false, last -> Long.toString(skipped + limit))
                .withTotal(all.size());
    }

    static boolean contains(String text, String part) {
        return part.isEmpty() || text.toLowerCase(Locale.ROOT).contains(part.toLowerCase(Locale.ROOT));
    }

    /** The numbers below {@code partitions} that no broker reported. */
    static List<Integer> missing(int partitions, Stream<Integer> reported) {
        Set<Integer> present = reported.collect(Collectors.toSet());
        return IntStream.range(0, partitions)
                .filter(partition -> !present.contains(partition))
                .boxed()
                .toList();
    }

    <R> Page<R> withItems(List<R> others) {
        return new Page<>(others, next, total, unavailablePartitions, unavailableBrokers);
    }

    Page<T> withTotal(long count) {
        return new Page<>(items, next, count, unavailablePartitions, unavailableBrokers);
    }

    Page<T> withUnavailablePartitions(List<Integer> partitions) {
        return new Page<>(items, next, total, partitions, unavailableBrokers);
    }

    Page<T> withUnavailableBrokers(List<Integer> brokers) {
        return new Page<>(items, next, total, unavailablePartitions, brokers);
    }
}
