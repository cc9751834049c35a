package io.gq.console.api;

import io.gq.core.service.TopicDescription;
import io.gq.gateway.cluster.Failures;
import java.util.Arrays;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Encodes a position in each partition of a topic. It is not valid for a recreated topic. */
final class RecordCursor {

    /** The position in a partition that has not been reachable yet. */
    static final long UNKNOWN = -1;

    private RecordCursor() {}

    static String encode(TopicDescription topic, Stream<Long> positions) {
        return positions
                .map(position -> Long.toString(position, Character.MAX_RADIX))
                .collect(Collectors.joining(".", prefix(topic), ""));
    }

    /** Partitions that were added later are at 0. */
    static long[] decode(TopicDescription topic, String cursor) {
        if (!cursor.startsWith(prefix(topic))) {
            throw Failures.invalid("after", cursor, "a cursor of this topic, from after it was last created");
        }
        try {
            long[] positions = Arrays.stream(
                            cursor.substring(prefix(topic).length()).split("\\.", -1))
                    .mapToLong(text -> Long.parseLong(text, Character.MAX_RADIX))
                    .toArray();
            return Arrays.copyOf(positions, topic.partitions().size());
        } catch (NumberFormatException e) {
            throw Failures.invalidCursor(cursor);
        }
    }

    private static String prefix(TopicDescription topic) {
        return Integer.toHexString(topic.id().value().hashCode()) + ".";
    }
}
