package io.gq.partition.machine.command;

import io.gq.core.UnsupportedVersionException;
import io.gq.partition.machine.command.AppendCodec.Sections;
import io.gq.partition.state.content.IdCommand;
import io.gq.partition.state.delay.DelayChanges;
import io.gq.partition.state.delay.Delays;
import io.gq.partition.state.half.HalfCommand;
import io.gq.partition.state.level2.QueueCommands;
import io.gq.partition.state.load.LoadRows;
import io.gq.partition.state.queue.QueueCommand;
import io.gq.partition.state.route.RouteCommand;
import io.gq.partition.state.tier.TierCommand;
import io.gq.partition.table.Decoder;
import io.gq.partition.table.Encoder;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Entries of a partition as bytes, big-endian.
 *
 * <pre>
 *   version u8 = 1, kind u8
 *   APPEND forms: see {@link AppendCodec}
 *   TRIM   (2): timestampMs i64, startOffset i64, producersBeforeMs i64, then zeros, as many as the leader likes
 *   QUEUE  (4): timestampMs i64, {@link QueueCommands}
 *   CANCEL (7): timestampMs i64, offset i64, {@link Delays}
 *   From feature level 3:
 *   TRIM_GUARDED (13): as TRIM
 *   IDS   (10): timestampMs i64, {@link IdCommand}
 *   DELAY (12): timestampMs i64, {@link DelayChanges}
 *   QUEUE_3 (11): timestampMs i64, {@link QueueCommand}
 *   ASSIGN (14): timestampMs i64, epoch i64, a list of node ids
 *   COMPACT (15): timestampMs i64, cleanTo i64, then zeros, as for TRIM
 *   HALF (30): timestampMs i64, {@link HalfCommand}
 *   LOAD (40): timestampMs i64, {@link LoadRows}
 *   ROUTING (50): timestampMs i64, {@link RouteCommand}
 *   From feature level 4:
 *   TRIM_VERSIONED (70): timestampMs i64, startOffset i64, producersBeforeMs i64, guarded u8, metadataVersion i64, then zeros
 *   COMPACT_VERSIONED (71): timestampMs i64, cleanTo i64, metadataVersion i64, then zeros
 *   TIER (80): timestampMs i64, {@link TierCommand}, then zeros
 * </pre>
 */
public final class CommandCodec {

    static final byte VERSION = 1;

    private CommandCodec() {}

    /** How a command is written. A released code keeps its meaning. */
    @SuppressWarnings("ImmutableEnumChecker") // readers have no state
    enum Form {
        APPEND(1, Sections.NONE, false),
        TRIM(2, in -> padded(new PartitionCommand.Trim(in.getLong(), in.getLong(), in.getLong(), false), in)),
        APPEND_INLINE(3, Sections.NONE, true),
        QUEUE(4, in -> new PartitionCommand.Queue(in.getLong(), QueueCommands.decode(new Decoder(in)), false)),
        APPEND_MORE(5, Sections.LEVEL_2, false),
        APPEND_MORE_INLINE(6, Sections.LEVEL_2, true),
        CANCEL(7, in -> new PartitionCommand.Cancel(in.getLong(), in.getLong(), Delays.decode(in))),
        APPEND_3(8, Sections.LEVEL_3, false),
        APPEND_3_INLINE(9, Sections.LEVEL_3, true),
        IDS(10, in -> new PartitionCommand.Ids(in.getLong(), IdCommand.decode(new Decoder(in)))),
        QUEUE_3(11, in -> new PartitionCommand.Queue(in.getLong(), QueueCommand.decode(new Decoder(in)), true)),
        DELAY(12, in -> new PartitionCommand.Delay(in.getLong(), DelayChanges.decode(new Decoder(in)))),
        TRIM_GUARDED(13, in -> padded(new PartitionCommand.Trim(in.getLong(), in.getLong(), in.getLong(), true), in)),
        ASSIGN(14, in -> new PartitionCommand.Assign(in.getLong(), LoggedAssignment.decode(new Decoder(in)))),
        COMPACT(15, in -> padded(new PartitionCommand.Compact(in.getLong(), in.getLong()), in)),
        APPEND_QUEUES(20, Sections.QUEUES, false),
        APPEND_QUEUES_INLINE(21, Sections.QUEUES, true),
        HALF(30, in -> new PartitionCommand.Half(in.getLong(), HalfCommand.decode(new Decoder(in)))),
        LOAD(40, in -> new PartitionCommand.Load(in.getLong(), LoadRows.decode(new Decoder(in)))),
        ROUTING(50, in -> new PartitionCommand.Routing(in.getLong(), RouteCommand.decode(new Decoder(in)))),
        APPEND_ROUTED(51, Sections.ROUTED, false),
        APPEND_ROUTED_INLINE(52, Sections.ROUTED, true),
        TRIM_VERSIONED(70, in -> padded(versionedTrim(in), in)),
        COMPACT_VERSIONED(71, in -> padded(versionedCompact(in), in)),
        TIER(80, in -> padded(new PartitionCommand.Tier(in.getLong(), TierCommand.decode(new Decoder(in))), in));

