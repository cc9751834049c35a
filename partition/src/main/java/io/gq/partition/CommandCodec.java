package io.gq.partition;

import io.gq.core.UnsupportedVersionException;
import io.gq.core.record.RecordBatch;
import io.gq.partition.content.Contents;
import io.gq.partition.content.IdChanges;
import io.gq.partition.content.IdCommand;
import io.gq.partition.delay.DelayChanges;
import io.gq.partition.delay.Delays;
import io.gq.partition.half.HalfChange;
import io.gq.partition.half.HalfCommand;
import io.gq.partition.level2.QueueCommands;
import io.gq.partition.load.LoadRows;
import io.gq.partition.queue.QueueCommand;
import io.gq.partition.route.RouteCommand;
import io.gq.partition.route.RouteMark;
import io.gq.partition.table.Decoder;
import io.gq.partition.table.Encoder;
import io.gq.partition.transaction.TransactionTag;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Entries of a partition as bytes, big-endian.
 *
 * <pre>
 *   version u8 = 1, kind u8
 *   APPEND (1): timestampMs i64, term i64, baseOffset i64, endOffset i64, payloadBytes i32, payloadCrc u32, producersMax i32,
 *               batches i32, then each: bytes i32, offsets i32, maxTimestampMs i64, idempotent u8,
 *               and where idempotent: producerId i64, producerEpoch i16, baseSequence i32
 *   APPEND_INLINE (3): as APPEND, then the payload
 *   TRIM   (2): timestampMs i64, startOffset i64, producersBeforeMs i64, then zeros, as many as the leader likes
 *   QUEUE  (4): timestampMs i64, {@link QueueCommands}
 *   APPEND_MORE (5), APPEND_MORE_INLINE (6): as APPEND, then {@link Delays} and {@link Contents}, then the payload of the second
 *   CANCEL (7): timestampMs i64, offset i64, {@link Delays}
 *   From feature level 3:
 *   APPEND_3 (8), APPEND_3_INLINE (9): as APPEND, then {@link Delays}, {@link IdChanges}, a list of {@link DelayChanges},
 *               a list of {@link HalfChange}, then the payload of the second
 *               A batch's idempotent byte has bit 1 set if a {@link TransactionTag} follows the batch.
 *   TRIM_GUARDED (13): as TRIM
 *   IDS   (10): timestampMs i64, {@link IdCommand}
 *   DELAY (12): timestampMs i64, {@link DelayChanges}
 *   QUEUE_3 (11): timestampMs i64, {@link QueueCommand}
 *   ASSIGN (14): timestampMs i64, epoch i64, a list of node ids
 *   COMPACT (15): timestampMs i64, cleanTo i64, then zeros, as for TRIM
 *   APPEND_QUEUES (20), APPEND_QUEUES_INLINE (21): as APPEND_3, with a list of {@link QueueCommand} before the payload
 *   HALF (30): timestampMs i64, {@link HalfCommand}
 *   LOAD (40): timestampMs i64, {@link LoadRows}
 *   ROUTING (50): timestampMs i64, {@link RouteCommand}
 *   APPEND_ROUTED (51), APPEND_ROUTED_INLINE (52): as APPEND_QUEUES, with a list of {@link RouteMark} before the payload
 *   From feature level 4:
 *   TRIM_VERSIONED (70): timestampMs i64, startOffset i64, producersBeforeMs i64, guarded u8, metadataVersion i64, then zeros
 *   COMPACT_VERSIONED (71): timestampMs i64, cleanTo i64, metadataVersion i64, then zeros
 * </pre>
 */
public final class CommandCodec {

    private static final byte VERSION = 1;

    private static final int APPEND_BYTES = 2 + 4 * Long.BYTES + 4 * Integer.BYTES;
    private static final int BATCH_BYTES = 2 * Integer.BYTES + Long.BYTES + 1;
    private static final int PRODUCER_BYTES = Long.BYTES + Short.BYTES + Integer.BYTES;
    private static final int TRIM_BYTES = 2 + 3 * Long.BYTES;

    private static final int IDEMPOTENT = 1;
    private static final int TAGGED = 2;

    private CommandCodec() {}

