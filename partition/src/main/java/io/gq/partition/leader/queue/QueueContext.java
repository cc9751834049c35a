package io.gq.partition.leader.queue;

import io.gq.core.Feature;
import io.gq.core.QueueId;
import io.gq.core.queue.QueuePolicy;
import io.gq.partition.machine.PartitionStateMachine;
import io.gq.partition.state.level2.QueueWindows;
import io.gq.partition.state.queue.KeyLimits;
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
        RouteTurns turns,
        BacklogSize backlog,
        LargeBatchGate largeBatches,
        AwaitedLoad loads) {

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

    /** See {@link QueueWindows#backlogCapacity}; feature level 3 has no limit. */
    long backlogCapacity(QueueView queue, boolean demanded) {
        return level3 ? Long.MAX_VALUE : QueueWindows.backlogCapacity(queue, layout(), demanded);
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
