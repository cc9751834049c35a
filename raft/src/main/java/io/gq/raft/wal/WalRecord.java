package io.gq.raft.wal;

import io.gq.core.GroupId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.UUID;

/**
 * One change to the files of a Raft group. Big-endian:
 *
 * <pre>
 *   int8 kind, int128 group, int64 startIndex, int64 position, int32 length, bytes
 * </pre>
 *
 * @param startIndex for {@link Kind#ENTRIES}, identifies the group's open segment; otherwise 0
 * @param position for {@link Kind#ENTRIES}, where the bytes belong in that segment; otherwise 0
 */
record WalRecord(Kind kind, GroupId group, long startIndex, long position, ByteBuffer bytes) {
    /** The ordinals are stored. */
    enum Kind {
        /** Encoded entries. */
        ENTRIES,
        /** The new content of the vote file. */
        VOTE,
        /** The group's own files are synced, and its earlier records must not be replayed. */
        RELEASE
    }

    private static final int HEADER_BYTES = 1 + 4 * Long.BYTES + Integer.BYTES;

    static WalRecord entries(GroupId group, long startIndex, long position, ByteBuffer bytes) {
        return new WalRecord(Kind.ENTRIES, group, startIndex, position, bytes);
    }

    static WalRecord vote(GroupId group, ByteBuffer content) {
        return new WalRecord(Kind.VOTE, group, 0, 0, content);
    }

    static WalRecord release(GroupId group) {
        return new WalRecord(Kind.RELEASE, group, 0, 0, ByteBuffer.allocate(0));
    }

    int sizeBytes() {
        return HEADER_BYTES + bytes.remaining();
    }

    @SuppressWarnings("EnumOrdinal") // the golden bytes in WriteAheadLogTest pin them
    void encode(ByteBuffer out) {
        out.put((byte) kind.ordinal())
                .putLong(group.value().getMostSignificantBits())
                .putLong(group.value().getLeastSignificantBits())
                .putLong(startIndex)
                .putLong(position)
                .putInt(bytes.remaining())
                .put(bytes.duplicate());
    }

    /** The result shares its bytes with {@code in}. */
    static WalRecord decode(ByteBuffer in) throws IOException {
        if (in.remaining() < HEADER_BYTES) {
            throw new IOException("record: " + in.remaining() + " bytes (expected: >= " + HEADER_BYTES + ")");
        }
        int kind = in.get();
        GroupId group = new GroupId(new UUID(in.getLong(), in.getLong()));
        long startIndex = in.getLong();
        long position = in.getLong();
        int length = in.getInt();
        if (kind < 0 || kind >= Kind.values().length || position < 0 || length < 0 || length > in.remaining()) {
            throw new IOException("malformed record: kind " + kind + ", position " + position + ", length " + length);
        }
        ByteBuffer bytes = in.slice(in.position(), length);
        in.position(in.position() + length);
        return new WalRecord(Kind.values()[kind], group, startIndex, position, bytes);
    }
}
