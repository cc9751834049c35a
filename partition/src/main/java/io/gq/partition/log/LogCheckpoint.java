package io.gq.partition.log;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a log is known to hold durably.
 *
 * @param index the last applied index it covers; -1: nothing was ever checkpointed
 * @param segments the committed part of the log, oldest first
 * @param staged what was copied from a peer by a snapshot that is not complete
 * @param stagedFromOffset where the copy begins
 * @param compacted null unless the copy comes from a compacted log
 * @param cleaning how far the segments are compacted
 */
public record LogCheckpoint(
        long index,
        long startOffset,
        long highWatermark,
        List<SegmentMark> segments,
        List<SegmentMark> staged,
        long stagedFromOffset,
        @Nullable CompactedCopy compacted,
        CleaningProgress cleaning) {

    public static final LogCheckpoint NONE = new LogCheckpoint(-1, 0, 0, List.of(), List.of(), 0);

    public LogCheckpoint {
        segments = List.copyOf(segments);
        staged = List.copyOf(staged);
    }

    /** A checkpoint of a log that has never been compacted. */
    public LogCheckpoint(
            long index,
            long startOffset,
            long highWatermark,
            List<SegmentMark> segments,
            List<SegmentMark> staged,
            long stagedFromOffset) {
        this(index, startOffset, highWatermark, segments, staged, stagedFromOffset, null, CleaningProgress.NONE);
    }
}
