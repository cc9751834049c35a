package io.gq.raft.disk;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.UUID;
import java.util.zip.CRC32C;

/**
 * One slot in the file of {@link SyncedEnds}. It is stored twice in a row, so a torn write leaves one valid copy. Big-endian:
 *
 * <pre>
 *   int32 kind, int128 id, int64 end, int32 CRC32C of the preceding bytes
 * </pre>
 */
record EndSlot(Kind kind, UUID id, long end) {
    /** The ordinals are stored. */
    enum Kind {
        FREE,
        /** The first slot. Its end is the number of slots in the file. */
        HEADER,
        /** The id is a group, and the end is the index after the last entry of its Raft log. */
        LOG,
        /** The id is the sequence and salt of a file of the write-ahead log, and the end is a position in it. */
        WAL,
        /** The id is a group whose Raft log was durable when it was last opened, and has only been appended to since. The end is 0. */
        APPEND_ONLY
    }

    static final int BYTES = 64;
    static final EndSlot FREE = new EndSlot(Kind.FREE, new UUID(0, 0), 0);

    private static final int COPY_BYTES = BYTES / 2;
    private static final int CHECKED_BYTES = COPY_BYTES - Integer.BYTES;

    /** "gq-ends", and the version of the format. */
    private static final UUID MAGIC = new UUID(0x67712d656e647300L, 1);

    static EndSlot header(int slots) {
        return new EndSlot(Kind.HEADER, MAGIC, slots);
    }

    @SuppressWarnings("EnumOrdinal") // the golden bytes in SyncedEndsTest pin them
    void encode(ByteBuffer out) {
        int start = out.position();
        out.putInt(kind.ordinal())
                .putLong(id.getMostSignificantBits())
                .putLong(id.getLeastSignificantBits())
                .putLong(end)
                .putInt(checksum(out, start))
                .put(out.slice(start, COPY_BYTES));
    }

    /** Returns empty if both copies are corrupt. */
    static Optional<EndSlot> decode(ByteBuffer file, int number) {
        for (int start = number * BYTES; start < (number + 1) * BYTES; start += COPY_BYTES) {
            ByteBuffer copy = file.slice(start, COPY_BYTES);
            int kind = copy.getInt();
            if (copy.getInt(CHECKED_BYTES) == checksum(copy, 0) && kind >= 0 && kind < Kind.values().length) {
                return Optional.of(
                        new EndSlot(Kind.values()[kind], new UUID(copy.getLong(), copy.getLong()), copy.getLong()));
            }
        }
        return Optional.empty();
    }

    private static int checksum(ByteBuffer bytes, int start) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.slice(start, CHECKED_BYTES));
        return (int) crc.getValue();
    }
}
