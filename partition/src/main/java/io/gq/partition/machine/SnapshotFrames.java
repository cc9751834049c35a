package io.gq.partition.machine;

import io.gq.core.UnsupportedVersionException;
import io.gq.core.replication.LogPosition;
import io.gq.partition.log.CleaningProgress;
import io.gq.partition.log.StoredEntry;
import io.gq.partition.state.producer.StoredProducers;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Frames of a partition's snapshot, big-endian. In order: one MANIFEST, frames of the {@link PartitionTables} as many as needed, for each
 * entry one ENTRY and then CHUNKs of its payload, one END.
 *
 * <pre>
 *   version u8 = 1, kind u8, body, crc u32 (CRC32C of all before)
 *   MANIFEST  (1): term i64, index i64, startOffset i64, highWatermark i64, timestampMs i64, fromOffset i64,
 *                  and from a compacted log: cleanTo i64, {@link CleaningProgress}
 *   PRODUCERS (2): {@link StoredProducers}, or behind a count of 0 {@link AppendTimes}
 *   ENTRY     (3): term i64, index i64, baseOffset i64, endOffset i64, length i32, payloadCrc u32, maxTimestampMs i64
 *   CHUNK     (4): bytes
 *   END       (5): entries i64
 *   a letter     : the table that has it
 * </pre>
 */
final class SnapshotFrames {

    static final int CHUNK_BYTES = 1 << 20;

    private static final byte VERSION = 1;
    private static final int CRC_BYTES = Integer.BYTES;
    private static final int MANIFEST_BYTES = 6 * Long.BYTES;
    private static final int COMPACTED_BYTES = Long.BYTES + CleaningProgress.BYTES;

    private SnapshotFrames() {}

    enum Kind {
        MANIFEST(1),
        PRODUCERS(2),
        ENTRY(3),
        CHUNK(4),
        END(5);

        private final byte code;

        Kind(int code) {
            this.code = (byte) code;
        }

        static @Nullable Kind of(byte code) {
            for (Kind kind : values()) {
                if (kind.code == code) {
                    return kind;
                }
            }
            return null;
        }
    }

    /**
     * @param fromOffset what the receiver is known to hold ends there
     * @param cleanTo as in the tables that follow
     * @param cleaning of the entries that follow
     */
    record Manifest(
            LogPosition position,
            long startOffset,
            long highWatermark,
            long timestampMs,
            long fromOffset,
            long cleanTo,
            CleaningProgress cleaning) {

        Manifest from(long offset) {
            return new Manifest(position, startOffset, highWatermark, timestampMs, offset, cleanTo, cleaning);
        }
    }

    /** A frame whose checksum was right. */
    record Frame(Kind kind, ByteBuffer body) {}

    /** A frame whose checksum was right, of a kind that may be a table's. */
    record AnyFrame(byte kind, ByteBuffer body) {

        /** @throws UnsupportedVersionException where the kind is none of the snapshot's own */
        Frame known() {
            Kind known = Kind.of(kind);
            if (known == null) {
                throw unsupported(VERSION, kind);
            }
            return new Frame(known, body);
        }
    }

    static ByteBuffer manifest(Manifest m) {
        ByteBuffer out = begin(Kind.MANIFEST, MANIFEST_BYTES + COMPACTED_BYTES);
        out.putLong(m.position().term()).putLong(m.position().index());
        out.putLong(m.startOffset())
                .putLong(m.highWatermark())
                .putLong(m.timestampMs())
                .putLong(m.fromOffset());
        return end(m.cleanTo() == 0 ? out : m.cleaning().encode(out.putLong(m.cleanTo())));
    }

    static Manifest manifest(Frame frame) throws IOException {
        boolean compacted = frame.body().remaining() > MANIFEST_BYTES;
        ByteBuffer in = body(frame, MANIFEST_BYTES + (compacted ? COMPACTED_BYTES : 0));
        return new Manifest(
                new LogPosition(in.getLong(), in.getLong()),
                in.getLong(),
                in.getLong(),
                in.getLong(),
                in.getLong(),
                compacted ? in.getLong() : 0,
                compacted ? CleaningProgress.decode(in) : CleaningProgress.NONE);
    }

