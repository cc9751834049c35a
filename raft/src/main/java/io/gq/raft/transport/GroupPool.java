package io.gq.raft.transport;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the steps of all Raft groups in order of submission, on about as many threads as there are cores. Most steps take microseconds, so
 * waking a thread for each would cost more than the step. Any step may block, however, even on a later one. A monitor therefore checks
 * every {@value #TICK_MS} ms while there is work, and replaces the workers that are blocked in the same step, or have computed for long. A worker
 * that merely waits for a processor is not replaced, because more threads would only make it wait longer. Thread-safe.
 */
final class GroupPool implements Executor {
    private static final Logger LOG = LoggerFactory.getLogger(GroupPool.class);
    private static final long TICK_MS = 2;
    private static final int EMPTY_TICKS_BEFORE_PARKING = 10;
    private static final long KEEP_ALIVE_S = 10;
    private static final long COMPUTING_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(5);
    private static final ThreadMXBean JVM = ManagementFactory.getThreadMXBean();

    private final int parallelism;
    private final ThreadFactory threads;

    @SuppressWarnings("ThreadLocalUsage") // set only in the threads of this pool, which end with it
    private final ThreadLocal<@Nullable Worker> current = new ThreadLocal<>();

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition monitorWakeUp = lock.newCondition();
    private final Deque<Runnable> queue = new ArrayDeque<>();
    private final List<Worker> workers = new ArrayList<>();

    /** Most recently used first, so that surplus threads time out. */
    private final Deque<Worker> idle = new ArrayDeque<>();

    /** Workers that are neither idle nor stalled. */
    private int running;

    private boolean monitorParked;
    private boolean shutdown;

    GroupPool(int parallelism, ThreadFactory threads) {
        this.parallelism = parallelism;
        this.threads = threads;
        threads.newThread(this::monitor).start();
    }

    @Override
    public void execute(Runnable task) {
        Worker caller = current.get();
        lock.lock();
        try {
            if (shutdown) {
                throw new RejectedExecutionException("the broker is stopping");
            }
            queue.add(task);
            boolean callerTakesIt = caller != null && !caller.stalled && queue.size() == 1;
            if (!callerTakesIt && running < parallelism) {
                addWorker();
            }
            if (monitorParked) {
                monitorParked = false;
                monitorWakeUp.signal();
            }
        } finally {
            lock.unlock();
        }
    }

    private void addWorker() {
        Worker worker = idle.poll();
        if (worker != null) {
            worker.parked = false;
            worker.wakeUp.signal();
        } else {
            worker = new Worker();
            try {
                worker.thread.start();
            } catch (OutOfMemoryError e) {
                LOG.warn("cannot start a thread for Raft tasks, they wait for the next attempt", e);
                return;
            }
            workers.add(worker);
        }
        running++;
    }

    private void monitor() {
        lock.lock();
        try {
            int emptyTicks = 0;
            while (!shutdown || !queue.isEmpty()) {
                if (emptyTicks == EMPTY_TICKS_BEFORE_PARKING) {
                    monitorParked = true;
                    while (monitorParked && !shutdown) {
                        monitorWakeUp.await();
                    }
                    emptyTicks = 0;
                }
                long unused = monitorWakeUp.awaitNanos(TimeUnit.MILLISECONDS.toNanos(TICK_MS));
                workers.forEach(Worker::tick);
                for (int wanted = Math.min(queue.size(), parallelism - running); wanted > 0; wanted--) {
                    addWorker();
                }
                emptyTicks = queue.isEmpty() && running == 0 ? emptyTicks + 1 : 0;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            lock.unlock();
        }
    }

    /** Runs a task so that the thread can continue with the next one. */
    static void runLogged(Runnable task) {
        try {
            task.run();
        } catch (RejectedExecutionException e) {
            LOG.debug("a Raft task ended because the broker is stopping", e);
        } catch (RuntimeException | Error e) {
            LOG.error("a Raft task failed", e);
        }
        boolean unused = Thread.interrupted(); // it would close the next file that this thread writes
    }

    /** Rejects new tasks; those that are queued still run. */
    void shutdown() {
        lock.lock();
        try {
            shutdown = true;
            monitorWakeUp.signal();
            idle.forEach(worker -> worker.wakeUp.signal());
        } finally {
            lock.unlock();
        }
    }

    /** Its fields are guarded by the pool's lock. */
    private final class Worker implements Runnable {
        private final Thread thread = threads.newThread(this);
        private final Condition wakeUp = lock.newCondition();
        private long cpuWhenSeenNanos;
        private boolean parked;
        private boolean inTask;
        private boolean seenInTask;
        private boolean stalled;

        private void tick() {
            if (!inTask || stalled) {
                return;
            }
            if (!seenInTask) {
                seenInTask = true;
                cpuWhenSeenNanos = JVM.getThreadCpuTime(thread.getId());
            } else if (!queue.isEmpty() && (isBlocked() || hasComputedLong())) {
                stalled = true;
                running--;
            }
        }

        /** A thread in a file call counts as runnable, but is in native code. */
        private boolean isBlocked() {
            if (thread.getState() != Thread.State.RUNNABLE) {
                return !lock.hasQueuedThread(thread);
            }
            ThreadInfo info = JVM.getThreadInfo(thread.getId());
            return info != null && info.isInNative();
        }

        private boolean hasComputedLong() {
            long cpuNanos = JVM.getThreadCpuTime(thread.getId());
            return cpuNanos < 0 || cpuNanos - cpuWhenSeenNanos > COMPUTING_NANOS_MAX; // negative if it is not measured
        }

        @Override
        public void run() {
            current.set(this);
            for (Runnable task = next(); task != null; task = next()) {
                runLogged(task);
            }
        }

        /** Returns null when the thread is to exit. */
        private @Nullable Runnable next() {
            lock.lock();
            try {
                running += stalled ? 1 : 0;
                stalled = false;
                seenInTask = false;
                inTask = false;
                while (queue.isEmpty() || running > parallelism) {
                    if (!park()) {
                        workers.remove(this);
                        return null;
                    }
                }
                inTask = true;
                return queue.remove();
            } finally {
                lock.unlock();
            }
        }

        /** Returns true if there is work again. */
        private boolean park() {
            running--;
            parked = true;
            idle.push(this);
            try {
                for (long left = TimeUnit.SECONDS.toNanos(KEEP_ALIVE_S); parked && left > 0 && !shutdown; ) {
                    left = wakeUp.awaitNanos(left);
                }
            } catch (InterruptedException e) {
                LOG.debug("an idle thread for Raft tasks was interrupted", e);
            }
            return !parked || !idle.remove(this);
        }
    }
}
