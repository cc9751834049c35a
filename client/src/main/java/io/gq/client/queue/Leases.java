package io.gq.client.queue;

import io.gq.client.GqException;
import io.gq.client.internal.Errors;
import io.gq.client.internal.Futures;
import io.gq.client.internal.QueueCalls;
import io.gq.core.ErrorCode;
import io.gq.core.queue.JobResult;
import io.gq.core.queue.StepRequest;
import io.gq.core.time.Scheduler;
import io.gq.proto.v1.SettlementKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds a worker's leases, renews them, and decides which record starts next. Thread-safe: all state is guarded by
 * this object's monitor.
 *
 * <pre>
 *   received --&gt; ready ----- EXTEND, if the lease is in doubt -----&gt; running --&gt; settled
 *            '-&gt; suspects -- START, for one suspect at a time -----^
 *   ready, suspects --&gt; released, after a second
 * </pre>
 *
 * A suspect is a record whose earlier lease expired, so it may crash its worker. The broker counts another expiry
 * against it only after START, which is why a crash is never blamed on a record that was merely prefetched.
 */
final class Leases implements LeaseRequests.Listener {

    private static final Logger LOG = LoggerFactory.getLogger(Leases.class);
    private static final Duration CLOSE_MAX = Duration.ofSeconds(5);
    private static final long TICK_NS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long HOLD_NS = TimeUnit.SECONDS.toNanos(1);

    private final QueueSource source;
    private final Settlements settlements;
    private final StepSaves steps;
    private final LeaseRequests requests;
    private final PrefetchSize prefetch;
    private final StartCheck startCheck = new StartCheck();
    private final ReadErrors readErrors;
    private final int concurrency;

    private final PrefetchBuffer ready = new PrefetchBuffer();
    private final PrefetchBuffer suspects = new PrefetchBuffer();
    /** The records that occupy a handler. Polled records are not tracked. */
    private final Set<QueueRecord> running = new LinkedHashSet<>();

    private @Nullable Trial trial;
    private @Nullable GqException failure;
    private Scheduler.Cancellable ticker = () -> {};
    private long tickNs = TICK_NS;
    private long holdNs = HOLD_NS;
    /** Whether records go to handlers rather than to {@link #poll}. */
    private boolean handlers;
    /** The number of records that a blocked poll would accept. */
    private int polling;
    /** Whether prefetch is suspended until the application has capacity again. */
    private boolean busy = true;

    private boolean returnedSincePoll;
    private boolean stopped;
    private boolean closed;

    /** The one suspect that may run, from its selection until the broker has confirmed its outcome. */
    private static final class Trial {
        final QueueRecord record;
        Stage stage = Stage.SELECTED;

        Trial(QueueRecord record) {
            this.record = record;
        }

        boolean waiting() {
            return stage != Stage.DELIVERED && stage != Stage.SETTLED;
        }
    }

    private enum Stage {
        SELECTED,
        START_SENT,
        START_CONFIRMED,
        DELIVERED,
        SETTLED
    }

    /** @param prefetch as for {@link PrefetchSize} */
    Leases(QueueSource source, QueueCalls calls, int prefetch, int concurrency) {
        this.source = source;
        this.settlements = new Settlements(source, calls, this::stepsLinger);
        this.steps = new StepSaves(source, settlements);
        this.prefetch = new PrefetchSize(prefetch, source.jobs(), source.now());
        this.concurrency = concurrency;
        this.readErrors = new ReadErrors(source.queue());
        this.requests = new LeaseRequests(source, calls, settlements, this);
        tick();
    }

