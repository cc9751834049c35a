package io.gq.partition.state.queue;

import io.gq.core.queue.Attempt;
import io.gq.partition.state.queue.Delivery.State;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** Applies the steps of one entry to a queue: on every replica, and beforehand on the leader's {@link QueueView#fork}. */
public final class QueueEntry {

    private final QueueState queue;
    private final QueueHead head;
    private final DeliveryRows deliveries;
    private final Transitions transitions;
    private final long leaseToken;
    private final long entryMs;
    private final long highWatermark;

    /** The offsets of the current step that it did not fit, up to {@link #acceptedTo}. */
    private final List<OffsetRange> rejected = new ArrayList<>();

    private long acceptedTo;

    /** What workers have settled in the steps so far. */
    private final List<Settled> settled = new ArrayList<>();

    /** What becomes of one record whose lease has been removed. */
    private interface LeaseEnd {
        /** @param stored null if the record has no row, otherwise {@code delivery} */
        void apply(long offset, @Nullable Delivery stored, Delivery delivery, String worker);
    }

    /**
     * @param leaseToken of the leases that the entry grants
     * @param entryMs the leader's wall time
     * @param timeMs the log time
     */
    QueueEntry(QueueState queue, long leaseToken, long entryMs, long timeMs, long highWatermark) {
        this.queue = queue;
        this.head = queue.head;
        this.deliveries = queue.deliveries;
        this.transitions = queue.transitions;
        this.leaseToken = leaseToken;
        this.entryMs = entryMs;
        this.highWatermark = highWatermark;
        transitions.steps().entryMs = entryMs;
        head.timeMs = Math.max(head.timeMs, timeMs);
        if (queue.nextDueMs() <= head.timeMs) {
            transitions.advance();
        }
    }

    public QueueView view() {
        return queue;
    }

    /** Returns the offsets that the step did not fit. */
    public List<OffsetRange> apply(QueueStep step) {
        OffsetRange offsets = step instanceof QueueStep.Ranged ranged ? ranged.offsets() : null;
        rejected.clear();
        acceptedTo = offsets == null ? 0 : offsets.from();
        switch (step.kind()) {
            case OPEN, OPEN_RANGE, DROP, TICK, SALT -> {}
            case CONFIGURE -> configure(((QueueStep.Configure) step).layout());
            case ENTER -> enter((QueueStep.Enter) step);
            case REINDEX -> reindex((QueueStep.Reindex) step);
            case GRANT -> grant((QueueStep.Grant) step);
            case ACKNOWLEDGE -> acknowledge((QueueStep.Acknowledge) step);
            case RELEASE -> release((QueueStep.Release) step);
            case RELEASE_CALL -> release((QueueStep.ReleaseCall) step);
            case RETRY -> retry((QueueStep.Retry) step);
            case EXTEND -> extend((QueueStep.Extend) step);
            case BURY -> bury((QueueStep.Bury) step);
            case GIVE_UP -> giveUp((QueueStep.GiveUp) step);
            case COPIED -> copied((QueueStep.Copied) step);
            case CANCEL -> cancel((QueueStep.Cancel) step);
            case PURGE ->
                forEach(
                        State.UNLEASED,
                        ((QueueStep.Purge) step).offsets(),
                        (offset, delivery) -> cancel(offset, delivery, "", "purged"));
            case RUN_NOW -> runNow(((QueueStep.RunNow) step).offsets());
            case SWEEP -> queue.outcomes.sweep(((QueueStep.Sweep) step).beforeMs());
            case REMOVE_LETTER -> removeLetter((QueueStep.RemoveLetter) step);
            case ADOPT_LETTER ->
                queue.outcomes.adopt(
                        ((QueueStep.AdoptLetter) step).letter(), ((QueueStep.AdoptLetter) step).offset(), entryMs);
            case FINISH_ADOPTION -> queue.outcomes.finishAdoption();
            case DETACH_LETTER -> queue.outcomes.detach(((QueueStep.DetachLetter) step).letter(), entryMs);
            case ATTACH_LETTER ->
                queue.outcomes.attach(
                        ((QueueStep.AttachLetter) step).detached(), ((QueueStep.AttachLetter) step).restored());
            case FORGET_BATCH ->
                transitions
                        .batches()
                        .forget(((QueueStep.ForgetBatch) step).batch(), ((QueueStep.ForgetBatch) step).changes());
            case REMEMBER -> remember();
            case FORGET_LETTER -> queue.outcomes.forgetDetached(((QueueStep.ForgetLetter) step).detached());
            case SAVE -> save((QueueStep.Save) step);
            case SIGNAL -> signal((QueueStep.Signal) step);
            case END_CHILDREN -> queue.workflows.endChildren(((QueueStep.EndChildren) step).counts());
            case COPY_RECORD -> copyRecord((QueueStep.CopyRecord) step);
        }
        if (offsets != null) {
            accept(offsets.to(), offsets.to());
        }
        return List.copyOf(rejected);
    }

