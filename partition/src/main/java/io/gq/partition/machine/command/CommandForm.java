package io.gq.partition.machine.command;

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
import java.nio.ByteBuffer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * How a command is written, big-endian. A released code keeps its meaning.
 *
 * <pre>
 *   version u8 = 1, kind u8
 *   APPEND forms: the batches, their {@link AppendSections} and, if the form is inline, the payload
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
@SuppressWarnings("ImmutableEnumChecker") // readers have no state
enum CommandForm {
    APPEND(1, AppendSections.NONE, false),
    TRIM(2, in -> padded(new PartitionCommand.Trim(in.getLong(), in.getLong(), in.getLong(), false), in)),
    APPEND_INLINE(3, AppendSections.NONE, true),
    QUEUE(4, in -> new PartitionCommand.Queue(in.getLong(), QueueCommands.decode(new Decoder(in)), false)),
    APPEND_MORE(5, AppendSections.LEVEL_2, false),
    APPEND_MORE_INLINE(6, AppendSections.LEVEL_2, true),
    CANCEL(7, in -> new PartitionCommand.Cancel(in.getLong(), in.getLong(), Delays.decode(in))),
    APPEND_3(8, AppendSections.LEVEL_3, false),
    APPEND_3_INLINE(9, AppendSections.LEVEL_3, true),
    IDS(10, in -> new PartitionCommand.Ids(in.getLong(), IdCommand.decode(new Decoder(in)))),
    QUEUE_3(11, in -> new PartitionCommand.Queue(in.getLong(), QueueCommand.decode(new Decoder(in)), true)),
    DELAY(12, in -> new PartitionCommand.Delay(in.getLong(), DelayChanges.decode(new Decoder(in)))),
    TRIM_GUARDED(13, in -> padded(new PartitionCommand.Trim(in.getLong(), in.getLong(), in.getLong(), true), in)),
    ASSIGN(14, in -> new PartitionCommand.Assign(in.getLong(), LoggedAssignment.decode(new Decoder(in)))),
    COMPACT(15, in -> padded(new PartitionCommand.Compact(in.getLong(), in.getLong()), in)),
    APPEND_QUEUES(20, AppendSections.QUEUES, false),
    APPEND_QUEUES_INLINE(21, AppendSections.QUEUES, true),
    HALF(30, in -> new PartitionCommand.Half(in.getLong(), HalfCommand.decode(new Decoder(in)))),
    LOAD(40, in -> new PartitionCommand.Load(in.getLong(), LoadRows.decode(new Decoder(in)))),
    ROUTING(50, in -> new PartitionCommand.Routing(in.getLong(), RouteCommand.decode(new Decoder(in)))),
    APPEND_ROUTED(51, AppendSections.ROUTED, false),
    APPEND_ROUTED_INLINE(52, AppendSections.ROUTED, true),
    TRIM_VERSIONED(70, in -> padded(versionedTrim(in), in)),
    COMPACT_VERSIONED(71, in -> padded(versionedCompact(in), in)),
    TIER(80, in -> padded(new PartitionCommand.Tier(in.getLong(), TierCommand.decode(new Decoder(in))), in));

    /** The byte that precedes the code. */
    static final byte VERSION = 1;

    private static final CommandForm[] ALL = values();

    private final byte code;
    private final AppendSections sections;
    private final boolean inline;
    /** Null for an append. */
    private final @Nullable Function<ByteBuffer, PartitionCommand> reader;

    /** @param inline whether the append ends with its payload */
    CommandForm(int code, AppendSections sections, boolean inline) {
        this(code, sections, inline, null);
    }

    CommandForm(int code, Function<ByteBuffer, PartitionCommand> reader) {
        this(code, AppendSections.NONE, false, reader);
    }

    CommandForm(
            int code,
            AppendSections sections,
            boolean inline,
            @Nullable Function<ByteBuffer, PartitionCommand> reader) {
        this.code = (byte) code;
        this.sections = sections;
        this.inline = inline;
        this.reader = reader;
    }

    static CommandForm of(PartitionCommand.Append append) {
        AppendSections sections = AppendSections.of(append);
        for (CommandForm form : ALL) {
            if (form.reader == null && form.sections == sections && form.inline == (append.payload() != null)) {
                return form;
            }
        }
        throw new IllegalStateException("No form has the sections " + sections + ".");
    }

    static @Nullable CommandForm of(byte code) {
        for (CommandForm form : ALL) {
            if (form.code == code) {
                return form;
            }
        }
        return null;
    }

    byte code() {
        return code;
    }

    AppendSections sections() {
        return sections;
    }

    boolean inline() {
        return inline;
    }

    /** Returns null for an append. */
    @Nullable
    Function<ByteBuffer, PartitionCommand> reader() {
        return reader;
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