    /** How a command is written. A number that was given stays given. */
    private enum Form {
        APPEND(1),
        TRIM(2),
        APPEND_INLINE(3),
        QUEUE(4),
        APPEND_MORE(5),
        APPEND_MORE_INLINE(6),
        CANCEL(7),
        APPEND_3(8),
        APPEND_3_INLINE(9),
        IDS(10),
        QUEUE_3(11),
        DELAY(12),
        TRIM_GUARDED(13),
        ASSIGN(14),
        COMPACT(15),
        APPEND_QUEUES(20),
        APPEND_QUEUES_INLINE(21),
        HALF(30),
        LOAD(40),
        ROUTING(50),
        APPEND_ROUTED(51),
        APPEND_ROUTED_INLINE(52),
        TRIM_VERSIONED(70),
        COMPACT_VERSIONED(71);

        private final byte code;

        Form(int code) {
            this.code = (byte) code;
        }

        static Form of(PartitionCommand.Append append) {
            if (!append.routeMarks().isEmpty()) {
                return append.payload() == null ? APPEND_ROUTED : APPEND_ROUTED_INLINE;
            }
            if (!append.queueCommands().isEmpty()) {
                return append.payload() == null ? APPEND_QUEUES : APPEND_QUEUES_INLINE;
            }
            if (append.level3()) {
                return append.payload() == null ? APPEND_3 : APPEND_3_INLINE;
            }
            if (!append.more()) {
                return append.payload() == null ? APPEND : APPEND_INLINE;
            }
            return append.payload() == null ? APPEND_MORE : APPEND_MORE_INLINE;
        }

        static @Nullable Form of(byte code) {
            for (Form form : values()) {
                if (form.code == code) {
                    return form;
                }
            }
            return null;
        }
    }

    /** Bytes that are no command of this version or any. */
    public static final class MalformedCommandException extends Exception {
        private static final long serialVersionUID = 1L;

        /** Whether a newer version of gq may know what this is: then a replica must not go on without it. */
        private final boolean unknown;

        MalformedCommandException(String message, boolean unknown) {
            super(message);
            this.unknown = unknown;
        }

        public boolean unknown() {
            return unknown;
        }
    }

    /** Whether an encoded command is an append with its payload inlined. Does not change the buffer. */
    static boolean carriesPayload(ByteBuffer command) {
        if (command.remaining() < 2 || command.get(command.position()) != VERSION) {
            return false;
        }
        Form form = Form.of(command.get(command.position() + 1));
        return form == Form.APPEND_INLINE
                || form == Form.APPEND_MORE_INLINE
                || form == Form.APPEND_3_INLINE
                || form == Form.APPEND_QUEUES_INLINE
                || form == Form.APPEND_ROUTED_INLINE;
    }

    /** Stands in for an inlined payload, because only entries with a payload are passed to the log. */
    public static ByteBuffer payloadPlaceholder() {
        return ByteBuffer.allocate(1);
    }

    public static ByteBuffer encode(PartitionCommand command) {
        return switch (command.kind()) {
            case APPEND -> encode((PartitionCommand.Append) command);
            case TRIM -> encode((PartitionCommand.Trim) command);
            case QUEUE -> encode((PartitionCommand.Queue) command);
            case CANCEL -> encode((PartitionCommand.Cancel) command);
            case ASSIGN -> encode(Form.ASSIGN, command, ((PartitionCommand.Assign) command).assignment()::encode);
            case COMPACT -> encode((PartitionCommand.Compact) command);
            case DELAY -> encode(Form.DELAY, command, ((PartitionCommand.Delay) command).changes()::encode);
            case HALF -> encode(Form.HALF, command, ((PartitionCommand.Half) command).command()::encode);
            case LOAD -> encode(Form.LOAD, command, ((PartitionCommand.Load) command).rows()::encode);
            case ROUTING -> encode(Form.ROUTING, command, ((PartitionCommand.Routing) command).command()::encode);
            case IDS -> encode(Form.IDS, command, ((PartitionCommand.Ids) command).command()::encode);
        };
    }

    private static ByteBuffer encode(Form form, PartitionCommand command, Consumer<Encoder> body) {
        Encoder out = new Encoder().u8(VERSION).u8(form.code).i64(command.timestampMs());
        body.accept(out);
        return ByteBuffer.wrap(out.toArray());
    }

    private static ByteBuffer encode(PartitionCommand.Compact compact) {
        return compact.metadataVersion() == PartitionCommand.UNVERSIONED
                ? encode(Form.COMPACT, compact, out -> out.i64(compact.cleanTo()))
                : encode(
                        Form.COMPACT_VERSIONED,
                        compact,
                        out -> out.i64(compact.cleanTo()).i64(compact.metadataVersion()));
    }

