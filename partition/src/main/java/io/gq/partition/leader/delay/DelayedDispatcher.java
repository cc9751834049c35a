package io.gq.partition.leader.delay;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.GroupId;
import io.gq.core.record.Repeat;
import io.gq.core.replication.ReplicatedGroup;
import io.gq.core.service.ScheduleService;
import io.gq.core.service.ScheduleService.Cancelled;
import io.gq.partition.leader.LeaderContext;
import io.gq.partition.leader.append.PartitionAppender;
import io.gq.partition.machine.PartitionMetrics;
import io.gq.partition.machine.PartitionStateMachine;
import io.gq.partition.state.delay.DelayTable;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers a partition's delayed records and fires its schedules while this replica leads. One entry both removes a record
 * from the index and appends it for consumers, so it is delivered exactly once. Requests take turns with deliveries; their
 * futures fail with a {@link BrokerException}. Thread-safe, and never blocks the caller.
 */
public final class DelayedDispatcher implements DelayReader {

    private static final Logger LOG = LoggerFactory.getLogger(DelayedDispatcher.class);
    private static final long PAUSE_MS = 5_000;
    /** Postponed schedules stay due, and each round has to read past them. */
    private static final long POSTPONED_PAUSE_MS = 500;

    private final PartitionStateMachine machine;
    private final Outside outside;
    private final LeaderContext leader;
    private final DelayProposer proposer;
    private final DelayRequests requests;
    private final DuePlanner planner;
    private final Relocation relocation;
    private final CompletionJobs completions;
    private final AtomicBoolean dispatching = new AtomicBoolean();
    private volatile long pausedUntilMs = Long.MIN_VALUE;

    /**
     * Time, threads and the other partitions.
     *
     * @param now the wall time that the brokers agree on; nothing is delivered without one
     * @param reads may block on the disk
     * @param overLimit whether a partition's topic may not grow, which postpones the firings of its schedules
     */
    public record Outside(
            Supplier<OptionalLong> now,
            Repeat.Calendar calendar,
            Executor reads,
            Firings.Sender firings,
            Predicate<GroupId> overLimit) {}

    public DelayedDispatcher(
            PartitionStateMachine machine,
            ReplicatedGroup group,
            PartitionAppender appender,
            Outside outside,
            PartitionMetrics metrics) {
        this.machine = machine;
        this.outside = outside;
        leader = LeaderContext.untimed(machine, group);
        proposer = new DelayProposer(machine, group, appender, outside, metrics);
        requests = new DelayRequests(machine, proposer, outside);
        planner = new DuePlanner(machine, outside.calendar());
        relocation = new Relocation(machine);
        completions = new CompletionJobs(machine, proposer, outside.now());
    }

    /** The wall time of the next delivery, indexing or relocation; {@code Long.MAX_VALUE} if nothing waits. Takes no lock. */
    public long nextDueMs() {
        boolean immediately =
                relocation.isActive() || (machine.delays().nextUnindexedMs() != Long.MAX_VALUE && machine.level3());
        return Math.max(
                pausedUntilMs, immediately ? Long.MIN_VALUE : machine.delays().nextDueMs());
    }

    /** Whether {@link #deliverDue} has work on this replica. */
    public boolean due(long nowMs) {
        return machine.leaderTerm() != PartitionStateMachine.NOT_LEADING && !machine.loading() && nextDueMs() <= nowMs;
    }

    /** Starts indexing, delivering and relocating, unless that is already in progress. */
    public void deliverDue() {
        if (dispatching.compareAndSet(false, true)) {
            dispatch(new PayloadReader(machine));
        }
    }

