package io.gq.partition.leader.route;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Bounds the routed records that a broker holds until their targets confirm them. Thread-safe. */
public final class RouteMemory {
    private final long bytesMax;
    private final Set<Runnable> waiters = new LinkedHashSet<>();
    private long bytes;

    /** @param bytesMax can be exceeded by one round for each thread that plans rounds */
    public RouteMemory(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Returns whether a round may start. If not, the waiter is called once memory is available. */
    synchronized boolean admits(Runnable waiter) {
        if (bytes < bytesMax) {
            return true;
        }
        waiters.add(waiter);
        return false;
    }

    synchronized void take(long taken) {
        bytes += taken;
    }

    void release(long released) {
        List<Runnable> woken = List.of();
        synchronized (this) {
            bytes -= released;
            if (bytes < bytesMax && !waiters.isEmpty()) {
                woken = List.copyOf(waiters);
                waiters.clear();
            }
        }
        woken.forEach(Runnable::run);
    }
}
