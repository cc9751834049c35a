package io.gq.broker.metadata;

import io.gq.core.NodeId;
import io.gq.core.replication.BrokerHealth;
import java.time.Duration;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Decides from their heartbeats which other brokers count as running. Heartbeats queue behind the clients' requests, so the mesh is trusted
 * instead while a broker lacks CPU, and after a pause of this one. Thread-safe.
 */
public final class PeerSilence {

    private static final int INTERVALS = 3;
    private static final int SLOWDOWN = 10;

    private final PeerTable peers;
    private final Duration interval;
    private final Function<NodeId, BrokerHealth> health;
    private final LongSupplier nanoClock;
    private volatile long tickNanos;
    private volatile long resumedNanos;

    /** @param health the mesh's view */
    public PeerSilence(
            PeerTable peers, Duration interval, Function<NodeId, BrokerHealth> health, LongSupplier nanoClock) {
        this.peers = peers;
        this.interval = interval;
        this.health = health;
        this.nanoClock = nanoClock;
        this.tickNanos = nanoClock.getAsLong();
        this.resumedNanos = tickNanos - limit().toNanos();
    }

    /** The silence that is tolerated between brokers that have enough CPU. */
    public Duration limit() {
        return interval.multipliedBy(INTERVALS);
    }

    public Duration limit(NodeId node) {
        return health.apply(node) == BrokerHealth.SLOW ? limit().multipliedBy(SLOWDOWN) : limit();
    }

    /** To be called once per interval, by one thread at a time. */
    public void tick() {
        long now = nanoClock.getAsLong();
        if (isTickOverdue(now)) {
            resumedNanos = now;
        }
        tickNanos = now;
    }

    public boolean isHeard(NodeId node) {
        long now = nanoClock.getAsLong();
        if (peers.heardWithin(node, limit(node).toNanos(), now)) {
            return true;
        }
        // After a pause, a request can come before the first tick.
        boolean paused = isTickOverdue(now) || now - resumedNanos < limit().toNanos();
        return paused && peers.state(node).isPresent() && health.apply(node).isAlive();
    }

    private boolean isTickOverdue(long now) {
        return now - tickNanos > 2 * interval.toNanos();
    }
}