    /** Repeats only for a backlog. What falls due meanwhile waits for the next call, and so shares an entry. */
    private void dispatch(PayloadReader reader) {
        OptionalLong now = outside.now().get();
        if (now.isEmpty()) {
            dispatching.set(false);
            return;
        }
        long nowMs = now.getAsLong();
        boolean overLimit = outside.overLimit().test(machine.group());
        var unused = (machine.level3() ? round(reader, nowMs, overLimit) : proposer.deliverLevel2(nowMs))
                .whenComplete((backlog, failure) -> {
                    if (failure == null && backlog) {
                        dispatch(reader);
                        return;
                    }
                    if (failure != null) {
                        failed(failure instanceof CompletionException ? failure.getCause() : failure, nowMs);
                    } else if (overLimit && machine.delays().nextDueMs() <= nowMs) {
                        pausedUntilMs = nowMs + POSTPONED_PAUSE_MS;
                    }
                    dispatching.set(false);
                });
    }

    private CompletableFuture<Boolean> round(PayloadReader reader, long nowMs, boolean overLimit) {
        DelayTable table = machine.delays();
        CompletableFuture<Boolean> unindexed = submit(
                reader,
                draft -> new BatchIndexer(machine, reader, draft)
                        .classify(table.batchesByDue(0, 0, BatchIndexer.BATCHES_MAX)));
        CompletableFuture<Boolean> delivered = submit(reader, draft -> {
            planner.plan(draft, reader, nowMs, overLimit).stream()
                    .collect(Collectors.groupingBy(DuePlanner.Outgoing::partition))
                    .forEach((partition, firings) -> draft.afterCommit(() -> send(partition, firings)));
            return !draft.isEmpty();
        });
        CompletableFuture<Boolean> relocated = submit(reader, draft -> {
            relocation.plan(draft, reader);
            return !draft.isEmpty();
        });
        return CompletableFuture.allOf(unindexed, delivered, relocated)
                .thenApply(done ->
                        unindexed.join() || relocated.join() || (delivered.join() && table.nextDueMs() <= nowMs));
    }

    private CompletableFuture<Boolean> submit(PayloadReader reader, Predicate<DelayDraft> plan) {
        return proposer.submit(draft -> {
            try {
                return plan.test(draft);
            } finally {
                reader.trim();
            }
        });
    }

    private void failed(@Nullable Throwable cause, long nowMs) {
        if (cause instanceof BrokerException e
                && (e.code().retriable() || e.code().kind() == ErrorCode.Kind.UNKNOWN_OUTCOME)) {
            LOG.debug("delivery postponed group={} cause={}", machine.group(), e.toString());
        } else {
            LOG.error("delayed records cannot be delivered group={}", machine.group(), cause);
            pausedUntilMs = nowMs + PAUSE_MS;
        }
    }

    private void send(int partition, List<DuePlanner.Outgoing> firings) {
        var unused = outside.firings()
                .send(machine.group(), partition, planner.pack(firings))
                .thenCompose(skipped -> proposer.run(draft -> planner.confirm(
                        draft, firings, skipped, outside.now().get().orElse(0))))
                .exceptionally(failure -> {
                    LOG.debug(
                            "firings will be resent group={} partition={} cause={}",
                            machine.group(),
                            partition,
                            failure.toString());
                    return null;
                });
    }

    /** Appends firings of the topic's named schedules, each only once, and returns the sequence numbers of the skipped ones. */
    public CompletableFuture<List<Long>> receive(Firings firings) {
        return proposer.submit(draft -> planner.receive(draft, firings));
    }

    /** Requests that waiting records below the offset are copied to the end of the log. May read the disk. */
    public void relocateBelow(long offset) {
        // The upgrade reads the ids of delayed jobs from their original batches.
        if (machine.upgraded() && machine.ids().backfillFrom().isEmpty()) {
            outside.now().get().ifPresent(nowMs -> relocation.request(offset, nowMs));
        }
    }

    public CompletionJobs completions() {
        return completions;
    }

    @Override
    public CompletableFuture<Void> confirm() {
        return leader.confirm();
    }

    @Override
    public WaitingRecords records() {
        return new WaitingRecords(machine, machine.delays());
    }

