package io.gq.partition.machine;

import io.gq.partition.machine.command.AppendEffect;
import io.gq.partition.machine.command.CommandCodec;
import io.gq.partition.machine.command.MalformedCommandException;
import io.gq.partition.machine.command.PartitionCommand;
import io.gq.partition.state.queue.QueueCommand;
import io.gq.partition.state.queue.QueueStep;
import java.nio.ByteBuffer;

/** What applying a command takes, which decides whether an event loop may do it. */
enum EntryCost {
    /** It touches no row. */
    NO_ROWS,
    /** It delivers, acknowledges or stores steps for a bounded number of records, and touches nothing but rows. */
    FEW_ROWS,
    UNBOUNDED;

    /** At some tens of microseconds for a job, this delays the other partitions by a few milliseconds at most. */
    private static final int RECORDS_MAX = 128;

    /** A longer command is not worth decoding twice. */
    private static final int COMMAND_BYTES_MAX = 16 << 10;

    static EntryCost of(ByteBuffer command) {
        try {
            if (CommandCodec.isBareAppend(command)) {
                return NO_ROWS;
            }
            return command.remaining() > COMMAND_BYTES_MAX ? UNBOUNDED : of(CommandCodec.decode(command));
        } catch (MalformedCommandException e) {
            return UNBOUNDED;
        }
    }

    private static EntryCost of(PartitionCommand command) {
        long records = RECORDS_MAX + 1;
        if (command instanceof PartitionCommand.Append append) {
            if (append.effects().isEmpty()) {
                return NO_ROWS;
            }
            records = append.effects().stream().mapToLong(EntryCost::records).sum();
        } else if (command instanceof PartitionCommand.Queue queue) {
            records = records(queue.command());
        }
        return records <= RECORDS_MAX ? FEW_ROWS : UNBOUNDED;
    }

    private static long records(AppendEffect effect) {
        if (effect instanceof AppendEffect.Ids ids) {
            return (long) ids.changes().placed().size()
                    + ids.changes().skipped().size();
        }
        return effect instanceof AppendEffect.Queue queue ? records(queue.command()) : RECORDS_MAX + 1;
    }

    private static long records(QueueCommand command) {
        long records = 0;
        for (QueueStep step : command.steps()) {
            records += switch (step.kind()) {
                case SALT, REMEMBER -> 0;
                case SAVE, SIGNAL -> 1;
                case ENTER, GRANT, ACKNOWLEDGE, EXTEND ->
                    Math.min(
                            RECORDS_MAX + 1, ((QueueStep.Ranged) step).offsets().size());
                default -> RECORDS_MAX + 1;
            };
        }
        return records;
    }
}
