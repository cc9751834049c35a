package io.gq.raft.leader;

import io.gq.core.NodeId;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/** The members of one group on which readers wait for commits. Thread-safe. */
public final class FollowerReaders {

    private final LongSupplier nanoClock;
    private final Map<NodeId, Long> untilNanos = new ConcurrentHashMap<>();

    public FollowerReaders(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    public void expect(NodeId node, Duration period) {
        untilNanos.put(node, nanoClock.getAsLong() + period.toNanos());
    }

    boolean waitOn(NodeId node) {
        Long until = untilNanos.get(node);
        return until != null && until - nanoClock.getAsLong() > 0;
    }
}
