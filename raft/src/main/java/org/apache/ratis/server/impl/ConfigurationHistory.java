package org.apache.ratis.server.impl;

import io.gq.raft.internals.RatisInternals;
import java.util.NavigableMap;

/**
 * The configurations that Ratis keeps, so that a truncation can return to an earlier one. Every term adds one, and Ratis never evicts any.
 * Thread-safe.
 */
final class ConfigurationHistory {

    private final ConfigurationManager manager;
    private final NavigableMap<Long, ?> byIndex; // guarded by manager

    @SuppressWarnings("unchecked")
    ConfigurationHistory(ServerState state) {
        try {
            manager = (ConfigurationManager) RatisInternals.value(state, "configurationManager");
            byIndex = (NavigableMap<Long, ?>) RatisInternals.value(manager, "configurations");
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("unsupported Ratis version; gq requires 3.3.0", e);
        }
    }

    /** Evicts those that no truncation can return to, now that the entry at this index is committed. */
    void committed(long index) {
        synchronized (manager) {
            Long inEffect = byIndex.floorKey(index);
            if (inEffect != null) {
                byIndex.headMap(inEffect).clear();
            }
        }
    }
}
