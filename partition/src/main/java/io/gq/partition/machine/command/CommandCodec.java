package io.gq.partition.machine.command;

import io.gq.core.UnsupportedVersionException;
import io.gq.partition.state.level2.QueueCommands;
import io.gq.partition.table.Encoder;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import java.util.function.Function;

/** Encodes and decodes the entries of a partition. {@link CommandForm} describes their bytes. */
public final class CommandCodec {

    private CommandCodec() {}

    /** Whether an encoded command is an append with its payload inlined. Does not change the buffer. */
    public static boolean carriesPayload(ByteBuffer command) {
        if (command.remaining() < 2 || command.get(command.position()) != CommandForm.VERSION) {
            return false;
        }
        CommandForm form = CommandForm.of(command.get(command.position() + 1));
        return form != null && form.inline();
    }

    /** Whether an encoded command has the form of an append without effects. Does not change the buffer. */
    public static boolean isBareAppend(ByteBuffer command) {
        return command.remaining() >= 2
                && command.get(command.position()) == CommandForm.VERSION
                && command.get(command.position() + 1) == CommandForm.APPEND.code();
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
            case ASSIGN ->
                encode(CommandForm.ASSIGN, command, ((PartitionCommand.Assign) command).assignment()::encode);
            case COMPACT -> encode((PartitionCommand.Compact) command);
            case DELAY -> encode(CommandForm.DELAY, command, ((PartitionCommand.Delay) command).changes()::encode);
            case HALF -> encode(CommandForm.HALF, command, ((PartitionCommand.Half) command).command()::encode);
            case LOAD -> encode(CommandForm.LOAD, command, ((PartitionCommand.Load) command).rows()::encode);
            case ROUTING ->
                encode(CommandForm.ROUTING, command, ((PartitionCommand.Routing) command).command()::encode);
            case TIER -> encode(CommandForm.TIER, command, ((PartitionCommand.Tier) command).command()::encode);
            case IDS -> encode(CommandForm.IDS, command, ((PartitionCommand.Ids) command).command()::encode);
        };
    }

    private static ByteBuffer encode(CommandForm form, PartitionCommand command, Consumer<Encoder> body) {
        Encoder out = new Encoder().u8(CommandForm.VERSION).u8(form.code()).i64(command.timestampMs());
        body.accept(out);
        return ByteBuffer.wrap(out.toArray());
    }

    private static ByteBuffer encode(PartitionCommand.Compact compact) {
        return compact.metadataVersion() == PartitionCommand.UNVERSIONED
                ? encode(CommandForm.COMPACT, compact, out -> out.i64(compact.cleanTo()))
                : encode(
                        CommandForm.COMPACT_VERSIONED,
                        compact,
                        out -> out.i64(compact.cleanTo()).i64(compact.metadataVersion()));
    }

    private static ByteBuffer encode(PartitionCommand.Trim trim) {
        if (trim.metadataVersion() != PartitionCommand.UNVERSIONED) {
            return encode(
                    CommandForm.TRIM_VERSIONED,
                    trim,
                    out -> out.i64(trim.startOffset())
                            .i64(trim.producersBeforeMs())
                            .flag(trim.guarded())
                            .i64(trim.metadataVersion()));
        }
        return encode(
                trim.guarded() ? CommandForm.TRIM_GUARDED : CommandForm.TRIM,
                trim,
                out -> out.i64(trim.startOffset()).i64(trim.producersBeforeMs()));
    }

    private static ByteBuffer encode(PartitionCommand.Cancel cancel) {
        return encode(CommandForm.CANCEL, cancel, out -> cancel.delays().encode(out.i64(cancel.offset())));
    }

    private static ByteBuffer encode(PartitionCommand.Queue queue) {
        return queue.level3()
                ? encode(CommandForm.QUEUE_3, queue, queue.command()::encode)
                : encode(CommandForm.QUEUE, queue, out -> QueueCommands.encode(queue.command(), out));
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
            CommandForm form = CommandForm.of(kind);
            if (version != CommandForm.VERSION || form == null) {
                throw new MalformedCommandException(
                        "command: version " + version + ", kind " + kind + " (expected: version 1, a known kind)",
                        true);
            }
            Function<ByteBuffer, PartitionCommand> reader = form.reader();
            PartitionCommand decoded = reader == null ? AppendCodec.decode(form, in) : reader.apply(in);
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
}