        private static final Form[] ALL = values();

        private final byte code;
        private final Sections sections;
        private final boolean inline;
        /** Null for an append. */
        private final @Nullable Function<ByteBuffer, PartitionCommand> reader;

        /** @param inline whether the append ends with its payload */
        Form(int code, Sections sections, boolean inline) {
            this(code, sections, inline, null);
        }

        Form(int code, Function<ByteBuffer, PartitionCommand> reader) {
            this(code, Sections.NONE, false, reader);
        }

        Form(int code, Sections sections, boolean inline, @Nullable Function<ByteBuffer, PartitionCommand> reader) {
            this.code = (byte) code;
            this.sections = sections;
            this.inline = inline;
            this.reader = reader;
        }

        static Form of(PartitionCommand.Append append) {
            Sections sections = Sections.of(append);
            for (Form form : ALL) {
                if (form.reader == null && form.sections == sections && form.inline == (append.payload() != null)) {
                    return form;
                }
            }
            throw new IllegalStateException("No form has the sections " + sections + ".");
        }

        static @Nullable Form of(byte code) {
            for (Form form : ALL) {
                if (form.code == code) {
                    return form;
                }
            }
            return null;
        }

        byte code() {
            return code;
        }

        Sections sections() {
            return sections;
        }

        boolean inline() {
            return inline;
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
    public static boolean carriesPayload(ByteBuffer command) {
        if (command.remaining() < 2 || command.get(command.position()) != VERSION) {
            return false;
        }
        Form form = Form.of(command.get(command.position() + 1));
        return form != null && form.inline;
    }

    /** Whether an encoded command has the form of an append without effects. Does not change the buffer. */
    public static boolean isBareAppend(ByteBuffer command) {
        return command.remaining() >= 2
                && command.get(command.position()) == VERSION
                && command.get(command.position() + 1) == Form.APPEND.code;
    }

    /** Stands in for an inlined payload, because only entries with a payload are passed to the log. */
    public static ByteBuffer payloadPlaceholder() {
        return ByteBuffer.allocate(1);
    }

    public static ByteBuffer encode(PartitionCommand command) {
        return switch (command.kind()) {
            case APPEND -> AppendCodec.encode((PartitionCommand.Append) command);
            case TRIM -> encode((PartitionCommand.Trim) command);
            case QUEUE -> encode((PartitionCommand.Queue) command);
            case CANCEL -> encode((PartitionCommand.Cancel) command);
            case ASSIGN -> encode(Form.ASSIGN, command, ((PartitionCommand.Assign) command).assignment()::encode);
            case COMPACT -> encode((PartitionCommand.Compact) command);
            case DELAY -> encode(Form.DELAY, command, ((PartitionCommand.Delay) command).changes()::encode);
            case HALF -> encode(Form.HALF, command, ((PartitionCommand.Half) command).command()::encode);
            case LOAD -> encode(Form.LOAD, command, ((PartitionCommand.Load) command).rows()::encode);
            case ROUTING -> encode(Form.ROUTING, command, ((PartitionCommand.Routing) command).command()::encode);
            case TIER -> encode(Form.TIER, command, ((PartitionCommand.Tier) command).command()::encode);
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
        return encode(
                trim.guarded() ? Form.TRIM_GUARDED : Form.TRIM,
                trim,
                out -> out.i64(trim.startOffset()).i64(trim.producersBeforeMs()));
    }

    private static ByteBuffer encode(PartitionCommand.Cancel cancel) {
        return encode(Form.CANCEL, cancel, out -> cancel.delays().encode(out.i64(cancel.offset())));
    }

    private static ByteBuffer encode(PartitionCommand.Queue queue) {
        return queue.level3()
                ? encode(Form.QUEUE_3, queue, queue.command()::encode)
                : encode(Form.QUEUE, queue, out -> QueueCommands.encode(queue.command(), out));
    }

    /** Encodes a trim, a compaction or an eviction, padded with zeros to at least this size. */
    public static ByteBuffer encodePadded(PartitionCommand command, int bytes) {
        ByteBuffer encoded = encode(command);
        return ByteBuffer.allocate(Math.max(bytes, encoded.remaining()))
                .put(encoded)
                .clear();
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
            PartitionCommand decoded = form.reader == null ? AppendCodec.decode(form, in) : form.reader.apply(in);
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

    private static PartitionCommand versionedTrim(ByteBuffer in) {
        return new PartitionCommand.Trim(
                in.getLong(), in.getLong(), in.getLong(), new Decoder(in).flag(), metadataVersion(in));
    }

    private static PartitionCommand versionedCompact(ByteBuffer in) {
        return new PartitionCommand.Compact(in.getLong(), in.getLong(), metadataVersion(in));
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
}
