package io.gq.partition.log;

import java.nio.ByteBuffer;

/**
 * What is known about a copy from a peer whose log is compacted.
 *
 * @param heldOffset the high watermark of this log when the copy began
 * @param replacing whether the copy replaces the whole log instead of extending it
 * @param cleanTo copied records may be missing because of later records below this offset
 * @param cleaning what holds for the copied entries
 */
public record CompactedCopy(long heldOffset, boolean replacing, long cleanTo, CleaningProgress cleaning) {

    public static final int BYTES = 2 * Long.BYTES + 1 + CleaningProgress.BYTES;

    /** Returns the copy as it is when another snapshot continues it. */
    public CompactedCopy continued(long senderCleanTo, CleaningProgress sender) {
        return new CompactedCopy(heldOffset, replacing, Math.max(cleanTo, senderCleanTo), cleaning.merge(sender));
    }

    /** Writes {@link #BYTES} bytes: heldOffset i64, replacing u8, cleanTo i64, {@link CleaningProgress}. */
    public ByteBuffer encode(ByteBuffer out) {
        return cleaning.encode(
                out.putLong(heldOffset).put((byte) (replacing ? 1 : 0)).putLong(cleanTo));
    }

    public static CompactedCopy decode(ByteBuffer in) {
        return new CompactedCopy(in.getLong(), in.get() != 0, in.getLong(), CleaningProgress.decode(in));
    }
}
