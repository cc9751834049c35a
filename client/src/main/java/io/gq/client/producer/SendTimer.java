package io.gq.client.producer;

import io.gq.core.time.Scheduler.Cancellable;
import org.jspecify.annotations.Nullable;

/** Wakes the sender of one partition when something is to be done that no callback announces. Runs on the sender's loop only. */
final class SendTimer {

    private static final long TIMER_NANOS_MIN = 50_000;

    private final PartitionQueue queue;
    private final InFlight inFlight;
    private final SenderHost host;
    private final long requestTimeoutNanos;
    private final Runnable advance;
    private long timerNanos;
    private @Nullable Cancellable timer;

    /** @param advance does what is due */
    SendTimer(PartitionQueue queue, InFlight inFlight, SenderHost host, long requestTimeoutNanos, Runnable advance) {
        this.queue = queue;
        this.inFlight = inFlight;
        this.host = host;
        this.requestTimeoutNanos = requestTimeoutNanos;
        this.advance = advance;
    }

    /**
     * Sets the timer to the next time that matters, if there is one.
     *
     * @param notBeforeNanos nothing is sent earlier
     * @param sendsMore whether a batch that has lingered would be sent
     */
    void set(long now, long notBeforeNanos, boolean sendsMore) {
        if (inFlight.isEmpty() && queue.isEmpty()) {
            return;
        }
        long next = now + requestTimeoutNanos;
        if (now - notBeforeNanos < 0) {
            next = earlier(next, notBeforeNanos);
        } else if (sendsMore) {
            long lingered = queue.lingeredNanos(next);
            if (lingered - now > 0 && lingered - next < 0) {
                next = lingered;
            }
        }
        next = earlier(next, queue.deadlineNanos(next));
        for (ProducerBatch batch : inFlight.unanswered()) {
            next = earlier(next, batch.deadlineNanos);
            long responseDue = batch.sentNanos + requestTimeoutNanos;
            if (batch.outstanding > 0 && responseDue - now > 0) {
                next = earlier(next, responseDue);
            }
        }
        if (timer == null || next - timerNanos < 0) {
            if (timer != null) {
                timer.cancel();
            }
            timerNanos = next;
            timer = host.after(Math.max(next - now, TIMER_NANOS_MIN), () -> {
                timer = null;
                advance.run();
            });
        }
    }

    private static long earlier(long a, long b) {
        return a - b <= 0 ? a : b;
    }
}
