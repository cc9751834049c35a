package io.gq.simulation.network;

import io.gq.simulation.world.World;
import java.util.ArrayDeque;
import java.util.Deque;

/** One direction between two hosts. Like TCP it delivers in order, and holds what it cannot deliver. */
public final class Link {

    private static final long LATENCY_NANOS = 1_000_000;

    private final World world;
    private final Host from;
    private final Host to;
    private final Deque<Runnable> inFlight = new ArrayDeque<>();
    private final Runnable arrival = this::arrive;
    private long lastArrivalNanos;
    private long delayNanos;
    private int held;
    private int cuts;

    Link(World world, Host from, Host to) {
        this.world = world;
        this.from = from;
        this.to = to;
    }

    public boolean open() {
        return cuts == 0 && from.powered() && to.powered();
    }

    /** @param delivery runs outside of any process */
    public void send(Runnable delivery) {
        inFlight.add(delivery);
        schedule();
    }

    /** Cuts may overlap: the link opens when each has been mended. */
    public void cut() {
        cuts++;
    }

    public void mend() {
        cuts--;
        retransmit();
    }

    /** Adds up to this much to the latency. */
    public void delay(long nanos) {
        delayNanos = nanos;
    }

    void retransmit() {
        for (; held > 0 && open(); held--) {
            schedule();
        }
    }

    private void schedule() {
        long now = world.nowNanos();
        lastArrivalNanos = Math.max(lastArrivalNanos, now + world.latencyNanos(LATENCY_NANOS + delayNanos));
        world.timeline().after(lastArrivalNanos - now, arrival);
    }

    private void arrive() {
        if (open()) {
            inFlight.remove().run();
        } else {
            held++;
        }
    }
}
