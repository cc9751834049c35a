package io.gq.partition.leader.queue;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.QueueId;
import io.gq.core.activity.QueueWork;
import io.gq.core.backup.PauseGate;
import io.gq.core.queue.LeaseRequest;
import io.gq.core.queue.Leased;
import io.gq.core.queue.QueueDepth;
import io.gq.core.queue.QueuePolicy;
import io.gq.core.queue.Settlement;
import io.gq.core.queue.UnmatchedJobs;
import io.gq.core.replication.ReplicatedGroup;
import io.gq.core.service.ByteBudget;
import io.gq.partition.leader.LeaderContext;
import io.gq.partition.leader.append.AppendCompanion.Tail;
import io.gq.partition.leader.append.PartitionAppender;
import io.gq.partition.leader.queue.EntryPipeline.Need;
import io.gq.partition.machine.PartitionStateMachine;
import io.gq.partition.state.queue.Delivery;
import io.gq.partition.state.queue.Lease;
import io.gq.partition.state.queue.OffsetRange;
import io.gq.partition.state.queue.QueueHead;
import io.gq.partition.state.queue.QueueResult;
import io.gq.partition.state.queue.QueueStep;
import io.gq.partition.state.queue.QueueView;
import io.gq.partition.tier.NotLocalException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Serves one queue in a partition that this replica leads. Created anew for each term. Thread-safe. */
public final class QueueLeader implements QueueReader {

    /** Leases are kept on the heap, so workers wait while the partition has leased this many records. */
    private static final int LEASED_MAX = 100_000;

    private static final long AGE_CHECK_MS = 1_000;

    private final QueueId id;
    private final int partition;
    private final PartitionStateMachine machine;
    private final Outside outside;
    private final long startMs;
    private final long startNs;
    private final LeaderContext leader;
    private final EntryPipeline pipeline;
    private final WaitingWorkers workers = new WaitingWorkers();
    private final LetterLedger letters;
    private final JobBatchLedger batches;
    private final StepLedger steps;
    private final BacklogSize backlogSize;
    private final LargeBatchGate largeBatches;
    private final AwaitedRemoteRead remoteRead;
    private final VerifiedBatches verified = new VerifiedBatches();
    private final CategoryRotation rotation = new CategoryRotation();
    private final DeliveryStats stats = new DeliveryStats();
    private final OldestRecord oldest = new OldestRecord();
    private final LeaseExpiry expiry = new LeaseExpiry();
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final AtomicInteger woken = new AtomicInteger();
    private final AtomicBoolean maintaining = new AtomicBoolean();
    private final Runnable unwatch;

    private volatile QueuePolicy policy;
    private volatile boolean uncommitted;
    private volatile int partitions;
    private volatile Throttle throttle;
    private volatile QueueEvents events = QueueEvents.NONE;
    private volatile long agesCheckedMs;

    /**
     * Clocks, randomness and threads.
     *
     * @param clock stamps entries
     * @param nanoTime drives the log time, on which leases and backoffs run
     * @param reads may wait for the disk
     * @param agreedMs the wall time by which ages are counted; empty while the brokers' clocks disagree
     * @param pauseGate holds back entries while a backup captures a restore point
     * @param fetchBudget bounds the large batches that are leased and not yet sent
     */
    public record Outside(
            InstantSource clock,
            LongSupplier nanoTime,
            RandomGenerator random,
            Executor reads,
            Supplier<OptionalLong> agreedMs,
            PauseGate pauseGate,
            ByteBudget fetchBudget) {}

    public QueueLeader(
            QueueId id,
            int partition,
            int partitions,
            PartitionStateMachine machine,
            ReplicatedGroup group,
            PartitionAppender appender,
            QueuePolicy policy,
            Outside outside) {
        this.id = id;
        this.partition = partition;
        this.partitions = partitions;
        this.machine = machine;
        this.policy = policy;
        this.outside = outside;
        this.backlogSize = new BacklogSize(machine);
        this.largeBatches = new LargeBatchGate(outside.fetchBudget(), outside.reads(), this::wake);
        this.remoteRead = new AwaitedRemoteRead(outside.reads(), this::wake);
        this.throttle = new FixedShare(policy.limits(), partition, partitions);
        this.startMs = machine.queues().read(id, queue -> queue.head().timeMs()).orElse(0L);
        this.startNs = outside.nanoTime().getAsLong();
        this.leader = new LeaderContext(machine, group, outside.clock());
        this.pipeline = new EntryPipeline(leader, outside, workers, this::newDraft, this::applied, this::wake);
        this.batches = new JobBatchLedger(this::context, pipeline, leader);
        this.letters = new LetterLedger(this::context, pipeline, appender, outside.agreedMs());
        this.steps = new StepLedger(this::context, pipeline, batches);
        TailDelivery tailDelivery = new TailDelivery(pipeline, this::context, this::logTimeMs, () -> {
            if (!listeners.isEmpty()) {
                wake();
            }
        });
        this.unwatch = appender.accompany(tailDelivery);
    }

