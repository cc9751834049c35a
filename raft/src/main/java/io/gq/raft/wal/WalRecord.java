package io.gq.raft.wal;

import io.gq.core.GroupId;
import io.gq.core.replication.FileWrite;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * One change to the files of a Raft group. Big-endian:
 *
 * <pre>
 *   int8 kind, int128 group, int64 startIndex, int64 position, int32 length, bytes
 *   then, only for PAYLOAD: int8 length, the file's name in ASCII
 * </pre>
 *
 * @param startIndex for ENTRIES and ROLL, identifies the group's open segment; otherwise 0
 * @param position for ENTRIES and PAYLOAD, where the bytes belong in the file; for ROLL, the segment's final size; otherwise 0
 * @param file for PAYLOAD, a name in the group's payload directory; otherwise empty
 */
record WalRecord(Kind kind, GroupId group, long startIndex, long position, ByteBuffer bytes, String file) {
    /** The ordinals are stored. */
    enum Kind {
        /** Encoded entries. */
        ENTRIES,
        /** The new content of the vote file. */
        VOTE,
        /** The group's own files are synced, and its earlier records must not be replayed. */
        RELEASE,
        /** Bytes of a file that holds payloads. From feature level 4. */
        PAYLOAD,
        /** The open segment is sealed, and the next one starts. The bytes are its last index, as an int64. From feature level 4. */
        ROLL,
        /** The group is new, and its vote and first segment follow. The bytes are its registration. From feature level 4. */
        CREATE
    }

    private static final int HEADER_BYTES = 1 + 4 * Long.BYTES + Integer.BYTES;

    private static final Pattern FILE_NAME = Pattern.compile("\\w[\\w.-]*");

    static WalRecord entries(GroupId group, long startIndex, long position, ByteBuffer bytes) {
        return new WalRecord(Kind.ENTRIES, group, startIndex, position, bytes, "");
    }

    static WalRecord payload(GroupId group, FileWrite write) {
        return new WalRecord(Kind.PAYLOAD, group, 0, write.position(), write.bytes(), write.file());
    }

    static WalRecord roll(GroupId group, long startIndex, long size, long lastIndex) {
        return new WalRecord(
                Kind.ROLL,
                group,
                startIndex,
                size,
                ByteBuffer.allocate(Long.BYTES).putLong(0, lastIndex),
                "");
    }

    static WalRecord vote(GroupId group, ByteBuffer content) {
        return new WalRecord(Kind.VOTE, group, 0, 0, content, "");
    }

    static WalRecord create(GroupId group, ByteBuffer registration) {
        return new WalRecord(Kind.CREATE, group, 0, 0, registration, "");
    }

    static WalRecord release(GroupId group) {
        return new WalRecord(Kind.RELEASE, group, 0, 0, ByteBuffer.allocate(0), "");
    }

    /** Only for a PAYLOAD. */
    FileWrite fileWrite() {
        return new FileWrite(file, position, bytes);
    }

    /** Only for a ROLL. */
    long lastIndex() {
        return bytes.getLong(bytes.position());
    }

    int sizeBytes() {
        return HEADER_BYTES + bytes.remaining() + (kind == Kind.PAYLOAD ? 1 + file.length() : 0);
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
        if (kind == Kind.PAYLOAD) {
            out.put((byte) file.length()).put(file.getBytes(StandardCharsets.US_ASCII));
        }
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
        Kind known = Kind.values()[kind];
        if (known == Kind.ROLL && length != Long.BYTES) {
            throw new IOException("roll: " + length + " bytes (expected: " + Long.BYTES + ")");
        }
        return new WalRecord(known, group, startIndex, position, bytes, known == Kind.PAYLOAD ? decodeName(in) : "");
    }

    private static String decodeName(ByteBuffer in) throws IOException {
        int length = in.hasRemaining() ? in.get() : 0;
        byte[] bytes = new byte[Math.max(0, Math.min(length, in.remaining()))];
        in.get(bytes);
        String name = new String(bytes, StandardCharsets.US_ASCII);
        if (bytes.length != length || !FILE_NAME.matcher(name).matches()) {
            throw new IOException("malformed record: the name of a payload file is '" + name + "'");
        }
        return name;
    }
}
