package io.gq.simulation.world;

import io.gq.core.time.Scheduler;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/** Simulated time: events in the order in which they are due, and then in the order in which they were added. */
public final class Timeline {

    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private long nowNanos;
    private long added;

    /** Since the start of the run. */
    public long nowNanos() {
        return nowNanos;
    }

    /** The action belongs to no process, and must not block. */
    public Scheduler.Cancellable after(long delayNanos, Runnable action) {
        Event event = new Event(nowNanos + Math.min(Math.max(0, delayNanos), Long.MAX_VALUE / 2), added++, action);
        events.add(event);
        return event;
    }

    /** Advances to the next event and runs it. */
    void step() {
        Event event = events.poll();
        if (event == null) {
            throw new AssertionError("Everything is blocked, and no event is pending.");
        }
        Runnable action = event.action;
        if (action != null) {
            nowNanos = event.dueNanos;
            action.run();
        }
    }

    private static final class Event implements Comparable<Event>, Scheduler.Cancellable {

        private final long dueNanos;
        private final long order;
        private @Nullable Runnable action;

        Event(long dueNanos, long order, Runnable action) {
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