    private static ByteBuffer encode(PartitionCommand.Trim trim) {
        if (trim.metadataVersion() != PartitionCommand.UNVERSIONED) {
            return encode(
                    Form.TRIM_VERSIONED,
                    trim,
                    out -> out.i64(trim.startOffset())
                            .i64(trim.producersBeforeMs())
                            .flag(trim.guarded())
                            .i64(trim.metadataVersion()));
        }
        ByteBuffer out =
                ByteBuffer.allocate(TRIM_BYTES).put(VERSION).put((trim.guarded() ? Form.TRIM_GUARDED : Form.TRIM).code);
        return out.putLong(trim.timestampMs())
                .putLong(trim.startOffset())
                .putLong(trim.producersBeforeMs())
                .flip();
    }

    private static ByteBuffer encode(PartitionCommand.Cancel cancel) {
        ByteBuffer out = ByteBuffer.allocate(
                        2 + 2 * Long.BYTES + cancel.delays().sizeInBytes())
                .put(VERSION)
                .put(Form.CANCEL.code)
                .putLong(cancel.timestampMs())
                .putLong(cancel.offset());
        cancel.delays().encode(out);
        return out.flip();
    }

    private static ByteBuffer encode(PartitionCommand.Queue queue) {
        return queue.level3()
                ? encode(Form.QUEUE_3, queue, queue.command()::encode)
                : encode(Form.QUEUE, queue, out -> QueueCommands.encode(queue.command(), out));
    }

    /** A trim or a compaction, drawn out with zeros to at least so many bytes. */
    public static ByteBuffer encodePadded(PartitionCommand command, int bytes) {
        ByteBuffer encoded = encode(command);
        return ByteBuffer.allocate(Math.max(bytes, encoded.remaining()))
                .put(encoded)
                .clear();
    }

    private static ByteBuffer encode(PartitionCommand.Append append) {
        int bytes = APPEND_BYTES;
        for (BatchDescriptor batch : append.batches()) {
            bytes += BATCH_BYTES + (batch.idempotent() ? PRODUCER_BYTES : 0);
            bytes += batch.transaction() == null ? 0 : batch.transaction().encode().length;
        }
        ByteBuffer payload = append.payload();
        Encoder ids = new Encoder();
        if (append.level3()) {
            append.ids().encode(ids);
            ids.list(append.delayChanges(), DelayChanges::encode);
            ids.list(append.halfChanges(), HalfChange::encode);
            if (!append.queueCommands().isEmpty() || !append.routeMarks().isEmpty()) {
                ids.list(append.queueCommands(), QueueCommand::encode);
            }
            if (!append.routeMarks().isEmpty()) {
                ids.list(append.routeMarks(), RouteMark::encode);
            }
            bytes += append.delays().sizeInBytes() + ids.size();
        } else if (append.more()) {
            bytes += append.delays().sizeInBytes() + append.contents().sizeInBytes();
        }
        ByteBuffer out = ByteBuffer.allocate(bytes + (payload == null ? 0 : payload.remaining()));
        out.put(VERSION).put(Form.of(append).code);
        out.putLong(append.timestampMs()).putLong(append.term());
        out.putLong(append.baseOffset()).putLong(append.endOffset());
        out.putInt(append.payloadBytes()).putInt(append.payloadCrc()).putInt(append.producersMax());
        out.putInt(append.batches().size());
        for (BatchDescriptor batch : append.batches()) {
            out.putInt(batch.bytes()).putInt(batch.offsets()).putLong(batch.maxTimestampMs());
            out.put((byte) ((batch.idempotent() ? IDEMPOTENT : 0) | (batch.transaction() == null ? 0 : TAGGED)));
            if (batch.idempotent()) {
                out.putLong(batch.producerId()).putShort(batch.producerEpoch()).putInt(batch.baseSequence());
            }
            if (batch.transaction() != null) {
                out.put(batch.transaction().encode());
            }
        }
        if (append.level3()) {
            append.delays().encode(out);
            out.put(ids.toArray());
        } else if (append.more()) {
            append.delays().encode(out);
            append.contents().encode(out);
        }
        if (payload != null) {
            out.put(payload.duplicate());
        }
        return out.flip();
    }

