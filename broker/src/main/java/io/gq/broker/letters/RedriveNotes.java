package io.gq.broker.letters;

import io.gq.controller.image.Wire;
import io.gq.core.BrokerException;
import io.gq.core.TopicId;
import io.gq.core.queue.LetterId;
import io.gq.proto.v1.GroupOffset;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The letters that a client redrove itself, as the CLI does at feature level 2 and the 0.2.0 CLI does at any level. For each partition it
 * commits the offset below which it redrove everything, and lists later inclusive ranges in the metadata: {@code 17-19 25-25}.
 */
final class RedriveNotes {

    private static final Pattern RANGE = Pattern.compile("(\\d{1,18})-(\\d{1,18})");

    private long before;
    private final NavigableMap<Long, Long> ranges = new TreeMap<>();

    RedriveNotes(List<GroupOffset> committed, TopicId topic, int partition) {
        for (GroupOffset note : committed) {
            if (note.getPartition() == partition && note.getTopicId().equals(Wire.topicId(topic))) {
                before = note.getOffset();
                RANGE.matcher(note.getMetadata())
                        .results()
                        .forEach(range -> ranges.put(Long.parseLong(range.group(1)), Long.parseLong(range.group(2))));
            }
        }
    }

    /** Without the group coordinator, returns no notes, so that its outage does not make dead letters unavailable. */
    static RedriveNotes ifAvailable(LetterTopicReader topic, LetterId inPartitionOf) {
        List<GroupOffset> committed;
        try {
            committed = topic.redriveNotes();
        } catch (BrokerException e) {
            committed = List.of();
        }
        return new RedriveNotes(committed, inPartitionOf.topic(), inPartitionOf.partition());
    }

    boolean contains(long offset) {
        Map.Entry<Long, Long> range = ranges.floorEntry(offset);
        return offset < before || (range != null && offset <= range.getValue());
    }
}