    /** Cancels the record or schedule that was acknowledged at the offset, or fails with UNKNOWN_SCHEDULE. */
    public CompletableFuture<Void> cancel(long offset) {
        return confirmed(() -> requests.cancel(offset, offset + 1, any -> true))
                .thenAccept(cancelled -> checkWaiting(cancelled.count() > 0, offset));
    }

    /** As {@link ScheduleService#cancelByKey}. */
    public CompletableFuture<Cancelled> cancelByKey(ByteBuffer key, long fromOffset) {
        return confirmed(() -> requests.cancel(
                Math.max(0, fromOffset),
                Long.MAX_VALUE,
                delayed -> delayed.record().key() == null
                        ? !key.hasRemaining()
                        : key.equals(delayed.record().key())));
    }

    /** Cancels the delayed records that were written before the call, but no schedules, and returns their number. */
    public CompletableFuture<Long> cancelAll() {
        return confirmed(() -> cancelAll(0, machine.appliedOffset(), 0));
    }

    private CompletableFuture<Long> cancelAll(long from, long to, long count) {
        return requests.cancel(from, to, delayed -> delayed.repeat().isEmpty())
                .thenCompose(part -> part.nextOffset().isPresent()
                        ? cancelAll(part.nextOffset().getAsLong(), to, count + part.count())
                        : CompletableFuture.completedFuture(count + part.count()));
    }

    /** As {@link ScheduleService#deliverNow}. */
    public CompletableFuture<Void> deliverNow(long offset) {
        return confirmed(() -> requests.deliverNow(offset)).thenAccept(waiting -> checkWaiting(waiting, offset));
    }

    /** As {@link ScheduleService#put}. Only for partition 0. */
    public CompletableFuture<ScheduleService.Saved> put(
            String name, int partition, ByteBuffer batch, boolean skipIfOpen) {
        return requests.put(name, partition, batch, skipIfOpen);
    }

    @Override
    public void checkPut(String name, int partition, ByteBuffer batch, boolean skipIfOpen) {
        var unused = requests.definition(name, partition, batch, skipIfOpen);
    }

    /**
     * As {@link ScheduleService#control}, but does not wait for a firing. Returns the schedule's due time, which for FIRE is that of the firing.
     *
     * @param check as for {@link #delete}
     */
    public CompletableFuture<Long> control(String name, ScheduleService.Control control, LongConsumer check) {
        return confirmed(() -> requests.control(name, control, check))
                .thenApply(entry -> entry.orElseThrow(() -> unknownName(name)).dueMs());
    }

    @Override
    public CompletableFuture<List<ScheduleService.Listed>> named(String fromName, int max) {
        return leader.confirm().thenApplyAsync(leads -> records().named(fromName, max), outside.reads());
    }

    @Override
    public CompletableFuture<List<ScheduleService.Stored>> stored(String fromName) {
        return leader.confirm().thenApplyAsync(leads -> records().storedSchedules(fromName), outside.reads());
    }

    public static BrokerException unknownName(String name) {
        return new BrokerException(ErrorCode.UNKNOWN_SCHEDULE, "The topic has no schedule named '" + name + "'.");
    }

    /**
     * As {@link ScheduleService#delete}.
     *
     * @param check receives the schedule's offset while no other change can intervene, and throws to reject the call
     */
    public CompletableFuture<Void> delete(String name, LongConsumer check) {
        return confirmed(() -> requests.delete(name, check)).thenAccept(existed -> {
            if (!existed) {
                throw unknownName(name);
            }
        });
    }

    /** For a request that logs nothing if it finds nothing, so that no commit would expose a replaced leader. */
    private <T> CompletableFuture<T> confirmed(Supplier<CompletableFuture<T>> request) {
        return leader.confirm().thenCompose(leads -> request.get());
    }

    private static void checkWaiting(boolean waiting, long offset) {
        if (!waiting) {
            throw new BrokerException(ErrorCode.UNKNOWN_SCHEDULE, "No record is waiting at offset " + offset + ".");
        }
    }
}
