package io.gq.partition.leader.queue;

import io.gq.core.BrokerException;
import io.gq.core.queue.JobStep;
import io.gq.core.queue.LeaseRequest;
import io.gq.core.queue.Leased;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatches;
import io.gq.partition.state.queue.Category;
import io.gq.partition.state.queue.CategoryFilter;
import io.gq.partition.state.queue.Delivery;
import io.gq.partition.state.queue.KeyLimits;
import io.gq.partition.state.queue.Mark;
import io.gq.partition.state.queue.OffsetRange;
import io.gq.partition.state.queue.QueueResult;
import io.gq.partition.state.queue.QueueStep;
import io.gq.partition.tier.RemoteReadException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Chooses the records for one lease request: first from the ready index, then, in a plain queue, from the backlog. */
final class LeaseTask {

    private static final List<Delivery.State> READY = List.of(Delivery.State.READY);
    private static final List<Delivery.State> CANCELLED = List.of(Delivery.State.CANCELLED);

    private final EntryDraft draft;
    private final QueueContext queue;
    private final Backlog backlog;
    private final LeaseRequest request;
    private final Set<String> types;
    private final List<Offer> offers = new ArrayList<>();
    private final Set<ByteBuffer> sent = Collections.newSetFromMap(new IdentityHashMap<>());
    private long recordsLeft;
    private int bytesLeft;
    private boolean holdsSuspect;

    /**
     * @param step the index of the step that grants it
     * @param hasSteps whether it is a single job with steps
     */
    private record Offer(
            int step,
            long from,
            long to,
            int attempts,
            Leased.Isolation isolation,
            ByteBuffer batches,
            boolean hasSteps) {}

    private LeaseTask(EntryDraft draft, LeaseRequest request) {
        this.draft = draft;
        this.queue = draft.queue;
        this.backlog = new Backlog(draft);
        this.request = request;
        // Level 2 does not index types; workers release those that they do not handle.
        this.types = queue.level3() && draft.layout.indexed()
                ? request.types().stream().map(Mark::shortened).collect(Collectors.toSet())
                : Set.of();
        this.recordsLeft = Math.min(request.recordsMax(), draft.permits);
        this.bytesLeft = Math.max(1, request.bytesMax());
    }

    static QueueTask<List<Leased>> of(LeaseRequest request) {
        return draft -> {
            LeaseTask task = new LeaseTask(draft, request);
            try {
                task.choose();
            } catch (RemoteReadException e) {
                draft.stopAt(e); // every read precedes its step, so what was chosen until then is complete
            }
            draft.checkProgress();
            return task::granted;
        };
    }

    private void choose() {
        if (recordsLeft <= 0) {
            return;
        }
        holdsSuspect = draft.view().suspectLeases().stream()
                .anyMatch(lease -> lease.worker().equals(request.worker()));

        if (draft.layout.indexed()) {
            var unused = backlog.enter(false);
            takeReady();
            if (wantsMore() && !queue.level3() && backlog.enter(true)) {
                takeReady();
            }
        } else {
            takeReady();
            takeBacklog();
        }
    }

    /** A worker that does not isolate suspects itself receives nothing beside one. */
    private boolean wantsMore() {
        return recordsLeft > 0 && bytesLeft > 0 && draft.hasCapacity() && (request.confirmsStart() || !holdsSuspect);
    }

    private void takeReady() {
        ReadyCursor cursor =
                new ReadyCursor(draft, new CategoryFilter(request.tags(), types, !holdsSuspect), recordsLeft);
        while (wantsMore()) {
            Category.Head head = cursor.peek(!holdsSuspect);
            if (head != null && queue.largeBatches().holdsBack(head.offset())) {
                recordsLeft = 0; // the backlog must not overtake this record
                return;
            }
            ByteBuffer batch = head == null ? null : draft.log.batch(head.offset());
            if (batch == null) {
                return; // a worker acknowledges offsets without a record, so it must receive the batch
            }
            long offset = head.offset();
            Delivery delivery = Objects.requireNonNull(draft.view().delivery(offset, READY));
            RecordOptions options = draft.log.options(offset, delivery.mark());
            if (backlog.discardIfUndecodable(offset, delivery, BatchCache.header(batch))) {
                recordsLeft = 0; // bounds the rows that one entry deletes
            } else if (options.isExpired(draft.wallMs)) {
                draft.add(new QueueStep.GiveUp(OffsetRange.of(offset), TtlScanner.EXPIRED));
            } else if (!fits(batch)) {
                recordsLeft = 0; // the backlog must not overtake this record
            } else if (!delivery.isSuspect()) {
                offer(OffsetRange.of(offset), delivery, Leased.Isolation.NONE, batch);
                if (delivery.attempts() == 0 && delivery.startedMs() == 0) {
                    countWait(1, delivery.enqueuedMs(), batch);
                }
            } else if (request.confirmsStart() || offers.isEmpty()) {
                boolean last = options.isLastAttempt(delivery.attempts() + 1, queue.policy());
                offer(
                        OffsetRange.of(offset),
                        delivery,
                        last ? Leased.Isolation.EXCLUSIVE : Leased.Isolation.SUSPECT,
                        batch);
                holdsSuspect = true;
            } else {
                recordsLeft = 0;
            }
        }
    }

