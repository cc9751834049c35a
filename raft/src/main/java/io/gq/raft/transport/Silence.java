package io.gq.raft.transport;

import io.netty.channel.Channel;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * How long a connection has delivered nothing. It is counted in ticks of the connection's own event loop, which reads its sockets between
 * any two, so time in which this process was paused does not count. Changed on that loop; any thread may read it.
 */
final class Silence {
    /** While either broker lacks CPU, silence counts this much more slowly. */
    private static final int SLOWDOWN = 4;

    private final long tickNanos;
    private volatile long nanos;
    private BooleanSupplier slow = () -> false;

    Silence(Duration tick) {
        this.tickNanos = Math.max(TimeUnit.MILLISECONDS.toNanos(1), tick.toNanos());
    }

    void end() {
        if (nanos != 0) {
            nanos = 0;
        }
    }

    /** Up to one tick too long. */
    long ms() {
        return TimeUnit.NANOSECONDS.toMillis(nanos);
    }

    /** The factor by which limits on silence are extended now. */
    int slowdown() {
        return slow.getAsBoolean() ? SLOWDOWN : 1;
    }

    /** Counts for as long as the connection is open. */
    @SuppressWarnings({"FutureReturnValueIgnored", "NonAtomicVolatileUpdate"}) // only the loop writes it
    void watch(Channel channel, BooleanSupplier isSlow, Runnable onTick) {
        slow = isSlow;
        Runnable tick = () -> {
            if (channel.isActive()) {
                nanos += tickNanos / slowdown();
                onTick.run();
                watch(channel, isSlow, onTick);
            }
        };
        channel.eventLoop().schedule(tick, tickNanos, TimeUnit.NANOSECONDS);
    }
}