    /** Records that the current step fitted a range. Calls come in offset order. */
    private void accept(long from, long to) {
        if (from > acceptedTo) {
            rejected.add(new OffsetRange(acceptedTo, from));
        }
        acceptedTo = to;
    }

    private void configure(QueueLayout layout) {
        if (!layout.marksLike(head.layout)) {
            for (Lease lease : queue.leases.take(0, Long.MAX_VALUE, lease -> lease.kind() == Lease.Kind.FRESH)) {
                LongStream.range(lease.from(), lease.to())
                        .forEach(offset -> transitions.move(offset, null, QueueState.FRESH));
                queue.leases.add(lease.as(Lease.Kind.TRACKED));
            }
            head.reindexFrom = queue.firstOpenFrom(0);
            head.reindexTo = head.next;
        }
        head.layout = layout;
        deliveries.forEach(List.of(State.LEASED), 0, head.next, (offset, delivery) -> {
            if (delivery.mark().hasLimitedKey()) {
                transitions.lanes().refresh(delivery.mark().key());
            }
        });
    }

    private void reindex(QueueStep.Reindex step) {
        if (step.offsets().from() != head.reindexFrom || !step.layout().marksLike(head.layout)) {
            return;
        }
        for (QueueStep.Marked marked : step.marks()) {
            Delivery delivery = deliveries.get(marked.offset(), State.OPEN);
            if (delivery != null) {
                transitions.move(marked.offset(), delivery, delivery.withMark(marked.mark()));
            }
        }
        head.reindexFrom = step.offsets().to();
        accept(step.offsets().from(), step.offsets().to());
    }

    private void enter(QueueStep.Enter step) {
        if (step.level2Limits().any()) {
            head.layout = new QueueLayout(false, false, false, step.level2Limits());
        }
        if (step.marks().isEmpty()) {
            takeBacklog(step.offsets(), part -> {});
            return;
        }
        if (step.offsets().from() == head.next && step.offsets().to() <= head.backlogEnd(highWatermark)) {
            markCancelled(step);
        }
        takeBacklog(
                step.offsets(),
                part -> enter(step, part),
                offset -> Debouncing.passCancelled(queue, step.mark(offset), entryMs));
    }

    private void enter(QueueStep.Enter step, OffsetRange part) {
        for (long offset = part.from(); offset < part.to(); offset++) {
            Delivery entered = Delivery.of(State.READY, step.mark(offset)).enqueuedAt(entryMs);
            Series series = entered.mark().series();
            if (series == null) {
                transitions.move(offset, null, entered);
            } else {
                Debouncing.enter(queue, offset, entered, series);
            }
        }
    }

