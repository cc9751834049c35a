package io.gq.partition.state.delay;

import io.gq.core.record.Compression;
import io.gq.core.service.ScheduleService.Status;
import io.gq.partition.table.Decoder;
import io.gq.partition.table.Encoder;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The index entry of a delayed record or a schedule.
 *
 * <pre>
 *   id i64, dueMs i64, bytes i32, codec u8, flags u8 (1 recurring, 2 copied, 4 named, 8 with a status, 16 batched)
 *   if copied: offset i64, position i32, length i32
 *   if named:  name text, partition i32, timing u128, sequence i64, firingMs i64
 *   with a status: paused u8, skipIfOpen u8, lastFiredMs i64, lastSkippedMs i64, regularMs i64
 *   if batched: member text, awaited text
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
        @Nullable Named named,
        Batches batches) {

    /** A placeholder for the offset of a container that is about to be appended. */
    public static final long UNASSIGNED = -1;

    private static final int RECURRING = 1;
    private static final int COPIED = 2;
    private static final int NAMED = 4;
    private static final int WITH_STATUS = 8;
    private static final int BATCHED = 16;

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
     * @param status {@link Status#NONE} below feature level 4
     * @param regularMs the next regular firing while a pause or an extra firing has replaced the entry's due time; otherwise 0
     */
    public record Named(
            String name, int partition, UUID timing, long sequence, long firingMs, Status status, long regularMs) {

        public Named(String name, int partition, UUID timing, long sequence, long firingMs) {
            this(name, partition, timing, sequence, firingMs, Status.NONE, 0);
        }

        public Named firing(long newSequence, long dueMs) {
            return new Named(name, partition, timing, newSequence, dueMs, status, regularMs);
        }

        public Named with(Status newStatus, long newRegularMs) {
            return new Named(name, partition, timing, sequence, firingMs, newStatus, newRegularMs);
        }

        private boolean hasStatus() {
            return !status.equals(Status.NONE) || regularMs != 0;
        }
    }

    /**
     * The batches of jobs that a delayed job is tied to; each is empty if there is none. Needs feature level 4.
     *
     * @param member counts it as open
     * @param awaited has it as its completion job
     */
    public record Batches(String member, String awaited) {

        public static final Batches NONE = new Batches("", "");
    }

    public DelayEntry(
            long id,
            long dueMs,
            int bytes,
            Compression compression,
            boolean recurring,
            @Nullable Copy copy,
            @Nullable Named named) {
        this(id, dueMs, bytes, compression, recurring, copy, named, Batches.NONE);
    }

    /** The offset that the log must keep for this entry. */
    public long storedAt() {
        return copy == null ? id : copy.offset();
    }

    public DelayEntry rescheduled(long newDueMs, @Nullable Named state) {
        return new DelayEntry(id, newDueMs, bytes, compression, recurring, copy, state, batches);
    }

    public DelayEntry copiedTo(Copy place) {
        return new DelayEntry(id, dueMs, bytes, compression, recurring, place, named, batches);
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
                        named,
                        batches);
    }

    public Encoder encode(Encoder out) {
        out.i64(id).i64(dueMs).i32(bytes).u8(compression.id());
        out.u8((recurring ? RECURRING : 0)
                | (copy == null ? 0 : COPIED)
                | (named == null ? 0 : NAMED)
                | (named != null && named.hasStatus() ? WITH_STATUS : 0)
                | (batches.equals(Batches.NONE) ? 0 : BATCHED));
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
        if (named != null && named.hasStatus()) {
            Status status = named.status();
            out.flag(status.paused()).flag(status.skipIfOpen());
            out.i64(status.lastFiredMs()).i64(status.lastSkippedMs()).i64(named.regularMs());
        }
        return batches.equals(Batches.NONE) ? out : out.text(batches.member()).text(batches.awaited());
    }

    static DelayEntry decode(Decoder in) {
        long id = in.i64();
        long dueMs = in.i64();
        int bytes = in.i32();
        Compression compression = codec(in.u8());
        int flags = in.u8();
        if (id < 0 || dueMs < 0 || flags > (RECURRING | COPIED | NAMED | WITH_STATUS | BATCHED)) {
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
                (flags & NAMED) == 0 ? null : named(in, (flags & WITH_STATUS) != 0),
                (flags & BATCHED) == 0 ? Batches.NONE : new Batches(in.text(), in.text()));
    }

    private static Named named(Decoder in, boolean withStatus) {
        Named named = new Named(in.text(), in.i32(), in.uuid(), in.i64(), in.i64());
        return withStatus ? named.with(new Status(in.flag(), in.flag(), in.i64(), in.i64()), in.i64()) : named;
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
