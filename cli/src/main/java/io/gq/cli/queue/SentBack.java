package io.gq.cli.queue;

import io.gq.client.consumer.CommittedOffset;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Which dead letters of a partition were sent back: all before an offset, and ranges after it. These stand in the note beside a group's offset:
 * {@code 17-19 25-25}.
 */
final class SentBack {

    private static final int NOTE_MAX = 4_000;

    /** Everything before it was sent back, or is no dead letter. */
    private long before;

    /** The first offsets of ranges after it, and their last ones. */
    private final NavigableMap<Long, Long> ranges = new TreeMap<>();

    private boolean passedSome;

    static SentBack of(CommittedOffset committed) {
        SentBack sent = new SentBack();
        sent.before = committed.offset();
        for (String range : committed.metadata().split(" ", -1)) {
            int dash = range.indexOf('-');
            if (dash > 0) {
                sent.ranges.put(Long.parseLong(range.substring(0, dash)), Long.parseLong(range.substring(dash + 1)));
            }
        }
        return sent;
    }

    boolean contains(long offset) {
        Map.Entry<Long, Long> range = ranges.floorEntry(offset);
        return offset < before || (range != null && range.getValue() >= offset);
    }

    long before() {
        return before;
    }

    /** Called for each dead letter that was not sent back, in their order: this one was, or it is left where it is. */
    void visited(long offset, boolean sentBack) {
        if (!sentBack) {
            before = passedSome ? before : offset;
            passedSome = true;
        } else if (passedSome) {
            Map.Entry<Long, Long> range = ranges.floorEntry(offset);
            if (range != null && range.getValue() == offset - 1) {
                ranges.put(range.getKey(), offset);
            } else {
                ranges.put(offset, offset);
            }
        } else {
            before = offset + 1;
        }
        ranges.headMap(before).clear();
    }

    /** Whether there is room for one more range. */
    boolean hasRoom() {
        return note().length() < NOTE_MAX;
    }

    CommittedOffset committed() {
        return new CommittedOffset(before, note());
    }

    private String note() {
        StringBuilder note = new StringBuilder();
        ranges.forEach((from, to) ->
                note.append(note.isEmpty() ? "" : " ").append(from).append('-').append(to));
        return note.toString();
    }
}
