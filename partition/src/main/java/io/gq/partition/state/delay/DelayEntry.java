package io.gq.partition.state.delay;

import io.gq.core.record.Compression;
import io.gq.partition.table.Decoder;
import io.gq.partition.table.Encoder;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The index entry of a delayed record or a schedule.
 *
 * <pre>
 *   id i64, dueMs i64, bytes i32, codec u8, flags u8 (1 recurring, 2 copied, 4 named)
 *   if copied: offset i64, position i32, length i32
 *   if named:  name text, partition i32, timing u128, sequence i64, firingMs i64
 * </pre>
 *
 * @param id the offset from the record's acknowledgement
 * @param bytes an upper bound of its uncompressed size
 * @param compression the producer's codec, which the delivery uses too
 * @param copy where the payload is; null while it is in the producer's batch, at {@code id}
 */
public record DelayEntry(
        long id,
        long dueMs,
        int bytes,
        Compression compression,
        boolean recurring,
        @Nullable Copy copy,
        @Nullable Named named) {

    /** A placeholder for the offset of a container that is about to be appended. */
    public static final long UNASSIGNED = -1;

    private static final int RECURRING = 1;
    private static final int COPIED = 2;
    private static final int NAMED = 4;

    /** A single-record batch, {@code position} bytes into the container at {@code offset}. */
    public record Copy(long offset, int position, int length) {}

    /**
     * The state of a named schedule.
     *
     * @param partition receives the firings
     * @param timing a hash of the rule and the start time
     * @param sequence numbers the firing that another partition has yet to confirm, or 0. While there is one, the entry's
     *     due time is that of the next attempt
     * @param firingMs the due time of that firing
     */
    public record Named(String name, int partition, UUID timing, long sequence, long firingMs) {

        public Named firing(long newSequence, long dueMs) {
            return new Named(name, partition, timing, newSequence, dueMs);
        }
    }

    /** The offset that the log must keep for this entry. */
    public long storedAt() {
        return copy == null ? id : copy.offset();
    }

    public DelayEntry rescheduled(long newDueMs, @Nullable Named state) {
        return new DelayEntry(id, newDueMs, bytes, compression, recurring, copy, state);
    }

    public DelayEntry copiedTo(Copy place) {
        return new DelayEntry(id, dueMs, bytes, compression, recurring, place, named);
    }

    DelayEntry assigned(long offset) {
        return copy == null || copy.offset() != UNASSIGNED
                ? this
                : new DelayEntry(
                        id == UNASSIGNED ? offset : id,
                        dueMs,
                        bytes,
                        compression,
                        recurring,
                        new Copy(offset, copy.position(), copy.length()),
                        named);
    }

    public Encoder encode(Encoder out) {
        out.i64(id).i64(dueMs).i32(bytes).u8(compression.id());
        out.u8((recurring ? RECURRING : 0) | (copy == null ? 0 : COPIED) | (named == null ? 0 : NAMED));
        if (copy != null) {
            out.i64(copy.offset()).i32(copy.position()).i32(copy.length());
        }
        if (named != null) {
            out.text(named.name())
                    .i32(named.partition())
                    .uuid(named.timing())
                    .i64(named.sequence())
                    .i64(named.firingMs());
        }
        return out;
    }

    static DelayEntry decode(Decoder in) {
        long id = in.i64();
        long dueMs = in.i64();
        int bytes = in.i32();
        Compression compression = codec(in.u8());
        int flags = in.u8();
        if (id < 0 || dueMs < 0 || flags > (RECURRING | COPIED | NAMED)) {
            throw new IllegalArgumentException(
                    "Invalid delay entry: id " + id + ", due " + dueMs + ", flags " + flags + ".");
        }
        return new DelayEntry(
                id,
                dueMs,
                bytes,
                compression,
                (flags & RECURRING) != 0,
                (flags & COPIED) == 0 ? null : new Copy(in.i64(), in.i32(), in.i32()),
                (flags & NAMED) == 0 ? null : new Named(in.text(), in.i32(), in.uuid(), in.i64(), in.i64()));
    }

    private static Compression codec(int id) {
        for (Compression codec : Compression.values()) {
            if (codec.id() == id) {
                return codec;
            }
        }
        throw new IllegalArgumentException("codec: " + id + " (expected: a known compression codec)");
    }
}