    private void takeBacklog() {
        while (wantsMore()
                && !queue.largeBatches().holdsBack(draft.view().head().next())) {
            Backlog.Run run = backlog.peek(Math.min(recordsLeft, queue.backlogCapacity(draft.view(), true)), bytesLeft);
            if (run == null || !fits(run.batches())) {
                return;
            }
            ByteBuffer firstBatch = Objects.requireNonNull(draft.log.batch(run.from()));
            NavigableMap<Long, Delivery> cancelled = draft.view().deliveries(CANCELLED, run.from(), run.to(), 1);
            long to = firstExpired(run, cancelled.isEmpty() ? run.to() : cancelled.firstKey());
            if (to > run.from()) {
                offer(
                        new OffsetRange(run.from(), to),
                        null,
                        Leased.Isolation.NONE,
                        to <= BatchCache.header(firstBatch).nextOffset() ? firstBatch : run.batches());
                countWait(to - run.from(), 0, firstBatch);
            } else if (cancelled.containsKey(to)) {
                // Entered rather than skipped: if replicas reject a cancellation in this draft, the record must not be
                // lost.
                draft.add(new QueueStep.Enter(OffsetRange.of(to), List.of(Mark.NONE), KeyLimits.NONE));
            } else {
                draft.add(new QueueStep.GiveUp(OffsetRange.of(to), TtlScanner.EXPIRED));
            }
        }
    }

    /** @param enqueuedMs 0 if the queue has not stored it, in which case the producer's timestamp stands in */
    private void countWait(long records, long enqueuedMs, ByteBuffer batch) {
        long sinceMs = enqueuedMs > 0 ? enqueuedMs : BatchCache.header(batch).maxTimestamp();
        if (sinceMs > 0 && draft.wallMs.isPresent()) {
            draft.started += records;
            draft.waitedMs += (double) records * Math.max(0, draft.wallMs.getAsLong() - sinceMs);
        }
    }

    /** Only the first batch of a response may exceed the limit, and a large one also needs the fetch budget. */
    private boolean fits(ByteBuffer batches) {
        return sent.contains(batches)
                || ((offers.isEmpty() || batches.remaining() <= bytesLeft)
                        && queue.largeBatches().admits(batches));
    }

    private long firstExpired(Backlog.Run run, long limit) {
        for (RecordBatch batch : RecordBatches.in(run.batches())) {
            for (long offset = Math.max(run.from(), batch.baseOffset());
                    batch.asks() && offset < Math.min(limit, batch.nextOffset());
                    offset++) {
                if (draft.log.options(offset, Mark.NONE).isExpired(draft.wallMs)) {
                    return offset;
                }
            }
        }
        return limit;
    }

    /** @param row null for records of the backlog */
    @SuppressWarnings("ReferenceEquality") // a response carries each buffer once
    private void offer(OffsetRange offsets, @Nullable Delivery row, Leased.Isolation isolation, ByteBuffer batches) {
        int attempts = row == null ? 0 : row.attempts();
        boolean hasSteps = row != null && row.hasSteps();
        if (hasSteps) {
            bytesLeft -= draft.view().steps(offsets.from(), row).bytes();
        }
        long untilMs = draft.nowMs + queue.policy().lease().toMillis();
        int step = draft.add(new QueueStep.Grant(
                offsets, request.worker(), request.call(), untilMs, row != null, request.confirmsStart()));
        recordsLeft -= offsets.size();
        draft.permits -= offsets.size();
        if (sent.add(batches)) {
            bytesLeft -= batches.remaining();
            draft.charge.add(batches.remaining());
        }
        Offer last = offers.isEmpty() ? null : offers.get(offers.size() - 1);
        if (last != null
                && !hasSteps
                && !last.hasSteps()
                && last.step() == step
                && last.batches() == batches
                && last.attempts() == attempts
                && last.isolation() == isolation) {
            offers.set(
                    offers.size() - 1,
                    new Offer(step, last.from(), offsets.to(), attempts, isolation, batches, hasSteps));
        } else {
            offers.add(new Offer(step, offsets.from(), offsets.to(), attempts, isolation, batches, hasSteps));
        }
    }

    /** Returns the offers without the offsets that the replicas rejected. */
    private List<Leased> granted(QueueResult result) {
        List<Leased> granted = new ArrayList<>();
        for (Offer offer : offers) {
            long from = offer.from();
            for (OffsetRange rejected : result.rejected().get(offer.step())) {
                add(offer, from, Math.min(offer.to(), rejected.from()), result.token(), granted);
                from = Math.max(from, rejected.to());
            }
            add(offer, from, offer.to(), result.token(), granted);
        }
        return granted;
    }

    private void add(Offer offer, long from, long to, long token, List<Leased> granted) {
        List<JobStep> steps = from >= to ? null : offer.hasSteps() ? steps(from) : List.of();
        if (steps != null) {
            granted.add(new Leased(
                    queue.partition(), from, to, token, offer.attempts(), offer.isolation(), offer.batches(), steps));
        }
    }

    /**
     * Reads the applied state, because a worker must see no value that the draft only forecast. Returns null if that fails: without its steps
     * the job would repeat them, so its lease is left to expire.
     */
    private @Nullable List<JobStep> steps(long offset) {
        try {
            return queue.read(view -> view.steps(offset, view.delivery(offset, Delivery.State.ALL))
                            .all(draft.logOriginMs))
                    .orElse(null);
        } catch (BrokerException e) {
            return null;
        }
    }
}