    /** A job that was cancelled in the backlog has a row without a mark, and its batch has not counted it. */
    private void markCancelled(QueueStep.Enter step) {
        deliveries.forEach(
                List.of(State.CANCELLED), step.offsets().from(), step.offsets().to(), (offset, row) -> {
                    if (step.mark(offset).timed() && !row.mark().isJob()) {
                        transitions.move(
                                offset, row, row.withMark(step.mark(offset)).enqueuedAt(row.timeMs()));
                    }
                });
    }

    private void takeBacklog(OffsetRange offsets, Consumer<OffsetRange> visitor) {
        takeBacklog(offsets, visitor, offset -> {});
    }

    /** If the backlog starts with the range, removes it and visits its parts and the cancelled records between them, in order. */
    private void takeBacklog(OffsetRange offsets, Consumer<OffsetRange> visitor, LongConsumer cancelledVisitor) {
        if (offsets.from() != head.next || offsets.to() > head.backlogEnd(highWatermark)) {
            return;
        }
        long from = offsets.from();
        while (from < offsets.to()) {
            NavigableMap<Long, Delivery> cancelled = deliveries.scan(List.of(State.CANCELLED), from, offsets.to(), 1);
            long to = cancelled.isEmpty() ? offsets.to() : cancelled.firstKey();
            if (from < to) {
                visitor.accept(new OffsetRange(from, to));
                accept(from, to);
            }
            if (to < offsets.to()) {
                cancelledVisitor.accept(to);
            }
            from = to + 1;
        }
        queue.advanceBacklog(offsets.to());
    }

    private void grant(QueueStep.Grant step) {
        Lease lease = new Lease(0, 0, leaseToken, step.untilMs(), step.worker(), step.call(), Lease.Kind.FRESH, "");
        if (!step.entered() && step.offsets().from() == head.next) {
            takeBacklog(step.offsets(), part -> queue.leases.add(lease.over(part.from(), part.to())));
            return;
        }
        Lease.Kind ofSuspect = step.confirmsStart() ? Lease.Kind.SUSPECT_RESERVED : Lease.Kind.SUSPECT_STARTED;
        for (long offset = step.offsets().from();
                offset < Math.min(step.offsets().to(), head.next);
                offset++) {
            Delivery delivery = deliveries.get(offset, State.UNLEASED);
            if (delivery != null && transitions.mayLease(offset, delivery)) {
                transitions.move(offset, delivery, delivery.leasedAt(entryMs));
                queue.leases.add(
                        lease.over(offset, offset + 1).as(delivery.isSuspect() ? ofSuspect : Lease.Kind.TRACKED));
                accept(offset, offset + 1);
            }
        }
    }

    private void acknowledge(QueueStep.Acknowledge step) {
        for (Lease lease : settle(step.offsets(), step.token(), Settled.Outcome.ACKNOWLEDGED)) {
            head.acknowledged += lease.size();
            if (lease.kind() == Lease.Kind.FRESH && step.result().isEmpty()) {
                continue;
            }
            end(List.of(lease), (offset, stored, delivery, worker) -> {
                boolean notable = delivery.attempts() > 0 || !step.result().isEmpty();
                if (notable || queue.window == null) {
                    queue.outcomes.end(
                            offset,
                            stored,
                            delivery.in(State.COMPLETED, entryMs),
                            notable ? new Attempt(entryMs, worker, step.result()) : null);
                } else {
                    transitions.move(offset, stored, null);
                }
            });
        }
    }

    private void release(QueueStep.Release step) {
        release(
                settle(step.offsets(), step.token(), Settled.Outcome.RELEASED),
                step.token(),
                step.readyMs(),
                step.suspicion());
    }

    private void release(QueueStep.ReleaseCall step) {
        List<Lease> leases = queue.leases.ofCall(step.call(), Integer.MAX_VALUE);
        leases.forEach(lease -> queue.leases.take(lease.from(), lease.to(), any -> true));
        release(leases, QueueStep.EXPIRED, step.readyMs(), 0);
    }

