package io.gq.partition.state.queue;

import io.gq.partition.state.queue.Delivery.State;
import io.gq.partition.table.Decoder;
import io.gq.partition.table.Row;
import io.gq.partition.table.Rows;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Moves records between states, and keeps the ready index, the backoff index, the key order and all other rows of jobs consistent with them. */
record Transitions(
        Rows rows,
        QueueKeys keys,
        QueueHead head,
        DeliveryRows deliveries,
        ReadyIndex ready,
        KeyLanes lanes,
        JobBatchCounters batches,
        StepRows steps,
        SeriesRows series,
        RecordCopies copies) {

    /** Bounds the timers that one entry handles; the leader proposes another entry while more are due. */
    private static final int TIMERS_MAX = 2_000;

    private static final long NONE = -1;

    /** Replaces a record's row; null stands for none. */
    void move(long offset, @Nullable Delivery before, @Nullable Delivery next) {
        Delivery after = before == null && next != null ? steps.adopt(offset, next) : next;
        if (before != null) {
            unindex(offset, before);
            series.moved(offset, before, after);
            copies.moved(offset, before, after);
            if (before.hasSteps()) {
                steps.moved(before, after);
            }
        }
        deliveries.replace(offset, before, after);
        batches.moved(before, after);
        if (orderedKey(before) != orderedKey(after)) {
            leaveOrder(orderedKey(before), offset);
            joinOrder(orderedKey(after), offset);
        }
        if (after != null) {
            index(offset, after);
        }
    }

    /** Returns the delivery as READY or WAITING, depending on whether the log time has reached {@code readyMs}. */
    Delivery readyAt(Delivery delivery, long readyMs) {
        return delivery.in(readyMs > head.timeMs ? State.WAITING : State.READY, readyMs);
    }

    /** Whether backoff, key order and key concurrency allow a lease. */
    boolean mayLease(long offset, Delivery delivery) {
        Mark mark = delivery.mark();
        return delivery.timeMs() <= head.timeMs
                && isFirst(offset, mark)
                && (!mark.hasLimitedKey() || lanes.mayStart(mark.key()));
    }

    /** Ends backoffs and opens lanes that are due at the current log time. */
    void advance() {
        if (head.count(State.WAITING) > 0) {
            for (Row row : rows.scan(keys.backoffs, QueueKeys.of(keys.backoffs, head.timeMs + 1), TIMERS_MAX)) {
                long offset = Decoder.lastI64(row.key());
                Delivery waiting = deliveries.require(offset, State.WAITING);
                move(offset, waiting, waiting.in(State.READY, waiting.timeMs()));
            }
        }
        if (head.layout.keys().any()) {
            lanes.advance(TIMERS_MAX);
        }
    }

    long nextDueMs() {
        Row backoff = head.count(State.WAITING) == 0 ? null : rows.first(keys.backoffs);
        return Math.min(
                backoff == null ? Long.MAX_VALUE : new Decoder(backoff.key(), keys.backoffs.length).i64(),
                head.layout.keys().any() ? lanes.nextDueMs() : Long.MAX_VALUE);
    }

    private void index(long offset, Delivery delivery) {
        Mark mark = delivery.mark();
        if (delivery.state() == State.WAITING) {
            rows.insert(QueueKeys.of(keys.backoffs, delivery.timeMs(), offset), QueueKeys.PRESENT);
        } else if (delivery.state() == State.LEASED && mark.hasLimitedKey()) {
            lanes.started(mark.key());
        } else if (delivery.state() == State.READY && isFirst(offset, mark)) {
            offer(offset, delivery);
        }
    }

    private void unindex(long offset, Delivery delivery) {
        Mark mark = delivery.mark();
        if (delivery.state() == State.WAITING) {
            rows.delete(QueueKeys.of(keys.backoffs, delivery.timeMs(), offset));
        } else if (delivery.state() == State.LEASED && mark.hasLimitedKey()) {
            lanes.stopped(mark.key());
        } else if (delivery.state() == State.READY && isFirst(offset, mark)) {
            withdraw(offset, delivery);
        }
    }

    private boolean isFirst(long offset, Mark mark) {
        return mark.orderKey() == Mark.NO_KEY || firstOf(mark.orderKey()) == offset;
    }

    private void offer(long offset, Delivery delivery) {
        if (delivery.mark().hasLimitedKey()) {
            lanes.add(delivery.mark().key(), Category.slot(offset, delivery));
        } else {
            ready.add(Category.slot(offset, delivery));
        }
    }

    private void withdraw(long offset, Delivery delivery) {
        if (delivery.mark().hasLimitedKey()) {
            lanes.remove(delivery.mark().key(), Category.slot(offset, delivery));
        } else {
            ready.remove(Category.slot(offset, delivery));
        }
    }

    /** The key whose later records wait for this one. A dead record holds up none. */
    private static long orderedKey(@Nullable Delivery delivery) {
        return delivery != null && State.ACTIVE.contains(delivery.state())
                ? delivery.mark().orderKey()
                : Mark.NO_KEY;
    }

    private void leaveOrder(long key, long offset) {
        if (key != Mark.NO_KEY) {
            rows.delete(QueueKeys.of(keys.ordered, key, offset));
            ifFirstIsReadyAfter(key, offset, this::offer);
        }
    }

    private void joinOrder(long key, long offset) {
        if (key != Mark.NO_KEY) {
            ifFirstIsReadyAfter(key, offset, this::withdraw);
            rows.insert(QueueKeys.of(keys.ordered, key, offset), QueueKeys.PRESENT);
        }
    }

    private void ifFirstIsReadyAfter(long key, long offset, BiConsumer<Long, Delivery> action) {
        long first = firstOf(key);
        Delivery delivery = first > offset ? deliveries.get(first, State.READY) : null;
        if (delivery != null) {
            action.accept(first, delivery);
        }
    }

    /** Returns the first open record of an ordered key, or -1. */
    long firstOf(long key) {
        Row first = rows.first(QueueKeys.of(keys.ordered, key));
        return first == null ? NONE : Decoder.lastI64(first.key());
    }
}
