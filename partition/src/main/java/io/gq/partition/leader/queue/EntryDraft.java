package io.gq.partition.leader.queue;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.service.LargeCharge;
import io.gq.partition.leader.append.AppendCompanion.Tail;
import io.gq.partition.state.level2.QueueCommands;
import io.gq.partition.state.queue.Delivery;
import io.gq.partition.state.queue.OffsetRange;
import io.gq.partition.state.queue.QueueCommand;
import io.gq.partition.state.queue.QueueEntry;
import io.gq.partition.state.queue.QueueHead;
import io.gq.partition.state.queue.QueueLayout;
import io.gq.partition.state.queue.QueueResult;
import io.gq.partition.state.queue.QueueStep;
import io.gq.partition.state.queue.QueueView;
import io.gq.partition.table.Encoder;
import io.gq.partition.tier.NotLocalException;
import io.gq.partition.tier.RemoteReadException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The entry that the leader is building. Tasks add steps and read the queue as it will be after them, so one entry can acknowledge a record
 * and lease the next one of its key. The draft is only a forecast: replicas check every step again.
 */
final class EntryDraft {

    /** Raft accepts commands of up to 256 KB. A task that starts below this size may add a result of 64 KB, or other steps of about that size. */
    static final int BYTES_MAX = 184 << 10;

    private static final int READ_BYTES_MAX = 32 << 20;

    final QueueContext queue;
    final QueueLayout layout;
    final BatchCache log;
    final RandomGenerator random;
    final long endOffset;

    /** The large batches that the entry leases. The pipeline closes it once it has responded. */
    final LargeCharge charge;

    /** The log time. */
    final long nowMs;

    /** The wall time that the brokers agree on, if they do. */
    final OptionalLong wallMs;

    /** The leader's own wall time minus the log time. */
    final long logOriginMs;

    /** How many more records the queue's limits allow this entry to lease. */
    long permits;

    /** The records that it leases for their first attempt, and how long they have waited in total. */
    long started;

    double waitedMs;

    /** Run by {@link #finish}. */
    Runnable onDrafted = () -> {};

    private final List<QueueStep> steps = new ArrayList<>();

    /** Applied to the fork only when a task reads it: an entry of acknowledgements alone needs no forecast. */
    private final List<QueueStep> unapplied = new ArrayList<>();

    private @Nullable QueueEntry fork;
    private @Nullable RemoteReadException unreadable;
    private int taskStart;
    private int bytes;

    /** Whether the entry holds a worker's settlement, which may be sent again. */
    boolean settles;

    /** Whether the entry may resume a job, which it then also leases to a waiting worker. */
    boolean resumes;

    /** All leases of an entry share its token, so a record that it leased and released again must wait for the next entry. */
    private boolean releasedOwnLease;

    /** @param tail the records that the entry appends before these steps, if any */
    EntryDraft(
            QueueContext queue,
            long nowMs,
            long logOriginMs,
            OptionalLong wallMs,
            RandomGenerator random,
            long permits,
            @Nullable Tail tail) {
        this.queue = queue;
        this.layout = queue.layout();
        this.log = new BatchCache(queue, queue.uncommitted(), tail);
        this.charge = queue.largeBatches().newCharge();
        this.endOffset = tail == null ? queue.endOffset() : tail.endOffset();
        this.bytes = tail == null ? 0 : tail.commandBytes();
        this.nowMs = nowMs;
        this.logOriginMs = logOriginMs;
        this.wallMs = wallMs;
        this.random = random;
        this.permits = permits;
    }

    /** Returns the queue after all steps so far. Call it again after adding more. */
    QueueView view() {
        if (fork == null) {
            fork = queue.read(applied -> applied.fork(nowMs, endOffset))
                    .orElseThrow(
                            () -> new BrokerException(ErrorCode.NOT_READY, "The queue is not open in this partition."));
        }
        unapplied.forEach(fork::apply);
        unapplied.clear();
        return fork.view();
    }

