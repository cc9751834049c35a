package io.gq.broker.queues;

import io.gq.core.service.WorkStream;
import io.gq.core.service.WorkStream.Delivery;
import io.gq.core.service.WorkStream.Settled;
import io.gq.core.time.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Holds back the results of deferrable settlements, so that they can share a message with the next delivery. Thread-safe. */
final class WorkerOutbox {

    private static final Duration HOLD_MAX = Duration.ofMillis(100);

    /** Fewer than the SDK keeps in flight, so that it need not hold back acknowledgements. */
    private static final int HELD_MAX = 4;

    private final Scheduler scheduler;
    private final Runnable onDue;
    private final List<Settled> held = new ArrayList<>();
    private int unsettled;
    private boolean due;
    private boolean timed;

    /** @param onDue is called, without a lock, when results have waited long enough */
    WorkerOutbox(Scheduler scheduler, Runnable onDue) {
        this.scheduler = scheduler;
        this.onDue = onDue;
    }

    synchronized void expect() {
        unsettled++;
    }

    synchronized void add(Settled result, boolean deferrable) {
        unsettled--;
        held.add(result);
        due |= !deferrable || held.size() >= HELD_MAX;
        if (!due && !timed) {
            timed = true;
            var unused = scheduler.after(HOLD_MAX, this::expire);
        }
    }

    private void expire() {
        synchronized (this) {
            timed = false;
            due = !held.isEmpty();
        }
        onDue.run();
    }

    /** Whether every expected result has been sent. */
    synchronized boolean isDrained() {
        return unsettled == 0 && held.isEmpty();
    }

    /** Sends the held results with the delivery, or alone if they are due or {@code now} is set. */
    void send(WorkStream.Receiver receiver, @Nullable Delivery delivery, boolean now) {
        List<Settled> results;
        synchronized (this) {
            if (delivery == null && (held.isEmpty() || !(due || now))) {
                return;
            }
            results = List.copyOf(held);
            held.clear();
            due = false;
        }
        receiver.send(delivery, results);
    }
}
