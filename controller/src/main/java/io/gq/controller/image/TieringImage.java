package io.gq.controller.image;

import io.gq.core.TopicId;
import io.gq.proto.v1.MarkerRenewal;
import io.gq.proto.v1.TieringRecord;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * What the cluster keeps in its object store.
 *
 * @param marker the name of an object by which a broker recognizes the store; empty while there is none
 * @param topics every topic that is or was tiered. A deleted one stays until its objects are gone
 * @param renewal the latest renewal of the marker; its generation is 0 if there was none
 * @param adoptedMs when an operator last adopted the store; 0 if that never happened
 */
public record TieringImage(String marker, Set<TopicId> topics, MarkerRenewal renewal, long adoptedMs) {

    /** The topic setting that adds a topic to {@link #topics}. */
    public static final String SETTING = "tiered";

    public static final TieringImage EMPTY = new TieringImage("", Set.of(), MarkerRenewal.getDefaultInstance(), 0);

    public TieringImage {
        SortedSet<TopicId> sorted = new TreeSet<>(Comparator.comparing(TopicId::value));
        sorted.addAll(topics);
        topics = Collections.unmodifiableSet(sorted);
    }

    TieringImage including(TopicImage topic) {
        if (!"true".equals(topic.config().get(SETTING)) || topics.contains(topic.id())) {
            return this;
        }
        Set<TopicId> more = new HashSet<>(topics);
        more.add(topic.id());
        return new TieringImage(marker, more, renewal, adoptedMs);
    }

    /** The marker is dropped with the last topic, so that the cluster can then use another store. */
    public TieringImage without(TopicId topic) {
        Set<TopicId> rest = new HashSet<>(topics);
        rest.remove(topic);
        return rest.isEmpty() ? EMPTY : new TieringImage(marker, rest, renewal, adoptedMs);
    }

    TieringRecord toRecord() {
        TieringRecord.Builder stored = TieringRecord.newBuilder()
                .setMarker(marker)
                .addAllTopicIds(topics.stream().map(Wire::topicId).toList())
                .setAdoptedMs(adoptedMs);
        // Below feature level 5, the record must not have the field, even if it is empty.
        return (renewal.getGeneration() == 0 ? stored : stored.setRenewal(renewal)).build();
    }

    static TieringImage fromRecord(TieringRecord stored) {
        return new TieringImage(
                stored.getMarker(),
                stored.getTopicIdsList().stream().map(Wire::topicId).collect(Collectors.toSet()),
                stored.getRenewal(),
                stored.getAdoptedMs());
    }
}
