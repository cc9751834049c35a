package io.gq.simulation.world;

import io.gq.core.time.Scheduler;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/** Simulated time: events in the order in which they are due, and then in the order in which they were added. */
public final class Timeline {

    private static final long SOON_NANOS = 5_000_000;

    /** Most events are due within moments. They stay out of the large queue of timers, in which each operation costs more. */
    private final PriorityQueue<Event> soon = new PriorityQueue<>();

    private final PriorityQueue<Event> later = new PriorityQueue<>();
    private long nowNanos;
    private long added;

    /** Since the start of the run. */
    public long nowNanos() {
        return nowNanos;
    }

    /** The action belongs to no process, and must not block. */
    public Scheduler.Cancellable after(long delayNanos, Runnable action) {
        return after(delayNanos, null, action);
    }

    /** @param process runs the action; null for none */
    Scheduler.Cancellable after(long delayNanos, @Nullable SimulatedProcess process, Runnable action) {
        Event event =
                new Event(nowNanos + Math.min(Math.max(0, delayNanos), Long.MAX_VALUE / 2), added++, process, action);
        (delayNanos < SOON_NANOS ? soon : later).add(event);
        return event;
    }

    /** Advances to the next event and runs it. */
    void step() {
        boolean timerFirst =
                soon.isEmpty() || (!later.isEmpty() && later.element().compareTo(soon.element()) < 0);
        Event event = (timerFirst ? later : soon).poll();
        if (event == null) {
            throw new AssertionError("Everything is blocked, and no event is pending.");
        }
        Runnable action = event.action;
        if (action == null) {
            return;
        }
        nowNanos = event.dueNanos;
        if (event.process == null) {
            action.run();
        } else {
            event.process.dispatch(action);
        }
    }

    private static final class Event implements Comparable<Event>, Scheduler.Cancellable {

        private final long dueNanos;
        private final long order;
        private final @Nullable SimulatedProcess process;
        private @Nullable Runnable action;

        Event(long dueNanos, long order, @Nullable SimulatedProcess process, Runnable action) {
            this.process = process;
            this.dueNanos = dueNanos;
            this.order = order;
            this.action = action;
        }

        @Override
        public void cancel() {
            action = null;
        }

        @Override
        public int compareTo(Event other) {
            return dueNanos != other.dueNanos
                    ? Long.compare(dueNanos, other.dueNanos)
                    : Long.compare(order, other.order);
        }
    }
}