    /** Applies a changed policy. If it changes the order of records, delivery pauses until they are reindexed. */
    public void policy(QueuePolicy changed, int partitionCount) {
        if (throttle instanceof FixedShare
                && (!changed.limits().equals(policy.limits()) || partitionCount != partitions)) {
            throttle = new FixedShare(changed.limits(), partition, partitionCount);
        }
        partitions = partitionCount;
        policy = changed;
    }

    /** Chooses whether the records of open and aborted transactions are delivered from now on. By default, they are not. */
    public void readUncommitted(boolean enabled) {
        uncommitted = enabled;
    }

    /** Where the log ends for this queue. */
    public long endOffset() {
        return context().endOffset();
    }

    public QueuePolicy policy() {
        return policy;
    }

    public Duration leaseDuration() {
        return policy.lease();
    }

    public void events(QueueEvents listener) {
        events = listener;
    }

    /** Replaces this partition's fixed share of the queue's limits. */
    public void throttle(Throttle shared) {
        throttle = shared;
    }

    /** Reverts to this partition's fixed share of the queue's limits. */
    public void resetThrottle() {
        throttle = new FixedShare(policy.limits(), partition, partitions);
    }

    public boolean opened() {
        return machine.queues().read(id, queue -> true).isPresent();
    }

    /** See {@link QueueStep.Open}. */
    public CompletableFuture<Void> open(long start, long metadataVersion) {
        return open(new QueueStep.Open(start, metadataVersion));
    }

    /**
     * Opens the queue over its policy's range. The offsets are logged, so later leaders do not resolve the times again.
     *
     * @param added whether the partition was added after the queue was created
     */
    public CompletableFuture<Void> openRange(boolean added, long metadataVersion) {
        return NotLocalException.retrying(
                        () -> RangeOpening.step(machine, policy.range(), added, metadataVersion), outside.reads())
                .thenCompose(this::open);
    }

    private CompletableFuture<Void> open(QueueStep step) {
        return pipeline.submit(draft -> {
            draft.add(step);
            if (draft.queue.level3()) {
                draft.add(new QueueStep.Configure(draft.layout));
            }
            return result -> null;
        });
    }

    /** See {@link QueueStep.Drop}. */
    public CompletableFuture<Void> drop(long metadataVersion) {
        return pipeline.submit(List.of(new QueueStep.Drop(metadataVersion))).thenAccept(fitted -> {});
    }

    /** Leases records to a worker; responds with none if nothing is available for it now. */
    public CompletableFuture<List<Leased>> lease(LeaseRequest request) {
        return available()
                ? pipeline.submit(LeaseTask.of(request), Need.NEXT_ENTRY)
                : CompletableFuture.completedFuture(List.of());
    }

    /** Like {@link #lease(LeaseRequest)}, against credit. The result completes after the credit has been told the same. */
    public CompletableFuture<List<Leased>> lease(Credit credit) {
        CreditTask task = new CreditTask(credit);
        return pipeline.submit(task, Need.NEXT_ENTRY).whenComplete(task::completed);
    }

    /** Responds, for each settlement, with the offsets that it did not fit, usually because their lease was lost. A repetition fits, and changes nothing. */
    public CompletableFuture<List<List<OffsetRange>>> settle(List<Settlement> settlements) {
        return settle(settlements, false);
    }

    /** @param deferrable whether the worker does not wait for the response, so that acknowledgements can wait for another entry */
    public CompletableFuture<List<List<OffsetRange>>> settle(List<Settlement> settlements, boolean deferrable) {
        return settle(settlements, need(settlements, deferrable));
    }

    /** Like {@link #settle(List)}, for a caller that next submits other work and then calls {@link #flush}. */
    public CompletableFuture<List<List<OffsetRange>>> settleInNextEntry(List<Settlement> settlements) {
        return settle(settlements, need(settlements, false) == Need.OWN_ENTRY ? Need.OWN_ENTRY : Need.ANY_ENTRY);
    }

