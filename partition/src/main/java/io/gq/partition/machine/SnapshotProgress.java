package io.gq.partition.machine;

import io.gq.partition.log.CompactedCopy;
import io.gq.partition.log.SegmentedLog;
import io.gq.partition.machine.SnapshotFrames.Manifest;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * What a replica that wants a snapshot has already. Sender and receiver both derive from it where the copy begins.
 *
 * <pre>
 *   version u8 = 1, committedOffset i64, stagedFromOffset i64, stagedEndOffset i64, checkpointIndex i64,
 *   and if the incomplete copy came from a compacted log: {@link CompactedCopy}
 * </pre>
 *
 * @param committedOffset everything below it, from its log start on
 * @param stagedFromOffset and {@code stagedEndOffset}: what an incomplete copy brought; equal where there is none
 */
record SnapshotProgress(
        long committedOffset,
        long stagedFromOffset,
        long stagedEndOffset,
        long checkpointIndex,
        @Nullable CompactedCopy compacted) {

    private static final byte VERSION = 1;
    private static final int BYTES = 1 + 4 * Long.BYTES;

    SnapshotProgress(long committedOffset, long stagedFromOffset, long stagedEndOffset, long checkpointIndex) {
        this(committedOffset, stagedFromOffset, stagedEndOffset, checkpointIndex, null);
    }

    static SnapshotProgress of(SegmentedLog log, long checkpointIndex) {
        long committed = log.highWatermark();
        return log.staging()
                .staged()
                .map(s ->
                        new SnapshotProgress(committed, s.fromOffset(), s.endOffset(), checkpointIndex, s.compacted()))
                .orElse(new SnapshotProgress(committed, committed, committed, checkpointIndex));
    }

    /** Where a copy of the sender's log must begin. */
    long copyFrom(Manifest sender) {
        if (goesOn(sender)) {
            return stagedEndOffset;
        }
        return needsReplacement(sender) ? 0 : committedOffset;
    }

    /**
     * Whether a new copy replaces the whole log. It must if the sender has removed a tombstone that this log lacks, because the deleted
     * value may still be here. It also does if nothing here is worth keeping, which saves compacting the copy again.
     */
    boolean needsReplacement(Manifest sender) {
        return sender.cleaning().tombstonesRemovedTo() > committedOffset
                || (sender.cleanTo() > 0 && committedOffset <= sender.startOffset());
    }

    /** Whether the sender can complete what was copied before. */
    boolean goesOn(Manifest sender) {
        return stagedEndOffset > stagedFromOffset && leavesNoHole(sender) && keepsLatestRecords(sender);
    }

    private boolean leavesNoHole(Manifest sender) {
        boolean replacing = stagedFromOffset > committedOffset || (compacted != null && compacted.replacing());
        boolean connects = replacing ? sender.startOffset() >= stagedFromOffset : stagedFromOffset == committedOffset;
        return connects && sender.startOffset() <= stagedEndOffset && stagedEndOffset <= sender.highWatermark();
    }

    /** The sender has every record that supersedes one missing here, and every tombstone for a value that may still be here. */
    private boolean keepsLatestRecords(Manifest sender) {
        long cleanedTo = compacted != null && compacted.replacing()
                ? compacted.cleaning().cleanedTo()
                : 0;
        return (compacted == null || sender.cleanTo() >= compacted.cleanTo())
                && sender.cleaning().tombstonesRemovedTo() <= Math.max(stagedEndOffset, cleanedTo);
    }

    ByteBuffer encode() {
        ByteBuffer out = ByteBuffer.allocate(BYTES + (compacted == null ? 0 : CompactedCopy.BYTES))
                .put(VERSION)
                .putLong(committedOffset)
                .putLong(stagedFromOffset)
                .putLong(stagedEndOffset)
                .putLong(checkpointIndex);
        return (compacted == null ? out : compacted.encode(out)).flip();
    }

    static SnapshotProgress decode(ByteBuffer bytes) throws IOException {
        ByteBuffer in = bytes.duplicate();
        if ((in.remaining() != BYTES && in.remaining() != BYTES + CompactedCopy.BYTES) || in.get() != VERSION) {
            throw new IOException("held: " + bytes.remaining() + " bytes (expected: version " + VERSION + ")");
        }
        return new SnapshotProgress(
                in.getLong(),
                in.getLong(),
                in.getLong(),
                in.getLong(),
                in.hasRemaining() ? CompactedCopy.decode(in) : null);
    }
}