    /** A frame of a table. */
    static ByteBuffer table(byte kind, ByteBuffer body) {
        return end(begin(kind, body.remaining()).put(body.duplicate()));
    }

    static ByteBuffer entry(StoredEntry e) {
        ByteBuffer out = begin(Kind.ENTRY, 5 * Long.BYTES + 2 * Integer.BYTES);
        out.putLong(e.term()).putLong(e.index()).putLong(e.baseOffset()).putLong(e.endOffset());
        return end(out.putInt(e.length()).putInt(e.crc()).putLong(e.maxTimestampMs()));
    }

    static StoredEntry entry(Frame frame) throws IOException {
        ByteBuffer in = body(frame, 5 * Long.BYTES + 2 * Integer.BYTES);
        long term = in.getLong();
        long index = in.getLong();
        long baseOffset = in.getLong();
        long endOffset = in.getLong();
        int length = in.getInt();
        int crc = in.getInt();
        long maxTimestampMs = in.getLong();
        if (length < 1 || baseOffset < 0 || endOffset <= baseOffset) {
            throw new IOException("snapshot frame: entry " + index + " of " + length + " bytes and offsets ["
                    + baseOffset + "," + endOffset + ") (expected: neither empty)");
        }
        return new StoredEntry(term, index, maxTimestampMs, baseOffset, endOffset, length, crc, maxTimestampMs);
    }

    static ByteBuffer chunk(ByteBuffer bytes) {
        return end(begin(Kind.CHUNK, bytes.remaining()).put(bytes.duplicate()));
    }

    static ByteBuffer end(long entries) {
        return end(begin(Kind.END, Long.BYTES).putLong(entries));
    }

    static long entries(Frame end) throws IOException {
        return body(end, Long.BYTES).getLong();
    }

    private static ByteBuffer body(Frame frame, int bytes) throws IOException {
        ByteBuffer body = frame.body();
        if (body.remaining() != bytes) {
            throw new IOException(
                    "snapshot frame: " + frame.kind() + " of " + body.remaining() + " bytes (expected: " + bytes + ")");
        }
        return body;
    }

    /** @throws UnsupportedVersionException where a newer version sent it: each ends with such a checksum */
    static Frame decode(ByteBuffer frame) throws IOException {
        return check(frame).known();
    }

    /** As {@link #decode}, for a frame that may be a table's. */
    static AnyFrame check(ByteBuffer frame) throws IOException {
        int covered = frame.remaining() - CRC_BYTES;
        if (covered < 2 || crc(frame.slice(frame.position(), covered)) != frame.getInt(frame.position() + covered)) {
            throw new IOException("snapshot frame of " + frame.remaining() + " bytes: checksum is wrong");
        }
        byte version = frame.get(frame.position());
        byte kind = frame.get(frame.position() + 1);
        if (version != VERSION) {
            throw unsupported(version, kind);
        }
        return new AnyFrame(kind, frame.slice(frame.position() + 2, covered - 2));
    }

    private static UnsupportedVersionException unsupported(byte version, byte kind) {
        return new UnsupportedVersionException("snapshot frame of version " + version + ", kind " + kind
                + " (expected: version " + VERSION + ", kind 1 to 5)");
    }

    private static ByteBuffer begin(Kind kind, int bodyBytes) {
        return begin(kind.code, bodyBytes);
    }

    private static ByteBuffer begin(byte kind, int bodyBytes) {
        return ByteBuffer.allocate(2 + bodyBytes + CRC_BYTES).put(VERSION).put(kind);
    }

    private static ByteBuffer end(ByteBuffer out) {
        int crc = crc(out.duplicate().flip());
        return out.putInt(crc).flip();
    }

    private static int crc(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        return (int) crc.getValue();
    }
}