    private CompletableFuture<List<List<OffsetRange>>> settle(List<Settlement> settlements, Need need) {
        if (need == Need.OWN_ENTRY && DebouncedCancellation.mayNeedBacklog(settlements, context())) {
            return DebouncedCancellation.awaitBacklog(settlements, pipeline, batches)
                    .thenCompose(entered -> submit(settlements, need));
        }
        return submit(settlements, need);
    }

    private CompletableFuture<List<List<OffsetRange>>> submit(List<Settlement> settlements, Need need) {
        List<CompletableFuture<List<SettleTask.Rejected>>> parts = new ArrayList<>();
        SettleTask.of(settlements).forEach(task -> parts.add(pipeline.submit(task, need)));
        CompletableFuture<Void> settled = CompletableFuture.allOf(parts.toArray(CompletableFuture[]::new));
        for (Settlement settlement : settlements) {
            if (settlement.kind() == Settlement.Kind.UNRECEIVED_AFTER) {
                settled = settled.thenCompose(
                        applied -> new UnreceivedTask(settlement.token(), settlement.from()).run(pipeline));
            }
        }
        return settled.thenCompose(done -> {
            List<List<OffsetRange>> rejected = new ArrayList<>();
            settlements.forEach(settlement -> rejected.add(new ArrayList<>()));
            parts.forEach(part -> part.join()
                    .forEach(range -> rejected.get(range.settlement()).add(range.offsets())));
            return rejected.stream().allMatch(List::isEmpty)
                    ? CompletableFuture.completedFuture(rejected)
                    : withoutRepeats(settlements, rejected);
        });
    }

    /** The entry that rejected the offsets is applied, and so is every earlier settlement. */
    private CompletableFuture<List<List<OffsetRange>>> withoutRepeats(
            List<Settlement> settlements, List<List<OffsetRange>> rejected) {
        return CompletableFuture.supplyAsync(
                        () -> new RepeatedSettlements(context()).lost(settlements, rejected), outside.reads())
                .exceptionally(failure -> {
                    throw new BrokerException(
                            ErrorCode.OUTCOME_UNKNOWN,
                            "The queue could not read its recent settlements; repeat the request.",
                            failure);
                });
    }

    /** Whether the worker has already settled these records in the same way. Ignores the tokens. */
    public CompletableFuture<Boolean> hasSettled(String worker, List<Settlement> settlements) {
        return confirm()
                .thenApplyAsync(
                        leads -> new RepeatedSettlements(context()).areRepeats(worker, settlements), outside.reads());
    }

    @Override
    public CompletableFuture<Void> confirm() {
        return leader.confirm();
    }

    private Need need(List<Settlement> settlements, boolean deferrable) {
        // In a queue with key order or limits, other records wait for an acknowledgement.
        boolean defers = deferrable && !policy.byKey() && !policy.limits().any();
        for (Settlement settlement : settlements) {
            switch (settlement.kind()) {
                case ACKNOWLEDGE -> {}
                case EXTEND, START -> defers = false;
                case RELEASE, RETRY, REJECT, UNRECEIVED, UNRECEIVED_AFTER, CANCEL, RUN_NOW -> {
                    return Need.OWN_ENTRY;
                }
            }
        }
        return defers ? Need.ANY_ENTRY : Need.NEXT_ENTRY;
    }

    /** Dead-letters the records whose time has passed, without waiting for the next check of their ages. */
    public CompletableFuture<Void> expire() {
        return pipeline.submit(draft -> {
            boolean unused = TtlScanner.scan(draft);
            return result -> null;
        });
    }

    /** Commits deferred acknowledgements without waiting for another entry. */
    public void flush() {
        pipeline.flush(true);
    }

    /** Removes the ready and waiting records that were written before the call, and responds with their number. Needs feature level 3. */
    public CompletableFuture<Long> purge() {
        // It logs nothing if it finds nothing, so no commit would expose a replaced leader.
        return confirm().thenComposeAsync(leads -> Purge.start(pipeline, endOffset()), outside.reads());
    }

    @Override
    public JobLookup jobs() {
        return new JobLookup(context(), logTimeMs(), outside.clock().millis());
    }

    @Override
    public List<UnmatchedJobs> unmatched(Collection<UnmatchedJobs.Abilities> known, int rowsMax) {
        return policy.jobs() ? UnmatchedSearch.run(context(), known, rowsMax) : List.of();
    }

