package io.gq.client.producer;

import io.gq.client.GqException;
import io.gq.core.ErrorCode;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;

/** The bytes a producer may hold. Whoever finds no room waits, first come, first served. Safe for use by many threads. */
final class BufferMemory {

    private final long capacity;
    private final Throttling throttling;
    private final LongSupplier nanoTime;
    private final ReentrantLock lock = new ReentrantLock(true);
    private final Condition freed = lock.newCondition();
    private long used;
    private boolean closed;

    BufferMemory(long capacity, Throttling throttling, LongSupplier nanoTime) {
        this.throttling = throttling;
        this.nanoTime = nanoTime;
        this.capacity = capacity;
    }

    /**
     * Takes bytes, waiting for at most {@code maxNanos} after any throttling, or not at all if that is 0.
     * What is larger than the whole buffer is let in when the buffer is empty.
     *
     * @throws GqException THROTTLED where no room came in time; nothing is taken then
     */
    void take(long bytes, long maxNanos) {
        lock.lock();
        try {
            long left = maxNanos;
            while (!closed && used > 0 && used + bytes > capacity) {
                if (left <= 0) {
                    throw new GqException(
                                    ErrorCode.THROTTLED,
                                    "the producer buffer has no space for " + bytes + " bytes after "
                                            + TimeUnit.NANOSECONDS.toMillis(maxNanos) + " ms: " + used + " of "
                                            + capacity + " bytes are unacknowledged")
                            .atDeadline();
                }
                long startNanos = nanoTime.getAsLong() - (maxNanos - left);
                left = freed.awaitNanos(left);
                if (left <= 0 && throttling.timeoutStart(startNanos) != startNanos) {
                    left = throttling.remainingNanos(startNanos, maxNanos, nanoTime.getAsLong());
                }
            }
            used += bytes;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new GqException(ErrorCode.THROTTLED, "interrupted while waiting for space in the producer buffer", e);
        } finally {
            lock.unlock();
        }
    }

    void give(long bytes) {
        lock.lock();
        try {
            used -= bytes;
            freed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    long used() {
        lock.lock();
        try {
            return used;
        } finally {
            lock.unlock();
        }
    }

    /** Nobody waits any more. */
    void close() {
        lock.lock();
        try {
            closed = true;
            freed.signalAll();
        } finally {
            lock.unlock();
        }
    }
}