    /** Adds a step, and returns its index in the entry. */
    int add(QueueStep step) {
        releasedOwnLease |= step instanceof QueueStep.ReleaseCall release
                && steps.stream()
                        .anyMatch(
                                earlier -> earlier instanceof QueueStep.Grant grant && grant.call() == release.call());
        QueueStep merged = steps.size() > taskStart ? merged(steps.get(steps.size() - 1), step) : null;
        if (merged == null) {
            bytes += (queue.level3()
                            ? QueueCommand.encode(step, new Encoder())
                            : QueueCommands.encode(step, new Encoder()))
                    .size();
            steps.add(step);
        } else {
            steps.set(steps.size() - 1, merged);
        }
        unapplied.add(step);
        return steps.size() - 1;
    }

    private static @Nullable QueueStep merged(QueueStep last, QueueStep next) {
        if (!(last instanceof QueueStep.Ranged first)
                || !(next instanceof QueueStep.Ranged second)
                || first.offsets().to() != second.offsets().from()) {
            return null;
        }
        OffsetRange both =
                new OffsetRange(first.offsets().from(), second.offsets().to());
        if (last instanceof QueueStep.Grant grant
                && next instanceof QueueStep.Grant more
                && grant.entered() == more.entered()) {
            return new QueueStep.Grant(
                    both, grant.worker(), grant.call(), grant.untilMs(), grant.entered(), grant.confirmsStart());
        }
        boolean skips = last instanceof QueueStep.Enter enter
                && enter.marks().isEmpty()
                && next instanceof QueueStep.Enter more
                && more.marks().isEmpty();
        return skips ? QueueStep.Enter.skip(both.from(), both.to()) : null;
    }

    /** Lets a task add its steps, all or none. */
    <T> Function<QueueResult, T> draft(QueueTask<T> task) {
        taskStart = steps.size();
        unreadable = null;
        try {
            return log.decoding(() -> task.draft(this));
        } catch (RuntimeException e) {
            steps.subList(taskStart, steps.size()).clear();
            fork = null;
            unapplied.clear();
            unapplied.addAll(steps);
            throw e;
        }
    }

    /** The task ends at evicted records that it cannot read now, and keeps its earlier steps. */
    void stopAt(RemoteReadException cause) {
        if (cause instanceof NotLocalException load) {
            queue.remoteRead().await(load);
        } else {
            unreadable = cause;
        }
    }

    /** Fails the current task if the object store has kept it from doing anything. */
    void checkProgress() {
        if (unreadable != null && steps.size() == taskStart) {
            throw unreadable;
        }
    }

    /** Called once no more steps are added, whether or not the entry is proposed. */
    void finish() {
        log.evict();
        onDrafted.run();
    }

    boolean hasCapacity() {
        return !releasedOwnLease && bytes < BYTES_MAX && log.bytesRead() < READ_BYTES_MAX;
    }

    /** Whether another worker might be leased something. */
    boolean hasRecords() {
        QueueHead head = view().head();
        return permits > 0 && (head.hasBacklog(endOffset) || head.topPriority() >= 0);
    }

    QueueCommand command() {
        List<QueueStep> logged = new ArrayList<>(steps);
        if (settles && queue.remembersSettlements()) {
            logged.add(new QueueStep.Remember());
        }
        if (queue.saltsTokens() && steps.stream().anyMatch(QueueStep.Grant.class::isInstance)) {
            logged.add(new QueueStep.Salt(random.nextInt()));
        }
        return new QueueCommand(queue.id(), nowMs, logged);
    }

    int bytes() {
        return bytes;
    }

    List<QueueStep> steps() {
        return steps;
    }

    /** Returns the step for a failed attempt: a retry after {@code delay}, or after the usual backoff if that is zero, or the record's death. */
    QueueStep failure(long offset, Delivery delivery, long token, Duration delay, String cause) {
        RecordOptions options = log.options(offset, delivery.mark());
        int failures = delivery.attempts() + 1;
        if (options.isLastAttempt(failures, queue.policy())) {
            return new QueueStep.Bury(OffsetRange.of(offset), token, cause);
        }
        long backoffMs = delay.isZero() ? options.backoffMs(failures, queue.policy(), random) : delay.toMillis();
        return new QueueStep.Retry(OffsetRange.of(offset), token, nowMs + backoffMs, cause);
    }
}
