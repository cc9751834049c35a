package io.gq.partition.leader.delay;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.record.DecodeGate;
import io.gq.core.replication.ReplicatedGroup;
import io.gq.partition.leader.LeaderContext;
import io.gq.partition.leader.append.Appended;
import io.gq.partition.leader.append.PartitionAppender;
import io.gq.partition.machine.PartitionMetrics;
import io.gq.partition.machine.PartitionStateMachine;
import io.gq.partition.machine.command.AppendEffect;
import io.gq.partition.machine.command.PartitionCommand;
import io.gq.partition.state.delay.DelayChanges;
import io.gq.partition.state.delay.DelayEntry;
import io.gq.partition.state.level2.BatchDelays;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Plans and commits the entries that change a partition's delays, one at a time, so that each plan sees the result of all
 * earlier ones. A delivery cannot be rejected once it is in the log. Therefore a barrier precedes the first plan of a term,
 * and the first after a failure, to settle any proposal whose outcome is unknown. Thread-safe.
 */
final class DelayProposer {

    private final PartitionStateMachine machine;
    private final LeaderContext leader;
    private final PartitionAppender appender;
    private final DelayedDispatcher.Outside outside;
    private final PartitionMetrics metrics;
    private final SerialTasks tasks;
    private volatile long settledTerm = PartitionStateMachine.NOT_LEADING;

    /**
     * The result of a plan whose entry is applied.
     *
     * @param offset of the entry's batch; {@link DelayEntry#UNASSIGNED} if it had none
     */
    record Committed<T>(T result, long offset) {}

    private record Planned<T>(T result, @Nullable ByteBuffer payload) {}

    DelayProposer(
            PartitionStateMachine machine,
            ReplicatedGroup group,
            PartitionAppender appender,
            DelayedDispatcher.Outside outside,
            PartitionMetrics metrics) {
        this.machine = machine;
        // A cancelled job's window starts at the timestamp, so it is taken from the clock that delays follow.
        this.leader = new LeaderContext(
                machine, group, () -> Instant.ofEpochMilli(outside.now().get().orElse(0)));
        this.appender = appender;
        this.outside = outside;
        this.metrics = metrics;
        this.tasks = new SerialTasks(outside.reads());
    }

    <T> CompletableFuture<T> submit(Function<DelayDraft, T> plan) {
        return commit(plan).thenApply(Committed::result);
    }

    CompletableFuture<Void> run(Consumer<DelayDraft> plan) {
        return commit(draft -> {
                    plan.accept(draft);
                    return draft;
                })
                .thenAccept(committed -> {});
    }

    /** Needs feature level 3. */
    <T> CompletableFuture<Committed<T>> commit(Function<DelayDraft, T> plan) {
        return tasks.submit(() -> {
            long term = leader.checkLeads();
            if (!machine.level3()) {
                throw new BrokerException(
                        ErrorCode.UNSUPPORTED_VERSION,
                        "This operation needs feature level 3; run gq-admin finalize-upgrade once every broker is upgraded.");
            }
            return settledTerm == term
                    ? execute(plan, term)
                    : propose(DelayChanges.BARRIER).thenComposeAsync(settled -> execute(plan, term), outside.reads());
        });
    }

    private <T> CompletableFuture<Committed<T>> execute(Function<DelayDraft, T> plan, long term) {
        settledTerm = term;
        DelayDraft draft = new DelayDraft(machine.delays().version());
        Planned<T> planned = DecodeGate.call(() -> new Planned<>(plan.apply(draft), draft.payload()));
        T result = planned.result();
        if (draft.isEmpty()) {
            return CompletableFuture.completedFuture(new Committed<>(result, DelayEntry.UNASSIGNED));
        }
        settledTerm = PartitionStateMachine.NOT_LEADING;
        ByteBuffer payload = planned.payload();
        DelayChanges changes = draft.changes();
        CompletableFuture<Long> applied = payload == null
                ? propose(changes).thenApply(done -> DelayEntry.UNASSIGNED)
                : appender.append(
                                payload, draft::ids, new AppendEffect.Delay(changes), () -> checkCurrent(changes, term))
                        .thenApply(Appended::baseOffset);
        return applied.thenApplyAsync(
                offset -> {
                    settledTerm = term;
                    draft.committed(metrics, outside.now().get());
                    return new Committed<>(result, offset);
                },
                outside.reads());
    }

    private void checkCurrent(DelayChanges changes, long plannedTerm) {
        if (machine.leaderTerm() != plannedTerm || !machine.delays().isCurrent(changes)) {
            throw new BrokerException(ErrorCode.NOT_READY, "The delayed records have changed; try again.");
        }
    }

    /** Delivers due records at feature level 2, and returns whether there were any. */
    CompletableFuture<Boolean> deliverLevel2(long nowMs) {
        return atLevel2(batches -> batches.due(nowMs, outside.calendar(), machine.contents())
                .map(due -> appender.deliver(due.batch(), due.delays()).thenApply(appended -> {
                    metrics.delivered(due.count(), outside.now().get().orElse(nowMs) - due.firstDueMs());
                    return true;
                }))
                .orElseGet(() -> CompletableFuture.completedFuture(false)));
    }

    /** Cancels the record that the search finds at feature level 2, and returns its offset. */
    CompletableFuture<OptionalLong> cancelLevel2(Supplier<OptionalLong> search) {
        return atLevel2(batches -> {
            OptionalLong offset = search.get();
            return offset.isEmpty()
                    ? CompletableFuture.completedFuture(offset)
                    : leader.propose(timestampMs -> new PartitionCommand.Cancel(
                                    timestampMs, offset.getAsLong(), batches.without(offset.getAsLong())))
                            .thenApply(done -> offset);
        });
    }

    private <T> CompletableFuture<T> atLevel2(Function<BatchDelays, CompletableFuture<T>> task) {
        return tasks.submit(() -> {
            leader.checkLeads();
            if (machine.level3()) {
                throw new BrokerException(ErrorCode.NOT_READY, "The partition is being upgraded; try again.");
            }
            return DecodeGate.call(() -> task.apply(new BatchDelays(machine.delays(), new PayloadReader(machine))));
        });
    }

    private CompletableFuture<Void> propose(DelayChanges changes) {
        return leader.propose(timestampMs -> new PartitionCommand.Delay(timestampMs, changes))
                .thenAccept(reply -> {});
    }
}
