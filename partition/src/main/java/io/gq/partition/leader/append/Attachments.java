package io.gq.partition.leader.append;

import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatches;
import io.gq.core.replication.Outcome;
import io.gq.partition.leader.append.AppendCompanion.Attachment;
import io.gq.partition.machine.PartitionStateMachine;
import io.gq.partition.machine.command.AppendEffect;
import io.gq.partition.machine.command.PartitionCommand;
import io.gq.partition.state.queue.QueueResult;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The steps that queues add to one entry of the appender. Used by one thread at a time. */
final class Attachments {

    /** Larger entries are bulk traffic, whose producers should not wait for a queue to read them. */
    private static final int PAYLOAD_BYTES_MAX = 256 << 10;

    private static final int COMMAND_BYTES_MAX = 64 << 10;

    private static final Logger LOG = LoggerFactory.getLogger(Attachments.class);

    private final PartitionStateMachine machine;
    private final List<AppendCompanion> companions;
    private final List<Attachment> attached = new ArrayList<>();

    Attachments(PartitionStateMachine machine, List<AppendCompanion> companions) {
        this.machine = machine;
        this.companions = companions;
    }

    /** Offers an append to the companions if they can tell its effect on their queues, and returns it with their steps. */
    PartitionCommand.Append attach(PartitionCommand.Append append, ByteBuffer payload, int commandBytes) {
        if (companions.isEmpty() || !followsStableLog(append) || !isPlain(append, payload)) {
            return append;
        }
        List<AppendEffect> steps = new ArrayList<>();
        int bytes = commandBytes;
        for (AppendCompanion companion : companions) {
            Attachment attachment = bytes > COMMAND_BYTES_MAX
                    ? null
                    : companion.attach(new AppendCompanion.Tail(
                            append.baseOffset(), append.endOffset(), payload.asReadOnlyBuffer(), bytes));
            if (attachment != null) {
                attached.add(attachment);
                bytes += attachment.bytes();
                if (attachment.command() != null) {
                    steps.add(new AppendEffect.Queue(attachment.command()));
                }
            }
        }
        return append.with(steps);
    }

    /** Whether the partition is at feature level 3, no other append is in flight, and no transaction is open. */
    private boolean followsStableLog(PartitionCommand.Append append) {
        return machine.upgraded() && machine.lastStableOffset() == append.baseOffset();
    }

    /** Whether every offset holds a record that queues deliver as soon as it is committed. */
    private static boolean isPlain(PartitionCommand.Append append, ByteBuffer payload) {
        if (payload.remaining() > PAYLOAD_BYTES_MAX
                || append.effects().stream().anyMatch(Attachments::mayHideRecords)
                || append.batches().stream().anyMatch(batch -> batch.transaction() != null)) {
            return false;
        }
        for (RecordBatch batch : RecordBatches.in(payload)) {
            if (batch.control()) {
                return false;
            }
        }
        return true;
    }

    private static boolean mayHideRecords(AppendEffect effect) {
        return switch (effect.kind()) {
            case DELAY, WAITS, HALF, CONTENTS -> true;
            case IDS -> !((AppendEffect.Ids) effect).changes().skipped().isEmpty();
            case ROUTE, QUEUE -> false;
        };
    }

    /** @param outcome null if the entry failed */
    void complete(@Nullable Outcome outcome, @Nullable Throwable failure) {
        Iterator<QueueResult> results = outcome == null || !outcome.reply().hasRemaining()
                ? List.<QueueResult>of().iterator()
                : QueueResult.decodeAll(outcome.reply()).iterator();
        for (Attachment attachment : attached) {
            QueueResult result = attachment.command() != null && results.hasNext() ? results.next() : null;
            try {
                attachment.onCompleted().accept(result, failure);
            } catch (RuntimeException e) { // the entry's producers must still get their responses
                LOG.error("queue failed to handle an append group={}", machine.group(), e);
            }
        }
    }
}
