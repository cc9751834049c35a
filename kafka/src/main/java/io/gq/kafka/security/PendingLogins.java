package io.gq.kafka.security;

import java.util.HashMap;
import java.util.Map;

/** Counts the connections of each address that have yet to log in, so that one address cannot occupy a listener. Thread-safe. */
public final class PendingLogins {
    public static final int PER_ADDRESS_MAX = 256;

    private final Map<String, Integer> counts = new HashMap<>();

    /** Returns false, and counts nothing, if the address is at its limit. */
    public synchronized boolean add(String address) {
        if (counts.getOrDefault(address, 0) >= PER_ADDRESS_MAX) {
            return false;
        }
        counts.merge(address, 1, Integer::sum);
        return true;
    }

    public synchronized void remove(String address) {
        counts.computeIfPresent(address, (unused, count) -> count == 1 ? null : count - 1);
    }
}
