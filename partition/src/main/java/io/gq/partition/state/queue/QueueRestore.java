package io.gq.partition.state.queue;

import io.gq.core.QueueId;
import io.gq.core.TopicId;
import io.gq.core.queue.JobResult;
import io.gq.core.queue.LetterId;
import io.gq.partition.table.Decoder;
import io.gq.partition.table.Encoder;
import io.gq.partition.table.Row;
import io.gq.partition.table.RowPrefix;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;

/** Removes from a restored queue what refers to the cluster that it came from. */
public final class QueueRestore {

    /** The position of the table's letter in the keys of {@link QueueKeys}. */
    private static final int TABLE_AT = 1 + Integer.BYTES;

    private QueueRestore() {}

    /** Replaces the ids of queues and dead-letter topics in a row, and resets the metadata version. Returns other rows unchanged. */
    public static Row row(Row row, UnaryOperator<QueueId> queueIds, UnaryOperator<TopicId> topicIds) {
        byte[] key = row.key();
        if (RowPrefix.of(row) == RowPrefix.QUEUE_HEADS) {
            QueueId id = new QueueId(new Decoder(key, QueueKeys.HEADS.length).uuid());
            // Version 0 lets the leader drop the queue if the opened topic does not have it.
            ByteBuffer head = ByteBuffer.wrap(row.value().clone()).putLong(Integer.BYTES, 0);
            return new Row(QueueKeys.head(queueIds.apply(id)), head.array());
        }
        if (RowPrefix.of(row) != RowPrefix.QUEUE_ROWS) {
            return row;
        }
        Decoder rest = new Decoder(key, TABLE_AT + 1);
        if (key[TABLE_AT] == 'b') {
            Encoder table = new Encoder(Arrays.copyOf(key, TABLE_AT + 1));
            return new Row(table.letter(moved(rest.letter(), topicIds)).toArray(), row.value());
        }
        if (key[TABLE_AT] == 'd') {
            Delivery delivery = Delivery.decode(rest.constant(Delivery.State.ALL), row.value());
            if (delivery.letter() != null) {
                return new Row(
                        key,
                        delivery.withLetter(moved(delivery.letter(), topicIds)).encode());
            }
        }
        return row;
    }

    /** Whether a valid row has a format that brokers before feature level 5 cannot read. */
    public static boolean needsLevel5(Row row) {
        if (RowPrefix.of(row) == RowPrefix.QUEUE_HEADS) {
            return QueueHead.decode(row.value()).hasWorkflows();
        }
        if (RowPrefix.of(row) != RowPrefix.QUEUE_ROWS) {
            return false;
        }
        return switch (row.key()[TABLE_AT]) {
            case 's', 'j', 'p', 'm', 'h', 'c', 'y', 'z' -> true;
            case 'd' -> {
                Delivery.State state = new Decoder(row.key(), TABLE_AT + 1).constant(Delivery.State.ALL);
                Delivery delivery = Delivery.decode(state, row.value());
                yield delivery.hasSteps() || delivery.mark().series() != null;
            }
            case 'a' -> DeliveryRows.attempt(row.value()).text().startsWith(JobResult.STORED_KIND_PREFIX);
            default -> false;
        };
    }

    /** Releases every lease without counting an attempt: its worker is gone, and its token belongs to another Raft log. */
    public static void releaseLeases(QueueTable queues, long entryMs, long highWatermark) {
        List<QueueCommand> commands = new ArrayList<>();
        queues.forEach((id, queue) -> {
            long nowMs = queue.head().timeMs();
            List<QueueStep> steps = new ArrayList<>();
            for (Lease lease : queue.leases()) {
                if (lease.to() > highWatermark) {
                    throw new IllegalArgumentException("A lease extends beyond the end of the log.");
                }
                steps.add(new QueueStep.Release(new OffsetRange(lease.from(), lease.to()), lease.token(), nowMs, 0));
            }
            commands.add(new QueueCommand(id, nowMs, steps));
        });
        for (QueueCommand command : commands) {
            var unused = queues.apply(command, 0, entryMs, 0, highWatermark);
        }
    }

    private static LetterId moved(LetterId letter, UnaryOperator<TopicId> topicIds) {
        return new LetterId(topicIds.apply(letter.topic()), letter.partition(), letter.offset());
    }
}
