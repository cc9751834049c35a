package org.apache.ratis.server.impl;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Limits the elections of one Raft server, so that those in progress finish however slow the brokers are. Every election takes a place.
 * A replica whose timer has expired waits for a free one, in order; forced elections are limited by whoever forces them. Thread-safe.
 */
public final class ElectionWindow {
    static final int ELECTIONS_MAX = 64;

    /** A replica that wants to campaign. */
    interface Waiter {
        /** It has a place until it {@linkplain #leave leaves}. Must not block. */
        void admitted();
    }

    private final Set<Object> open = new HashSet<>();
    private final Set<Waiter> waiting = new LinkedHashSet<>();

    /** Takes a place even if none is free. */
    synchronized void enter(Object election) {
        open.add(election);
    }

    void await(Waiter waiter) {
        synchronized (this) {
            waiting.add(waiter);
        }
        admit();
    }

    /** Gives up a place, or the wait for one. */
    void leave(Object holder) {
        synchronized (this) {
            waiting.remove(holder);
            open.remove(holder);
        }
        admit();
    }

    private void admit() {
        List<Waiter> admitted = new ArrayList<>(0);
        synchronized (this) {
            for (Iterator<Waiter> next = waiting.iterator(); next.hasNext() && open.size() < ELECTIONS_MAX; ) {
                Waiter waiter = next.next();
                next.remove();
                open.add(waiter);
                admitted.add(waiter);
            }
        }
        admitted.forEach(Waiter::admitted);
    }
}
