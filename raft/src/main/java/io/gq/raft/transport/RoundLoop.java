package io.gq.raft.transport;

import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.SingleThreadIoEventLoop;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An event loop whose thread also runs the steps that its sockets cause, so that a request is answered without waking another thread. A
 * round reads all sockets, runs the steps and flushes what they sent, then runs the steps that were deferred to its end, and flushes again.
 *
 * <p>The thread gives up the loop while it runs steps. If one of them blocks, a standby thread takes the loop over and passes all further
 * steps to the pool, until that step returns. A step may therefore wait for anything, even for the loop or for a later step.
 */
final class RoundLoop extends SingleThreadIoEventLoop {

    /** A blocked step delays the loop by one or two ticks. Shorter ticks would cost more wake-ups than the rounds save. */
    static final long TICK_MS = 25;

    private static final Logger LOG = LoggerFactory.getLogger(RoundLoop.class);
    private static final ThreadLocal<@Nullable RoundLoop> CURRENT = new ThreadLocal<>();
    private static final int QUIET_TICKS_BEFORE_PARKING = 4;

    /** After this long, the remaining steps or tasks wait until the loop has read its sockets again. */
    private static final long SETTLE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private final Executor pool;
    private final Thread standby;
    private final Queue<Runnable> steps = new ConcurrentLinkedQueue<>();
    private final Queue<Runnable> lastSteps = new ConcurrentLinkedQueue<>();

    /** The thread that may act as the loop; null while steps run. */
    private final AtomicReference<@Nullable Thread> owner = new AtomicReference<>();

    private final Semaphore returned = new Semaphore(0);
    private volatile boolean reclaiming;
    private volatile long progress;
    private volatile boolean standbyParked = true;
    private final CountDownLatch ended = new CountDownLatch(1);

    RoundLoop(
            IoEventLoopGroup parent,
            Executor thread,
            IoHandlerFactory handlers,
            Executor pool,
            ThreadFactory standbyThreads) {
        super(parent, thread, handlers);
        this.pool = pool;
        this.standby = standbyThreads.newThread(this::standBy);
    }

    /** Returns the loop whose rounds the calling thread runs, if any. */
    static @Nullable RoundLoop current() {
        return CURRENT.get();
    }

    /** Called by the loop's own thread. */
    void step(Runnable step) {
        add(steps, step);
    }

    /** As {@link #step}, from any thread. */
    void submitStep(Runnable step) {
        add(steps, step);
        if (!equals(CURRENT.get())) {
            wakeup(false);
        }
    }

    /** As {@link #step}, after the other steps of the round have run and their output is flushed. */
    void stepLast(Runnable step) {
        add(lastSteps, step);
    }

    private void add(Queue<Runnable> queue, Runnable step) {
        queue.add(step);
        if (standby.equals(owner.get())) {
            spill();
        } else if (standbyParked) {
            standbyParked = false;
            LockSupport.unpark(standby);
        }
    }

    @Override
    public boolean inEventLoop(Thread thread) {
        return thread.equals(owner.get());
    }

    /** The loop does not wait for its sockets while this is true. */
    @Override
    protected boolean hasTasks() {
        return super.hasTasks() || reclaiming || hasSteps();
    }

    private boolean hasSteps() {
        return !steps.isEmpty() || !lastSteps.isEmpty();
    }

    @Override
    protected void run() {
        owner.set(Thread.currentThread());
        CURRENT.set(this);
        standby.start();
        try {
            ioHandler().initialize();
            do {
                runIo();
                if (isShuttingDown()) {
                    ioHandler().prepareToDestroy();
                }
                settle();
                if (runSteps(lastSteps, lastSteps.size())) { // any that they add belong to the next round
                    settle();
                }
            } while (!confirmShutdown());
        } finally {
            CURRENT.remove();
            spill();
            ended.countDown();
            LockSupport.unpark(standby);
        }
    }

    /** Steps come first, so that one flush carries the output of all of them. */
    private void settle() {
        long start = ticker().nanoTime();
        do {
            runSteps(steps, Integer.MAX_VALUE);
            runAllTasks(SETTLE_NANOS);
        } while (!steps.isEmpty() && ticker().nanoTime() - start < SETTLE_NANOS);
    }

    /** Returns whether there were any. */
    @SuppressWarnings("NonAtomicVolatileUpdate") // only the loop's own thread writes it
    private boolean runSteps(Queue<Runnable> queue, int countMax) {
        if (queue.isEmpty()) {
            return false;
        }
        progress++;
        owner.set(null);
        long start = ticker().nanoTime();
        for (int left = countMax; left > 0 && ticker().nanoTime() - start < SETTLE_NANOS; left--) {
            Runnable step = queue.poll();
            if (step == null) {
                break;
            }
            GroupPool.runLogged(step);
            progress++;
        }
        if (!owner.compareAndSet(null, Thread.currentThread())) {
            reclaiming = true;
            wakeup(false);
            returned.acquireUninterruptibly();
            owner.set(Thread.currentThread());
        }
        return true;
    }

    private void standBy() {
        long seen = -1;
        int quietTicks = 0;
        while (awaitTick()) {
            if (progress != seen) {
                seen = progress;
                quietTicks = 0;
            } else if (owner.compareAndSet(null, standby)) {
                standIn();
            } else if (hasSteps()) {
                spill(); // the loop may be waiting for a lock whose holder waits for one of them
            } else if (++quietTicks == QUIET_TICKS_BEFORE_PARKING) {
                parkWhileIdle();
                quietTicks = 0;
                seen = -1;
            }
        }
    }

    /** Returns false once the loop has ended. */
    private boolean awaitTick() {
        try {
            return !ended.await(TICK_MS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private void parkWhileIdle() {
        standbyParked = true;
        while (standbyParked && ended.getCount() > 0 && !hasSteps() && owner.get() != null) {
            LockSupport.park();
        }
        standbyParked = false;
    }

    private void standIn() {
        LOG.debug("a step blocks its event loop, the standby thread takes over");
        try {
            spill();
            while (!reclaiming) {
                runIo();
                runAllTasks(SETTLE_NANOS);
            }
        } finally {
            reclaiming = false;
            returned.release();
        }
    }

    private void spill() {
        spill(steps);
        spill(lastSteps);
    }

    private void spill(Queue<Runnable> queue) {
        for (Runnable step = queue.poll(); step != null; step = queue.poll()) {
            try {
                pool.execute(step);
            } catch (RejectedExecutionException e) {
                LOG.debug("a Raft task was dropped because the broker is stopping", e);
            }
        }
    }
}