    /**
     * Reads a command from position to limit; neither moves. A payload it carries is not copied.
     *
     * @throws MalformedCommandException where the bytes are none
     */
    public static PartitionCommand decode(ByteBuffer command) throws MalformedCommandException {
        ByteBuffer in = command.duplicate();
        try {
            byte version = in.get();
            byte kind = in.get();
            Form form = Form.of(kind);
            if (version != VERSION || form == null) {
                throw new MalformedCommandException(
                        "command: version " + version + ", kind " + kind + " (expected: version 1, a known kind)",
                        true);
            }
            PartitionCommand decoded = switch (form) {
                case APPEND -> append(in);
                case APPEND_INLINE -> inline(append(in), in);
                case TRIM, TRIM_GUARDED ->
                    padded(
                            new PartitionCommand.Trim(
                                    in.getLong(), in.getLong(), in.getLong(), form == Form.TRIM_GUARDED),
                            in);
                case COMPACT -> padded(new PartitionCommand.Compact(in.getLong(), in.getLong()), in);
                case TRIM_VERSIONED ->
                    padded(
                            new PartitionCommand.Trim(
                                    in.getLong(),
                                    in.getLong(),
                                    in.getLong(),
                                    new Decoder(in).flag(),
                                    metadataVersion(in)),
                            in);
                case COMPACT_VERSIONED ->
                    padded(new PartitionCommand.Compact(in.getLong(), in.getLong(), metadataVersion(in)), in);
                case QUEUE -> new PartitionCommand.Queue(in.getLong(), QueueCommands.decode(new Decoder(in)), false);
                case QUEUE_3 -> new PartitionCommand.Queue(in.getLong(), QueueCommand.decode(new Decoder(in)), true);
                case CANCEL -> new PartitionCommand.Cancel(in.getLong(), in.getLong(), Delays.decode(in));
                case APPEND_MORE -> more(append(in), in);
                case APPEND_MORE_INLINE -> inline(more(append(in), in), in);
                case APPEND_3 -> level3(append(in), in);
                case APPEND_3_INLINE -> inline(level3(append(in), in), in);
                case APPEND_QUEUES -> withQueues(append(in), in);
                case APPEND_QUEUES_INLINE -> inline(withQueues(append(in), in), in);
                case APPEND_ROUTED -> routed(append(in), in);
                case APPEND_ROUTED_INLINE -> inline(routed(append(in), in), in);
                case ROUTING -> new PartitionCommand.Routing(in.getLong(), RouteCommand.decode(new Decoder(in)));
                case ASSIGN -> new PartitionCommand.Assign(in.getLong(), LoggedAssignment.decode(new Decoder(in)));
                case DELAY -> new PartitionCommand.Delay(in.getLong(), DelayChanges.decode(new Decoder(in)));
                case HALF -> new PartitionCommand.Half(in.getLong(), HalfCommand.decode(new Decoder(in)));
                case LOAD -> new PartitionCommand.Load(in.getLong(), LoadRows.decode(new Decoder(in)));
                case IDS -> new PartitionCommand.Ids(in.getLong(), IdCommand.decode(new Decoder(in)));
            };
            if (decoded instanceof PartitionCommand.Append append
                    && append.transactional()
                    && Form.of(append) != form) {
                throw new MalformedCommandException(
                        "command: a transactional batch in an append of kind " + kind, false);
            }
            if (in.hasRemaining()) {
                throw new MalformedCommandException("command: " + in.remaining() + " bytes too long", false);
            }
            return decoded;
        } catch (UnsupportedVersionException e) {
            throw new MalformedCommandException("command: " + e.getMessage(), true);
        } catch (IllegalArgumentException e) {
            throw new MalformedCommandException("command: " + e.getMessage(), false);
        } catch (BufferUnderflowException e) {
            throw new MalformedCommandException("command: cut short at " + command.remaining() + " bytes", false);
        }
    }

    private static long metadataVersion(ByteBuffer in) {
        long version = in.getLong();
        if (version < 1) {
            throw new IllegalArgumentException("metadataVersion: " + version + " (expected: >= 1)");
        }
        return version;
    }

    private static PartitionCommand padded(PartitionCommand command, ByteBuffer in) {
        while (in.hasRemaining() && in.get(in.position()) == 0) {
            in.get();
        }
        return command;
    }

    private static PartitionCommand.Append more(PartitionCommand.Append append, ByteBuffer in) {
        PartitionCommand.Append more = append.with(Delays.decode(in), Contents.decode(in));
        if (!more.more()) {
            throw new IllegalArgumentException("an extended append without delays or contents");
        }
        return more;
    }

    private static PartitionCommand.Append withQueues(PartitionCommand.Append append, ByteBuffer in) {
        PartitionCommand.Append extended =
                withTables(append, in).withQueueCommands(new Decoder(in).list(QueueCommand::decode));
        if (extended.queueCommands().isEmpty()) {
            throw new IllegalArgumentException("an append for queues without their commands");
        }
        return extended;
    }