    private void release(List<Lease> leases, long token, long readyMs, int suspicion) {
        end(leases, (offset, stored, delivery, worker) -> {
            Delivery parked = queue.workflows.park(delivery, token);
            transitions.move(
                    offset,
                    stored,
                    parked != null
                            ? parked
                            : transitions.readyAt(delivery.withSuspicion(delivery.suspicion() + suspicion), readyMs));
        });
    }

    private void runNow(OffsetRange offsets) {
        deliveries.forEach(State.UNLEASED, offsets.from(), offsets.to(), (offset, delivery) -> {
            if (queue.workflows.mayRunNow(delivery)) {
                transitions.move(
                        offset,
                        delivery,
                        delivery.in(
                                State.READY,
                                delivery.hasSteps() || delivery.mark().series() != null ? head.timeMs : 0));
                accept(offset, offset + 1);
            }
        });
    }

    private void save(QueueStep.Save step) {
        long offset = step.offsets().from();
        Lease lease = queue.leases.at(offset);
        Delivery job = lease == null || lease.token() != step.token() ? null : deliveries.get(offset, State.LEASED);
        if (job != null && job.mark().isJob() && queue.workflows.save(step, job)) {
            accept(offset, step.offsets().to());
        }
    }

    private void signal(QueueStep.Signal step) {
        long offset = step.offsets().from();
        Delivery job = deliveries.get(offset, State.ACTIVE);
        if (job != null && job.mark().isJob() && queue.workflows.signal(step, job)) {
            accept(offset, step.offsets().to());
        }
    }

    private void copyRecord(QueueStep.CopyRecord step) {
        if (step.offset() == queue.firstUnsettled() && deliveries.get(step.offset(), State.UNLEASED) != null) {
            transitions.copies().add(step);
        }
    }

    private void retry(QueueStep.Retry step) {
        end(settle(step.offsets(), step.token(), Settled.Outcome.RETRIED), (offset, stored, delivery, worker) -> {
            Delivery failed =
                    deliveries.withAttempt(offset, delivery.failed(), new Attempt(entryMs, worker, step.cause()));
            if (queue.window == null) {
                // A worker that reports the failure has survived the record.
                failed = failed.withSuspicion(step.token() == QueueStep.EXPIRED ? Delivery.SUSPECT : 0);
            }
            transitions.move(offset, stored, transitions.readyAt(failed, step.readyMs()));
        });
    }

    private void extend(QueueStep.Extend step) {
        for (Lease lease : take(step.offsets(), step.token())) {
            Lease extended = lease.extended(step.untilMs(), step.progress());
            queue.leases.add(
                    step.starts() && lease.holdsSuspects() ? extended.as(Lease.Kind.SUSPECT_STARTED) : extended);
        }
    }

    private void bury(QueueStep.Bury step) {
        end(
                settle(step.offsets(), step.token(), Settled.Outcome.BURIED),
                (offset, stored, delivery, worker) -> kill(offset, stored, delivery.failed(), worker, step.cause()));
    }

    private void giveUp(QueueStep.GiveUp step) {
        if (step.offsets().from() == head.next) {
            takeBacklog(
                    step.offsets(),
                    part -> LongStream.range(part.from(), part.to())
                            .forEach(offset -> kill(offset, null, QueueState.FRESH, "", step.cause())));
        } else {
            forEach(
                    State.UNLEASED,
                    step.offsets(),
                    (offset, delivery) -> kill(offset, delivery, delivery, "", step.cause()));
        }
    }

    private void kill(long offset, @Nullable Delivery stored, Delivery delivery, String worker, String cause) {
        transitions.move(
                offset,
                stored,
                deliveries.withAttempt(offset, delivery.in(State.DEAD, 0), new Attempt(entryMs, worker, cause)));
    }

