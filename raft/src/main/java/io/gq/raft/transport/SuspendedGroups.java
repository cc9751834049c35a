package io.gq.raft.transport;

import io.netty.channel.EventLoop;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The {@link Suspension suspended} groups at one end of a connection, with the one timer that they share. Confined to the connection's
 * event loop.
 */
final class SuspendedGroups {
    /** One late ping is tolerated. */
    private static final int SILENT_TICKS_MAX = 2;

    private final EventLoop loop;
    private final Silence silence;
    private final Runnable onTick;
    private final Consumer<UUID> notifyPeer;
    private final Map<UUID, Suspension.End> groups = new HashMap<>();
    private boolean ticking;
    private int silentTicks;

    /**
     * @param onTick runs once per ping interval while any group is suspended
     * @param notifyPeer tells the other end that this one has resumed a group
     */
    SuspendedGroups(EventLoop loop, Silence silence, Runnable onTick, Consumer<UUID> notifyPeer) {
        this.loop = loop;
        this.silence = silence;
        this.onTick = onTick;
        this.notifyPeer = notifyPeer;
    }

    boolean isEmpty() {
        return groups.isEmpty();
    }

    void add(Suspension suspension, Suspension.End end) {
        groups.put(suspension.group(), end);
        if (!ticking) {
            ticking = true;
            silentTicks = 0;
            scheduleTick(suspension.pingMs());
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the timer ends by itself
    private void scheduleTick(int pingMs) {
        loop.schedule(() -> tick(pingMs), pingMs, TimeUnit.MILLISECONDS);
    }

    private void tick(int pingMs) {
        if (silentTicks++ >= SILENT_TICKS_MAX * silence.slowdown()) {
            List.copyOf(groups.keySet()).forEach(this::resumeAndNotify);
        }
        ticking = !groups.isEmpty();
        if (ticking) {
            onTick.run();
            scheduleTick(pingMs);
        }
    }

    /** Any frame has arrived. A ping may be queued behind many others. */
    void heard() {
        silentTicks = 0;
    }

    /** A ping, or the response to one, has arrived. */
    void alive() {
        groups.values().forEach(Suspension.End::alive);
    }

    /** Resumes a group of which the other end knows already. Returns false if it was not suspended. */
    boolean resume(UUID group) {
        Suspension.@Nullable End end = groups.remove(group);
        if (end != null) {
            end.resume();
        }
        return end != null;
    }

    void resumeAndNotify(UUID group) {
        if (resume(group)) {
            notifyPeer.accept(group);
        }
    }

    /** Forgets a group that has resumed by itself, and will show that to the other end with an append. */
    void remove(UUID group, Suspension.End end) {
        groups.remove(group, end);
    }

    /** The connection has ended. */
    void resumeAll() {
        List.copyOf(groups.keySet()).forEach(this::resume);
    }
}
