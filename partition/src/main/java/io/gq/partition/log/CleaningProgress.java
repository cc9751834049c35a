package io.gq.partition.log;

import java.nio.ByteBuffer;

/**
 * How far one replica has compacted its own segments. It is stored with the checkpoint that names those segments.
 *
 * @param cleanedTo below it, no record is superseded by another record below it
 * @param tombstonesRemovedTo the offset after the last tombstone that was removed
 * @param agingTo tombstones below it are waiting for their retention to pass; 0 if there are none
 * @param agingSinceMs the agreed time since which they have been waiting, or {@link #NO_TIME} until there is one
 */
public record CleaningProgress(long cleanedTo, long tombstonesRemovedTo, long agingTo, long agingSinceMs) {

    public static final long NO_TIME = -1;
    public static final int BYTES = 4 * Long.BYTES;

    /** The progress of a log that has never been compacted. */
    public static final CleaningProgress NONE = new CleaningProgress(0, 0, 0, NO_TIME);

    public boolean isNone() {
        return equals(NONE);
    }

    /** Returns what holds for a log that consists of parts of this one and of the other one. */
    public CleaningProgress merge(CleaningProgress other) {
        if (equals(other)) {
            return this;
        }
        long cleaned = Math.min(cleanedTo, other.cleanedTo);
        return new CleaningProgress(
                cleaned, Math.max(tombstonesRemovedTo, other.tombstonesRemovedTo), cleaned, NO_TIME);
    }

    CleaningProgress withTombstonesRemovedTo(long offset) {
        return new CleaningProgress(cleanedTo, Math.max(tombstonesRemovedTo, offset), agingTo, agingSinceMs);
    }

    CleaningProgress withCleanedTo(long offset) {
        return new CleaningProgress(offset, tombstonesRemovedTo, agingTo, agingSinceMs);
    }

    CleaningProgress withAging(long to, long sinceMs) {
        return new CleaningProgress(cleanedTo, tombstonesRemovedTo, to, to == 0 ? NO_TIME : sinceMs);
    }

    /** Writes {@link #BYTES} bytes: the four components as i64. */
    public ByteBuffer encode(ByteBuffer out) {
        return out.putLong(cleanedTo)
                .putLong(tombstonesRemovedTo)
                .putLong(agingTo)
                .putLong(agingSinceMs);
    }

    public static CleaningProgress decode(ByteBuffer in) {
        return new CleaningProgress(in.getLong(), in.getLong(), in.getLong(), in.getLong());
    }
}