    /** The waiting times and durations of this term. */
    public QueueWork work() {
        return stats.work();
    }

    public JobBatchLedger batches() {
        return batches;
    }

    public StepLedger steps() {
        return steps;
    }

    public LetterLedger letters() {
        return letters;
    }

    /** Whether some worker could lease something now. */
    public boolean available() {
        QueueContext context = context();
        long nowMs = logTimeMs();
        return context.read(queue -> hasWork(context, queue, nowMs) && permits(context, queue, nowMs) > 0)
                .orElse(false);
    }

    /** The highest priority among the indexed records that can be leased now; -1 if there are none. */
    public int topPriority() {
        return machine.queues().read(id, queue -> queue.head().topPriority()).orElse(-1);
    }

    /**
     * Registers a quick listener for when more may be available. Listeners are notified one at a time; one that stops waiting calls
     * {@link #wake} to pass its turn on.
     *
     * @return removes the listener
     */
    public Runnable onAvailable(Runnable listener) {
        listeners.add(listener);
        reportLoad();
        return () -> listeners.remove(listener);
    }

    /** Like {@link #onAvailable(Runnable)}; until the listener is removed, entries that append records or resume jobs may also lease them against the credit. */
    public Runnable onAvailable(Runnable listener, Credit credit) {
        Runnable removeCredit = workers.add(credit);
        Runnable removeListener = onAvailable(listener);
        return () -> {
            removeCredit.run();
            removeListener.run();
        };
    }

    /** Notifies one listener if something is available, or all of them if it is not for every worker. */
    public void wake() {
        reportLoad();
        Runnable[] waiting = listeners.toArray(Runnable[]::new);
        if (waiting.length == 0 || !available()) {
            return;
        }
        if (machine.queues().read(id, queue -> queue.head().isSelective()).orElse(false)) {
            listeners.forEach(Runnable::run);
        } else {
            waiting[Math.floorMod(woken.getAndIncrement(), waiting.length)].run();
        }
    }

    /** Whether no record, task or limit needs a {@link #tick} before the next entry is applied. */
    public boolean isIdle() {
        if (policy.limits().any() || oldest.exists() || !pipeline.isEmpty()) {
            return false;
        }
        QueueDepth depth = depth();
        return depth.ready() + depth.leased() + depth.waiting() + depth.dying() == 0;
    }

    /** Starts maintenance that is due. To be called about every 100 ms, or every second while the queue {@link #isIdle is idle}. */
    public void tick() {
        if (throttle instanceof SharedThrottle && pipeline.isInDoubt()) {
            // Only a later entry shows whether the failed one used its permits.
            var unused = pipeline.submit(draft -> {
                draft.add(new QueueStep.Configure(draft.layout));
                return result -> null;
            });
        }
        reportLoad();
        maintain(false);
        pipeline.flush(false);
        if (!listeners.isEmpty() && available()) {
            listeners.forEach(Runnable::run);
        }
    }

    private void maintain(boolean continues) {
        QueueContext context = context();
        long nowMs = logTimeMs();
        boolean ages = nowMs - agesCheckedMs >= AGE_CHECK_MS;
        if (!context.read(queue -> continues || ages || MaintenanceTask.isDue(context, queue, nowMs))
                        .orElse(false)
                || !maintaining.compareAndSet(false, true)) {
            return;
        }
        if (ages) {
            agesCheckedMs = nowMs;
            outside.reads().execute(this::refreshOldest);
        }
        Need need = context.read(queue -> MaintenanceTask.isLight(context, queue, nowMs))
                        .orElse(false)
                ? Need.NEXT_ENTRY
                : Need.OWN_ENTRY;
        var unused = pipeline.submit(new MaintenanceTask(expiry, ages || continues), need)
                .whenComplete((more, failure) -> {
                    maintaining.set(false);
                    if (failure == null && more) {
                        maintain(true);
                    }
                });
    }

