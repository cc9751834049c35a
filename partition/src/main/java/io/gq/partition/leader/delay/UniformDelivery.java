package io.gq.partition.leader.delay;

import io.gq.core.record.Compression;
import io.gq.core.record.DelayedRecords;
import io.gq.partition.machine.PartitionStateMachine;
import io.gq.partition.state.delay.DelayChanges;
import io.gq.partition.state.delay.DelayedBatch;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** Delivers due uniform batches into a draft, in turn with the index entries that are due between them. */
final class UniformDelivery {

    private final PartitionStateMachine machine;
    private final PayloadReader reader;
    private final DelayDraft draft;
    private final Deque<DelayedBatch> due;
    private int delivered;

    UniformDelivery(PartitionStateMachine machine, PayloadReader reader, DelayDraft draft, List<DelayedBatch> due) {
        this.machine = machine;
        this.reader = reader;
        this.draft = draft;
        this.due = new ArrayDeque<>(due);
    }

    /** Delivers the batches that precede a due time and offset, and returns whether they all fitted. */
    boolean deliverBefore(long dueMs, long offset) {
        while (!due.isEmpty() && due.peek().precedes(dueMs, offset)) {
            if (!deliver(due.remove())) {
                return false;
            }
        }
        return true;
    }

    private boolean deliver(DelayedBatch batch) {
        Compression compression = DelayedRecords.compression(reader.wrapper(batch.offset()));
        delivered = 0;
        reader.visit(batch, machine.delays(), delayed -> {
            boolean fits = draft.canDeliver(DelayDraft.bytesOf(delayed.record()));
            if (fits) {
                draft.deliver(delayed.record(), batch.dueMs(), compression, machine.contents());
                delivered++;
            }
            return fits;
        });
        if (delivered > 0) {
            draft.consumed(
                    new DelayChanges.Consumed(batch, batch.offset() + delivered, batch.records() - delivered, true));
        }
        return delivered == batch.records();
    }
}
