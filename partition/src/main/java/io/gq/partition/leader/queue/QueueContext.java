package io.gq.partition.leader.queue;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.QueueId;
import io.gq.core.queue.QueuePolicy;
import io.gq.partition.machine.PartitionStateMachine;
import io.gq.partition.state.level2.QueueWindows;
import io.gq.partition.state.queue.Delivery;
import io.gq.partition.state.queue.KeyLimits;
import io.gq.partition.state.queue.QueueHead;
import io.gq.partition.state.queue.QueueLayout;
import io.gq.partition.state.queue.QueueView;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What a queue's leader decides by, fixed for one entry.
 *
 * @param partitions the number of partitions of the topic
 * @param level3 whether the entry is written at feature level 3
 * @param uncommitted whether the records of open and aborted transactions are delivered
 */
record QueueContext(
        QueueId id,
        int partition,
        int partitions,
        PartitionStateMachine machine,
        QueuePolicy policy,
        boolean level3,
        boolean uncommitted,
        VerifiedBatches verified,
        CategoryRotation rotation,
        BacklogSize backlog,
        LargeBatchGate largeBatches,
        AwaitedRemoteRead remoteRead) {

    private static final int EVICTED_WINDOW_RECORDS = 100_000;

    QueueLayout layout() {
        KeyLimits keys = new KeyLimits(
                policy.limits().keyRunning(), policy.limits().keyRate().everyUs());
        boolean jobs = level3 && (policy.jobs() || machine.config().deduplicationMs() > 0);
        return new QueueLayout(
                jobs || policy.byKey() || policy.priorities() || policy.limits().any(),
                policy.byKey(),
                policy.priorities(),
                keys);
    }

    long endOffset() {
        return uncommitted ? machine.highWatermark() : machine.lastStableOffset();
    }

    boolean saltsTokens() {
        return level3 && machine.features().has(Feature.SALTED_LEASE_TOKENS);
    }

    boolean remembersSettlements() {
        return level3 && machine.features().has(Feature.REPEATED_SETTLEMENTS);
    }

    /** Replicas that do not know a step would stop at it. */
    void requireWorkflows() {
        if (!level3 || !machine.features().has(Feature.WORKFLOWS)) {
            throw new BrokerException(
                    ErrorCode.NOT_READY, "This broker's metadata does not have the current feature level yet.");
        }
    }

    /** How many more records may leave the backlog. See {@link QueueWindows#backlogCapacity} for feature level 2. */
    long backlogCapacity(QueueView queue, boolean demanded) {
        if (!level3) {
            return QueueWindows.backlogCapacity(queue, layout(), demanded);
        }
        return isFarAheadInHistory(queue.head()) ? 0 : Long.MAX_VALUE;
    }

    /** An index of all evicted records could fill the disks. A job queue counts and finds its jobs by their rows, so it has no window. */
    private boolean isFarAheadInHistory(QueueHead head) {
        return head.count(Delivery.State.READY) + head.count(Delivery.State.WAITING) >= EVICTED_WINDOW_RECORDS
                && head.next() < machine.localStartOffset()
                && layout().indexed()
                && !policy.jobs();
    }

    boolean hasBacklog(QueueView queue, boolean demanded) {
        return queue.head().hasBacklog(endOffset()) && backlogCapacity(queue, demanded) > 0;
    }

    /** Whether the tables do not match the policy yet. Nothing is leased meanwhile, so that a new order or limit holds from the start. */
    boolean isRestructuring(QueueView queue) {
        return level3
                && (!machine.upgraded()
                        || !queue.head().layout().equals(layout())
                        || queue.head().reindexing().isPresent());
    }

    <T> Optional<T> read(Function<QueueView, @Nullable T> function) {
        return machine.queues().read(id, function);
    }
}
