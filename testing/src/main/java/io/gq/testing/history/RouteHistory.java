package io.gq.testing.history;

import io.gq.core.TopicPartition;
import java.util.List;
import java.util.Set;

/**
 * The source and the targets of one route, read after the route has had time to catch up.
 *
 * @param originals the committed records of the source that the route covers
 * @param copies the records that the route wrote to its targets, in any order
 */
public record RouteHistory(List<Original> originals, List<Copy> copies) {

    /** @param targets the topics to which the rules send the record */
    public record Original(TopicPartition partition, long offset, String value, Set<String> targets) {
        public Original {
            targets = Set.copyOf(targets);
        }
    }

    /** @param origin the value of the header {@code gq-route-origin}: {@code topic/partition/offset} */
    public record Copy(TopicPartition partition, long offset, String value, String origin) {}

    public RouteHistory {
        originals = List.copyOf(originals);
        copies = List.copyOf(copies);
    }
}
