package io.gq.raft.leader;

import io.netty.channel.EventLoop;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Lets one take a turn whenever something woke it up: on the event loop or, while a turn may wait for the disk, in a pool. One turn at a time,
 * so what only turns touch needs no lock. Thread-safe.
 */
final class AppenderTurns {

    interface Turn {
        /** @return false where it has to be gone on with in the pool */
        boolean take();
    }

    private final EventLoop loop;
    private final Executor pool;
    private final Turn turn;

    private final AtomicInteger wakeUps = new AtomicInteger();
    private volatile boolean started;
    private volatile boolean stopped;
    private volatile boolean inPool;

    AppenderTurns(EventLoop loop, Executor pool, Turn turn) {
        this.loop = loop;
        this.pool = pool;
        this.turn = turn;
    }

    /** From now on {@link #wakeUp} is heard. */
    void start() {
        started = true;
    }

    void stop() {
        stopped = true;
    }

    boolean isStopped() {
        return stopped;
    }

    boolean isRunning() {
        return started && !stopped;
    }

    void wakeUp() {
        if (started && wakeUps.getAndIncrement() == 0) {
            hand();
        }
    }

    /** As {@link #wakeUp}, on the event loop: the turn is taken before this returns, unless one is being taken elsewhere. */
    void wakeUpOnLoop() {
        if (wakeUps.getAndIncrement() == 0) {
            if (inPool) {
                hand();
            } else {
                takeAll();
            }
        }
    }

    /** Turns are taken in the pool. */
    void moveToPool() {
        inPool = true;
    }

    /** Turns are taken on the event loop again, after what this one has sent from the pool. */
    void moveToLoop() {
        if (inPool) {
            loop.execute(() -> inPool = false);
        }
    }

    private void hand() {
        try {
            if (inPool) {
                pool.execute(this::takeAll);
            } else {
                loop.execute(this::takeAll);
            }
        } catch (RejectedExecutionException e) {
            stopped = true; // the process is stopping
        }
    }

    private void takeAll() {
        int seen = wakeUps.get();
        while (true) {
            if (!turn.take()) {
                hand(); // the wake-ups stand, so this turn is gone on with there
                return;
            }
            seen = wakeUps.addAndGet(-seen);
            if (seen == 0) {
                return;
            }
        }
    }
}