    /**
     * Waits for a free handler and a record for it. The record occupies the handler until {@link #finished}.
     *
     * @return null after {@link #stop}
     */
    synchronized @Nullable QueueRecord awaitNext() throws InterruptedException {
        handlers = true;
        while (!stopped) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            QueueRecord next = startNext();
            if (next != null) {
                return next;
            }
            checkFailure();
            wait();
        }
        return null;
    }

    private @Nullable QueueRecord startNext() {
        long now = source.now();
        QueueRecord next = capacity() > 0 ? select(now) : null;
        if (next != null) {
            next.lease().startedAt = now;
            next.lease().continuedAt = now;
            running.add(next);
        }
        replenish();
        return next;
    }

    /** Frees the record's handler slot. Repeated calls have no effect. */
    synchronized void finished(QueueRecord record) {
        free(record);
        notifyAll();
    }

    /** Like {@link #finished}, but passes the slot to a record that can start now, which saves two thread switches. */
    synchronized @Nullable QueueRecord exchange(QueueRecord finished) {
        QueueRecord next = free(finished) && !stopped ? startNext() : null;
        if (capacity() > 0) {
            notifyAll();
        }
        return next;
    }

    private boolean free(QueueRecord record) {
        boolean blocked = capacity() == 0 || exclusive();
        boolean freed = running.remove(record);
        if (freed) {
            steps.finished(record);
            startCheck.finished(record.lease(), blocked, source.now());
        }
        return freed;
    }

    synchronized void awaitHandlers() throws InterruptedException {
        while (!running.isEmpty()) {
            wait();
        }
    }

    /** Waits for records whose leases are then left to the application. A suspect is returned on its own. */
    synchronized List<QueueRecord> poll(long waitNs, int max) throws InterruptedException {
        long deadline = source.now() + waitNs;
        polling = max;
        try {
            while (!stopped && max > 0) {
                long now = source.now();
                QueueRecord next = select(now);
                if (next != null) {
                    List<QueueRecord> records = new ArrayList<>();
                    while (next != null) {
                        records.add(next);
                        next = next.lease().suspect() || records.size() == max ? null : selectReady(now);
                    }
                    return records;
                }
                checkFailure();
                readErrors.throwPending();
                replenish();
                if (deadline - now <= 0) {
                    if (returnedSincePoll && waitNs < TICK_NS) {
                        // Rare polls that are shorter than a round trip would otherwise never find a record.
                        holdNs = Math.max(HOLD_NS, source.lease().toNanos());
                    }
                    break;
                }
                TimeUnit.NANOSECONDS.timedWait(this, deadline - now);
            }
            return List.of();
        } finally {
            polling = 0;
            returnedSincePoll = false;
            replenish();
        }
    }

    private void checkFailure() {
        if (failure != null) {
            throw failure;
        }
    }

    private int capacity() {
        return handlers ? concurrency - running.size() : polling;
    }

    private boolean exclusive() {
        return trial != null && trial.record.lease().exclusive() && (trial.waiting() || running.contains(trial.record));
    }

    private @Nullable QueueRecord select(long now) {
        busy = false;
        Trial current = currentTrial(now);
        if (current != null && current.waiting()) {
            Lease lease = current.record.lease();
            if (current.stage == Stage.START_CONFIRMED && mayStart(lease, now)) {
                current.stage = Stage.DELIVERED;
                return current.record;
            }
            if (current.stage != Stage.START_SENT && (!lease.exclusive() || running.isEmpty())) {
                start(current);
            }
            boolean needsLastSlot = !handlers || capacity() == 1;
            if (needsLastSlot && now - lease.receivedAt < 2 * HOLD_NS) {
                return null;
            }
        }
        return exclusive() ? null : selectReady(now);
    }

    private @Nullable Trial currentTrial(long now) {
        if (trial != null && !running.contains(trial.record)) {
            boolean abandoned =
                    trial.stage == Stage.DELIVERED && !trial.record.lease().valid(now);
            if (abandoned || trial.stage == Stage.SETTLED || trial.record.lost()) {
                trial = null;
            }
        }
        QueueRecord next = suspects.peek();
        if (trial == null && next != null && next.priority() >= ready.topPriority()) {
            suspects.remove(next);
            trial = new Trial(next);
        }
        return trial;
    }

    private void start(Trial current) {
        current.stage = Stage.START_SENT;
        Futures.whenDone(
                extend(SettlementKind.SETTLEMENT_KIND_START, current.record, Duration.ZERO, ""),
                (done, reason) -> source.runtime().loop().execute(() -> started(current, reason == null)));
    }

    private synchronized void started(Trial current, boolean confirmed) {
        if (current.equals(trial)) {
            if (confirmed) {
                current.stage = Stage.START_CONFIRMED;
            } else {
                trial = null;
                release(current.record);
            }
        }
        notifyAll();
    }

    private @Nullable QueueRecord selectReady(long now) {
        QueueRecord next = ready.peek();
        if (next == null) {
            return null;
        }
        if (mayStart(next.lease(), now)) {
            ready.remove(next);
            prefetch.took();
            return next;
        }
        if (!next.lease().renewing) {
            for (QueueRecord record :
                    ready.first(handlers ? startCheck.batch(capacity(), ready.size()) : ready.size())) {
                renew(record);
            }
        }
        return null;
    }

    private boolean mayStart(Lease lease, long now) {
        return lease.valid(now) && (!handlers || !source.jobs() || startCheck.recent(lease));
    }

    /** Requests more once half of the buffer is used, because a request costs the same however little it returns. */
    private void replenish() {
        int capacity = capacity();
        if (prefetch.disabled() && capacity == 0) {
            releaseBuffered(record -> true);
        }
        if (stopped || busy || failure != null || exclusive()) {
            return;
        }
        int wanted = Math.max(
                prefetch.records(source.now(), ready.size() == 0 && (capacity > 0 || !handlers)),
                handlers || prefetch.disabled() ? capacity : 0);
        if (ready.size() > wanted / 2) {
            requests.requestAbove(ready.topPriority(), wanted);
        } else if (wanted > 0) {
            requests.request(wanted - ready.size());
        }
    }

    @Override
    public synchronized void received(List<QueueRecord> records) {
        if (!records.isEmpty()) {
            readErrors.clearPending();
        }
        for (QueueRecord record : records) {
            if (stopped || (busy && capacity() == 0)) {
                release(record);
                continue;
            }
            (record.lease().suspect() ? suspects : ready).add(record);
            long needed = record.lease().duration.toNanos() / 12;
            if (needed < tickNs) {
                tickNs = needed;
                scheduleTick();
            }
        }
        notifyAll();
        replenish();
    }

    @Override
    public synchronized void unreadable(GqException cause) {
        readErrors.report(cause, source.now());
        notifyAll();
    }

    @Override
    public synchronized void failed(GqException permanent) {
        failure = permanent;
        notifyAll();
    }

    /** Reports a record's outcome and stops renewing its lease. */
    CompletableFuture<Void> settle(SettlementKind kind, QueueRecord record, Duration delay, String text) {
        record.settle();
        return watched(record, settlements.submit(kind, record, delay, text));
    }

    /** Like {@link #settle}, for an acknowledgement with a result. */
    CompletableFuture<Void> complete(QueueRecord record, JobResult result) {
        record.settle();
        return watched(record, settlements.complete(record, result));
    }

    /** Like {@link #settle}, for the acknowledgement of a handler's record, whose failure is only logged. */
    void acknowledge(QueueRecord record) {
        record.settle();
        var unused = watched(record, settlements.acknowledgeLogged(record));
    }

    private CompletableFuture<Void> watched(QueueRecord record, CompletableFuture<Void> settled) {
        if (record.lease().suspect()) {
            Futures.whenDone(settled, (done, reason) -> suspectSettled(record));
        }
        return settled;
    }

    private synchronized void suspectSettled(QueueRecord record) {
        if (trial != null && trial.record.equals(record)) {
            trial.stage = Stage.SETTLED;
            notifyAll();
        }
    }

    /** Always sends an explicit duration, because the queue's default may have been shortened since the lease began. */
    CompletableFuture<Void> extend(SettlementKind kind, QueueRecord record, Duration time, String progress) {
        Duration duration = time.isZero() ? record.lease().duration : time;
        long sentAt = source.now();
        CompletableFuture<Void> extended = new CompletableFuture<>();
        Futures.whenDone(settlements.submit(kind, record, duration, progress), (done, reason) -> {
            if (reason == null) {
                synchronized (this) {
                    record.lease().extended(duration, sentAt, source.now());
                }
                extended.complete(null);
            } else {
                try {
                    notExtended(record, Errors.fromCall("extend", reason));
                } finally {
                    extended.completeExceptionally(reason);
                }
            }
        });
        return extended;
    }

    private boolean stepsLinger() {
        return steps.lingers();
    }

    StepRequest.Saved save(QueueRecord record, StepRequest step) throws InterruptedException {
        try {
            return steps.save(record, step);
        } catch (GqException e) {
            loseIfReported(record, e);
            throw e;
        }
    }

    private void notExtended(QueueRecord record, GqException reason) {
        synchronized (this) {
            ready.remove(record);
            suspects.remove(record);
        }
        loseIfReported(record, reason);
    }

    private void loseIfReported(QueueRecord record, GqException reason) {
        if (reason.code() == ErrorCode.LEASE_LOST && record.open()) {
            LOG.info("record cancelled or lease expired queue={} record={}", source.queue(), record);
            record.lose();
        }
    }

    private void renew(QueueRecord record) {
        if (record.lease().renewing) {
            return;
        }
        record.lease().renewing = true;
        Futures.whenDone(
                extend(SettlementKind.SETTLEMENT_KIND_EXTEND, record, Duration.ZERO, ""),
                (done, reason) -> source.runtime().loop().execute(() -> renewed(record)));
    }

    private synchronized void renewed(QueueRecord record) {
        record.lease().renewing = false;
        notifyAll();
    }

    private synchronized void tick() {
        long now = source.now();
        int before = ready.size();
        // A record whose confirmation is in flight is about to start, unless its leader is unreachable.
        boolean released = releaseBuffered(
                record -> now - record.lease().receivedAt >= (record.lease().renewing ? 2 : 1) * holdNs);
        if (ready.size() < before) {
            prefetch.tooLarge();
        }
        if (released) {
            busy = capacity() == 0;
            returnedSincePoll = true;
        }
        List<QueueRecord> held = new ArrayList<>(running);
        held.addAll(ready.first(ready.size()));
        held.addAll(suspects.first(suspects.size()));
        if (trial != null && trial.waiting()) {
            held.add(trial.record);
        }
        for (QueueRecord record : held) {
            if (record.open() && record.lease().renewalDue(now)) {
                renew(record);
            }
        }
        notifyAll(); // a waiting caller also has to notice new leaders and expired trials
        scheduleTick();
    }

    private void scheduleTick() {
        ticker.cancel();
        if (!closed) {
            ticker = source.runtime().loop().after(Duration.ofNanos(tickNs), this::tick);
        }
    }

    private boolean releaseBuffered(Predicate<QueueRecord> filter) {
        List<QueueRecord> records = new ArrayList<>(ready.extract(filter));
        records.addAll(suspects.extract(filter));
        if (trial != null && trial.waiting() && (stopped || capacity() == 0) && filter.test(trial.record)) {
            records.add(trial.record);
            trial = null;
        }
        records.forEach(this::release);
        return !records.isEmpty();
    }

    private void release(QueueRecord record) {
        record.settle();
        settlements.submitQuietly(
                SettlementKind.SETTLEMENT_KIND_RELEASE,
                record.record().partition(),
                record.record().offset(),
                record.token(),
                "");
    }

    /** Stops leasing and releases the records that have not started. Running records are still renewed. */
    synchronized void stop() {
        stopped = true;
        requests.cancelAll();
        releaseBuffered(record -> true);
        notifyAll();
    }

    synchronized boolean stopped() {
        return stopped;
    }

    /** Stops renewing, and waits briefly for the brokers to confirm outstanding settlements. */
    void close() {
        synchronized (this) {
            stop();
            closed = true;
            ticker.cancel();
        }
        try {
            settlements.await(CLOSE_MAX);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
