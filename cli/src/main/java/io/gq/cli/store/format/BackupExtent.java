package io.gq.cli.store.format;

import java.util.List;

/**
 * An object that covers the offsets from {@code firstOffset} up to {@code endOffset}. It holds either their data, or a {@link Page} of
 * smaller extents, so a short list of extents can describe any amount of data. The offsets of rows count their bytes.
 *
 * @param lastTerm and {@code lastCrc}: the leader epoch and CRC of the last batch in an object of records, and otherwise 0
 * @param level 0 for data; the extents in a page are one level below it
 * @param dataBytes the size of the data objects that it covers
 */
public record BackupExtent(
        ObjectRef object, long firstOffset, long endOffset, int lastTerm, int lastCrc, int level, long dataBytes) {

    static final int LEVEL_MAX = 32;

    public BackupExtent {
        if (firstOffset < 0 || endOffset <= firstOffset) {
            throw new IllegalArgumentException("offsets of " + object.name() + ": " + firstOffset + " to " + endOffset
                    + " (expected: at least one)");
        }
        if (level < 0 || level > LEVEL_MAX) {
            throw new IllegalArgumentException(
                    "level of " + object.name() + ": " + level + " (expected: 0 to " + LEVEL_MAX + ")");
        }
        if (level == 0 ? dataBytes != object.bytes() : dataBytes < 0) {
            throw new IllegalArgumentException(
                    "dataBytes of " + object.name() + ": " + dataBytes + " (expected: the size of its data)");
        }
    }

    public static BackupExtent ofRecords(
            ObjectRef object, long firstOffset, long endOffset, int lastTerm, int lastCrc) {
        return new BackupExtent(object, firstOffset, endOffset, lastTerm, lastCrc, 0, object.bytes());
    }

    /** @param firstOffset the size of the rows in earlier objects */
    public static BackupExtent ofRows(ObjectRef object, long firstOffset) {
        return new BackupExtent(object, firstOffset, firstOffset + object.bytes(), 0, 0, 0, object.bytes());
    }

    public boolean holdsPage() {
        return level > 0;
    }

    public static long dataBytes(List<BackupExtent> extents) {
        return extents.stream().mapToLong(BackupExtent::dataBytes).sum();
    }

    /** Returns where the extents end, or {@code otherwise} if there are none. */
    public static long endOf(List<BackupExtent> extents, long otherwise) {
        return extents.isEmpty() ? otherwise : extents.get(extents.size() - 1).endOffset();
    }

    /** Checks that the extents begin at the offset and leave no gap. */
    static void checkContiguous(List<BackupExtent> extents, long firstOffset) {
        long next = firstOffset;
        for (BackupExtent extent : extents) {
            if (extent.firstOffset() != next) {
                throw new IllegalArgumentException(
                        "firstOffset: " + extent.firstOffset() + " (expected: " + next + ")");
            }
            next = extent.endOffset();
        }
    }
}