    @Override
    public QueueDepth depth() {
        Duration age = oldest.age(outside.clock().millis());
        return machine.queues()
                .read(id, queue -> {
                    QueueHead head = queue.head();
                    long cancelled = head.count(Delivery.State.CANCELLED);
                    long backlog = uncommitted
                            ? backlogSize.withAborted(head.next(), machine.appliedOffset())
                            : backlogSize.records(
                                    head.next(),
                                    head.backlogEnd(Math.min(
                                            machine.appliedOffset(),
                                            machine.transactions().firstOpenOffset())));
                    long dying = head.count(Delivery.State.DEAD);
                    long letterCount = machine.upgraded() && !head.adopting() ? head.letters() : head.buried();
                    return new QueueDepth(
                            partition,
                            head.count(Delivery.State.READY) + backlog + head.redriven(),
                            queue.leasedRecords(),
                            head.count(Delivery.State.WAITING),
                            head.hasEnd()
                                    ? 0
                                    : machine.delays().records()
                                            - machine.delays().schedules(),
                            dying,
                            dying + letterCount,
                            cancelled,
                            head.acknowledged(),
                            head.buried(),
                            queue.isFinished() ? Duration.ZERO : age,
                            queue.isFinished(),
                            head.parked());
                })
                .orElse(new QueueDepth(partition, 0, 0, 0, 0, 0, 0, 0, 0, 0, Duration.ZERO));
    }

    /** Returns a worker's leases in offset order. */
    public List<Lease> leasesOf(String worker) {
        return machine.queues()
                .read(id, queue -> queue.leasesOfWorker(worker, Integer.MAX_VALUE))
                .orElse(List.of());
    }

    /** Returns -1 if the queue is not open. May read the disk. */
    public long firstUnsettled() {
        return machine.queues().read(id, QueueView::firstUnsettled).orElse(-1L);
    }

    public Map<String, Long> leasedByWorker() {
        return machine.queues().read(id, QueueView::leases).orElse(List.of()).stream()
                .collect(Collectors.groupingBy(Lease::worker, Collectors.summingLong(Lease::size)));
    }

    @Override
    public void refreshOldest() {
        oldest.refresh(context(), outside.clock().millis() - logTimeMs());
    }

    /** Stops proposing, because this replica no longer leads. */
    public void close() {
        unwatch.run();
        pipeline.close();
        listeners.forEach(Runnable::run);
    }

    private QueueContext context() {
        return new QueueContext(
                id,
                partition,
                partitions,
                machine,
                policy,
                machine.level3(),
                uncommitted,
                verified,
                rotation,
                backlogSize,
                largeBatches,
                remoteRead);
    }

    private long logTimeMs() {
        return startMs + (outside.nanoTime().getAsLong() - startNs) / 1_000_000;
    }

    private static boolean hasWork(QueueContext context, QueueView queue, long nowMs) {
        return queue.head().topPriority() >= 0 || queue.nextDueMs() <= nowMs || context.hasBacklog(queue, true);
    }

    private void reportLoad() {
        if (throttle instanceof SharedThrottle shared && observeLoad(shared)) {
            shared.report();
        }
    }

    /** Returns false if the queue is not open. */
    private boolean observeLoad(SharedThrottle shared) {
        QueueContext context = context();
        return context.read(queue -> {
                    QueueHead head = queue.head();
                    long ready = !context.policy().paused() && hasWork(context, queue, logTimeMs())
                            ? Math.max(
                                    1,
                                    head.count(Delivery.State.READY)
                                            + head.redriven()
                                            + Math.max(0, head.backlogEnd(context.endOffset()) - head.next()))
                            : 0;
                    shared.observe(new SharedThrottle.Load(
                            queue.leasedRecords(), ready, Math.max(0, head.topPriority()), !listeners.isEmpty()));
                    return true;
                })
                .orElse(false);
    }

    private long permits(QueueContext context, QueueView queue, long nowMs) {
        if (context.policy().paused() || context.isRestructuring(queue)) {
            return 0;
        }
        return Math.min(LEASED_MAX - queue.leasedRecords(), throttle.permits(nowMs, queue.leasedRecords()));
    }

    private EntryDraft newDraft(@Nullable Tail tail) {
        QueueContext context = context();
        long nowMs = logTimeMs();
        long permits = context.read(queue -> permits(context, queue, nowMs)).orElse(0L);
        EntryDraft draft = new EntryDraft(
                context,
                nowMs,
                outside.clock().millis() - nowMs,
                outside.agreedMs().get(),
                outside.random(),
                permits,
                tail);
        if (throttle instanceof SharedThrottle shared) {
            long reserved = Math.min(permits, shared.reserve());
            draft.permits = reserved;
            draft.onDrafted = () -> shared.drafted(reserved - draft.permits);
        }
        return draft;
    }

    private void applied(EntryDraft draft, QueueResult result) {
        if (throttle instanceof SharedThrottle shared) {
            observeLoad(shared);
        }
        throttle.dispatched(draft.nowMs, stats.report(draft, result, events));
    }
}