    private void copied(QueueStep.Copied step) {
        forEach(List.of(State.DEAD), step.offsets(), (offset, delivery) -> {
            head.buried++;
            if (step.letter() != null) {
                queue.outcomes.addLetter(step.letter(), offset);
            }
            queue.outcomes.end(
                    offset, delivery, delivery.in(State.BURIED, entryMs).withLetter(step.letter()), null);
        });
    }

    private void removeLetter(QueueStep.RemoveLetter step) {
        boolean wasDead = queue.outcomes.resolve(step.letter(), (offset, job) -> {
            Delivery after = job.withLetter(null);
            if (step.discarded()) {
                after = deliveries.withAttempt(
                        offset, after.in(State.CANCELLED, entryMs), new Attempt(entryMs, "", "discarded"));
            }
            queue.outcomes.keep(offset, job, after);
        });
        if (wasDead) {
            accept(step.offsets().from(), step.offsets().to());
        }
    }

    private void cancel(QueueStep.Cancel step) {
        long offset = step.offsets().from();
        Delivery unleased = deliveries.get(offset, State.UNLEASED);
        List<Lease> leased = queue.leases.take(offset, offset + 1, lease -> true);
        if (!leased.isEmpty()) {
            end(leased, (same, stored, delivery, worker) -> cancel(offset, stored, worker, "cancelled"));
        } else if (unleased != null || isCancellableBacklog(offset)) {
            cancel(offset, unleased, "", "cancelled");
        } else {
            return;
        }
        accept(offset, step.offsets().to());
    }

    private void cancel(long offset, @Nullable Delivery stored, String worker, String cause) {
        Delivery cancelled = (stored == null ? QueueState.FRESH : stored).in(State.CANCELLED, entryMs);
        queue.outcomes.end(offset, stored, cancelled, new Attempt(entryMs, worker, cause));
    }

    private boolean isCancellableBacklog(long offset) {
        return queue.inBacklog(offset)
                && offset < highWatermark
                && deliveries.get(offset, State.CANCELLED) == null
                && (queue.window == null || !queue.window.isFull());
    }

    /** Like {@link #take}, for a step that ends the leases. */
    private List<Lease> settle(OffsetRange offsets, long token, Settled.Outcome outcome) {
        List<Lease> taken = take(offsets, token);
        if (token != QueueStep.EXPIRED) {
            taken.forEach(lease -> addSettled(Settled.of(lease, outcome)));
        }
        return taken;
    }

    private void addSettled(Settled range) {
        int last = settled.size() - 1;
        if (last >= 0 && settled.get(last).continuesWith(range)) {
            settled.set(last, settled.get(last).extendedTo(range.offsets().to()));
        } else {
            settled.add(range);
        }
    }

    private void remember() {
        if (!settled.isEmpty()) {
            queue.journal.add(settled, head.timeMs);
            settled.clear();
        }
    }

    /** Removes the leases in a range that have the token. */
    private List<Lease> take(OffsetRange offsets, long token) {
        List<Lease> taken = queue.leases.take(
                offsets.from(),
                offsets.to(),
                lease -> token == QueueStep.EXPIRED ? lease.untilMs() <= head.timeMs : lease.token() == token);
        taken.forEach(lease -> accept(lease.from(), lease.to()));
        return taken;
    }

    private void end(List<Lease> leases, LeaseEnd action) {
        for (Lease lease : leases) {
            for (long offset = lease.from(); offset < lease.to(); offset++) {
                Delivery stored = lease.kind() == Lease.Kind.FRESH ? null : deliveries.require(offset, State.LEASED);
                action.apply(offset, stored, stored == null ? QueueState.FRESH : stored, lease.worker());
            }
        }
    }

    private void forEach(List<State> states, OffsetRange offsets, BiConsumer<Long, Delivery> action) {
        deliveries.forEach(states, offsets.from(), offsets.to(), (offset, delivery) -> {
            action.accept(offset, delivery);
            accept(offset, offset + 1);
        });
    }
}