    private static PartitionCommand.Append routed(PartitionCommand.Append append, ByteBuffer in) {
        PartitionCommand.Append extended = withTables(append, in)
                .withQueueCommands(new Decoder(in).list(QueueCommand::decode))
                .withRouteMarks(new Decoder(in).list(RouteMark::decode));
        if (extended.routeMarks().isEmpty()) {
            throw new IllegalArgumentException("a routed append without marks");
        }
        return extended;
    }

    private static PartitionCommand.Append withTables(PartitionCommand.Append append, ByteBuffer in) {
        return append.with(Delays.decode(in), IdChanges.decode(new Decoder(in)))
                .with(new Decoder(in).list(DelayChanges::decode))
                .withHalfChanges(new Decoder(in).list(HalfChange::decode));
    }

    private static PartitionCommand.Append level3(PartitionCommand.Append append, ByteBuffer in) {
        PartitionCommand.Append extended = withTables(append, in);
        if (!extended.level3()) {
            throw new IllegalArgumentException("a level-3 append that changes no table");
        }
        return extended;
    }

    private static PartitionCommand.Append inline(PartitionCommand.Append append, ByteBuffer in)
            throws MalformedCommandException {
        if (in.remaining() < append.payloadBytes()) {
            throw new MalformedCommandException(
                    "command: carries " + in.remaining() + " bytes (expected: " + append.payloadBytes() + ")", false);
        }
        ByteBuffer payload = in.slice(in.position(), append.payloadBytes()).asReadOnlyBuffer();
        in.position(in.position() + append.payloadBytes());
        return append.inline(payload);
    }

    private static PartitionCommand.Append append(ByteBuffer in) throws MalformedCommandException {
        long timestampMs = in.getLong();
        long term = in.getLong();
        long baseOffset = in.getLong();
        long endOffset = in.getLong();
        int payloadBytes = in.getInt();
        int payloadCrc = in.getInt();
        int producersMax = in.getInt();
        int count = in.getInt();
        if (count < 1 || count > in.remaining() / BATCH_BYTES) {
            throw new MalformedCommandException(
                    "command: " + count + " batches in " + in.remaining() + " bytes", false);
        }
        List<BatchDescriptor> batches = new ArrayList<>(count);
        long bytes = 0;
        long offsets = 0;
        for (int i = 0; i < count; i++) {
            BatchDescriptor batch = batch(in);
            if (batch.bytes() < RecordBatch.HEADER_BYTES || batch.offsets() < 1 || !isProducerWhole(batch)) {
                throw new MalformedCommandException("command: " + batch, false);
            }
            bytes += batch.bytes();
            offsets += batch.offsets();
            batches.add(batch);
        }
        if (bytes != payloadBytes
                || baseOffset < 0
                || endOffset < baseOffset
                || offsets != endOffset - baseOffset
                || producersMax < 1) {
            throw new MalformedCommandException(
                    "command: offsets [" + baseOffset + "," + endOffset + "), payload " + payloadBytes + ", batches of "
                            + offsets + " offsets and " + bytes + " bytes, producersMax " + producersMax,
                    false);
        }
        return new PartitionCommand.Append(
                timestampMs, term, baseOffset, endOffset, payloadBytes, payloadCrc, producersMax, batches);
    }

    /** Whoever says that a producer is idempotent names it. */
    private static boolean isProducerWhole(BatchDescriptor batch) {
        return batch.idempotent()
                ? batch.producerId() >= 0
                : batch.producerEpoch() == RecordBatch.NO_PRODUCER_EPOCH
                        && batch.baseSequence() == RecordBatch.NO_SEQUENCE;
    }

    private static BatchDescriptor batch(ByteBuffer in) {
        int bytes = in.getInt();
        int offsets = in.getInt();
        long maxTimestampMs = in.getLong();
        int flags = in.get();
        BatchDescriptor batch = (flags & ~TAGGED) == 0
                ? new BatchDescriptor(
                        bytes,
                        offsets,
                        maxTimestampMs,
                        RecordBatch.NO_PRODUCER_ID,
                        RecordBatch.NO_PRODUCER_EPOCH,
                        RecordBatch.NO_SEQUENCE)
                : new BatchDescriptor(bytes, offsets, maxTimestampMs, in.getLong(), in.getShort(), in.getInt());
        return (flags & TAGGED) == 0 ? batch : batch.in(TransactionTag.decode(new Decoder(in)));
    }
}
