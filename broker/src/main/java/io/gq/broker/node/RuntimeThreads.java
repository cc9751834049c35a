package io.gq.broker.node;

import io.gq.core.time.Scheduler;
import io.gq.core.time.Waits;
import io.gq.raft.transport.SystemIoThreads;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Every thread of a node that is ours is made here, named for what it does. */
public final class RuntimeThreads implements NodeThreads {

    private static final Logger LOG = LoggerFactory.getLogger(RuntimeThreads.class);
    private static final long CLOSE_WAIT_S = 5;
    private static final int DELETING = 32;
    private static final int PASSWORDS_QUEUED_MAX = 64;
    /** Also bounds the memory of dead-letter work, since each thread holds one page of letters. */
    private static final int LETTER_THREADS = 4;

    /** Each waits for the sync of a vote, which they share. */
    private static final int CANDIDATE_THREADS = 8;

    /** Also bounds the memory of routing, since each thread holds one decompressed batch. */
    private static final int ROUTE_THREADS_MAX = 8;

    private final ScheduledThreadPoolExecutor timer;
    private final ScheduledThreadPoolExecutor mesh;
    private final ExecutorService elections;
    private final ExecutorService metadata;
    private final ExecutorService hosting;
    private final ExecutorService deleting;
    private final ExecutorService reads;
    private final ExecutorService calls;
    private final ExecutorService transfers;
    private final ExecutorService letters;
    private final ExecutorService letterScans;
    private final ExecutorService routes;
    private final ExecutorService api;
    private final ExecutorService candidates;
    private final ExecutorService disk;
    private final ExecutorService serving;
    private final ExecutorService scrubbing;
    private final ExecutorService audit;
    private final ExecutorService passwords;
    private final SystemIoThreads raftIo;
    private final RunQueueDelay loopDelay = new RunQueueDelay();
    private volatile boolean ready;

    /**
     * @param cores processors to plan for
     * @param callThreads that run calls from the network, which do not block
     * @param diskThreads that delete and sync files where nobody waits
     */
    public RuntimeThreads(int cores, int eventLoops, int callThreads, int diskThreads) {
        timer = scheduled(2, named("gq-timer"));
        mesh = scheduled(1, prompt("gq-mesh"));
        elections = Executors.newSingleThreadExecutor(prompt("gq-elections"));
        metadata = Executors.newSingleThreadExecutor(named("gq-metadata"));
        // A container without a CPU limit sees all of its host's processors, and each thread keeps buffers of its own.
        int diskWaiters = Math.max(4, Math.min(2 * cores, 4 * eventLoops));
        hosting = Executors.newFixedThreadPool(diskWaiters, named("gq-hosting"));
        deleting = idling(DELETING, named("gq-deleting"));
        reads = Executors.newFixedThreadPool(diskWaiters, named("gq-reads"));
        letters = idling(LETTER_THREADS, named("gq-letters"));
        routes = idling(Math.min(ROUTE_THREADS_MAX, Math.max(2, cores)), named("gq-routes"));
        api = idling(callThreads, named("gq-api"));
        letterScans = idling(LETTER_THREADS, named("gq-letter-scans"));
        disk = Executors.newFixedThreadPool(diskThreads, named("gq-disk"));
        scrubbing = Executors.newSingleThreadExecutor(patient("gq-scrub"));
        audit = idling(1, named("gq-audit"));
        passwords = new ThreadPoolExecutor(
                1, 1, 0, TimeUnit.SECONDS, new ArrayBlockingQueue<>(PASSWORDS_QUEUED_MAX), named("gq-passwords"));
        serving = Executors.newFixedThreadPool(callThreads, prompt("gq-serving"));
        raftIo = new SystemIoThreads(eventLoops, RuntimeThreads::prompt, RuntimeThreads::named);
        raftIo.runOnEachLoop(loopDelay::addCurrentThread);
        calls = Executors.newCachedThreadPool(named("gq-calls"));
        transfers = Executors.newCachedThreadPool(patient("gq-transfers"));
        candidates = idling(CANDIDATE_THREADS, prompt("gq-candidates"));
    }

    /** Threads that end when there is nothing to do for a while. */
    private static ExecutorService idling(int threads, ThreadFactory factory) {
        ThreadPoolExecutor executor =
                new ThreadPoolExecutor(threads, threads, 10, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), factory);
        executor.allowCoreThreadTimeOut(true);
        return executor;
    }

    private static ScheduledThreadPoolExecutor scheduled(int threads, ThreadFactory factory) {
        ScheduledThreadPoolExecutor executor = new ScheduledThreadPoolExecutor(threads, factory);
        executor.setRemoveOnCancelPolicy(true);
        executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        executor.setContinueExistingPeriodicTasksAfterShutdownPolicy(false);
        return executor;
    }

    /** Threads that have little to do and must do it in time; whether the priority counts is up to the system and the launcher. */
    @SuppressWarnings("ThreadPriorityCheck") // a help, nothing relies on it
    public static ThreadFactory prompt(String name) {
        ThreadFactory factory = named(name);
        return task -> {
            Thread thread = factory.newThread(task);
            thread.setPriority(Thread.MAX_PRIORITY);
            return thread;
        };
    }

    /** Threads whose work may wait behind all other; as for {@link #prompt}. */
    @SuppressWarnings("ThreadPriorityCheck")
    private static ThreadFactory patient(String name) {
        ThreadFactory factory = named(name);
        return task -> {
            Thread thread = factory.newThread(task);
            thread.setPriority(Thread.MIN_PRIORITY);
            return thread;
        };
    }

    @SuppressWarnings("ThreadPriorityCheck")
    public static ThreadFactory named(String name) {
        AtomicInteger number = new AtomicInteger();
        ThreadGroup group = Thread.currentThread().getThreadGroup(); // it tells the brokers of one JVM apart
        return task -> {
            Thread thread = new Thread(group, task, name + "-" + number.incrementAndGet());
            thread.setDaemon(true);
            thread.setPriority(Thread.NORM_PRIORITY); // otherwise it depends on which thread happens to grow the pool
            thread.setUncaughtExceptionHandler((t, e) -> LOG.error("uncaught exception thread={}", t.getName(), e));
            return thread;
        };
    }

    @Override
    public ExecutorService mesh() {
        return mesh;
    }

    @Override
    public ExecutorService elections() {
        return elections;
    }

    @Override
    public ExecutorService metadata() {
        return metadata;
    }

    @Override
    @SuppressWarnings("ThreadPriorityCheck")
    public Executor hosting() {
        return task -> hosting.execute(() -> {
            Thread.currentThread().setPriority(ready ? Thread.NORM_PRIORITY : Thread.MAX_PRIORITY);
            task.run();
        });
    }

    @Override
    public void markReady() {
        ready = true;
    }

    @Override
    public ExecutorService deleting() {
        return deleting;
    }

    @Override
    public ExecutorService reads() {
        return reads;
    }

    @Override
    public ExecutorService api() {
        return api;
    }

    @Override
    public ExecutorService letters() {
        return letters;
    }

    @Override
    public ExecutorService routes() {
        return routes;
    }

    @Override
    public ExecutorService letterScans() {
        return letterScans;
    }

    @Override
    public ExecutorService calls() {
        return calls;
    }

    @Override
    public ExecutorService transfers() {
        return transfers;
    }

    @Override
    public ExecutorService candidates() {
        return candidates;
    }

    @Override
    public ExecutorService serving() {
        return serving;
    }

    @Override
    public ExecutorService disk() {
        return disk;
    }

    @Override
    public ExecutorService scrubbing() {
        return scrubbing;
    }

    @Override
    public ExecutorService passwords() {
        return passwords;
    }

    @Override
    public ExecutorService audit() {
        return audit;
    }

    /** Moves what Raft servers say to each other. */
    SystemIoThreads raftIo() {
        return raftIo;
    }

    @Override
    public Executor rounds() {
        return raftIo::inRound;
    }

    @Override
    public Executor loops() {
        return raftIo::onLoop;
    }

    @Override
    public long loopWaitNanos() {
        return loopDelay.averageNanos();
    }

    @Override
    public Waits waits() {
        return Waits.REAL;
    }

    @Override
    public Scheduler scheduler() {
        return scheduler(timer);
    }

    @Override
    public Scheduler meshScheduler() {
        return scheduler(mesh);
    }

    private static Scheduler scheduler(ScheduledThreadPoolExecutor timer) {
        return new Scheduler() {
            @Override
            public Cancellable after(Duration delay, Runnable task) {
                return cancellable(timer.schedule(logged(task), delay.toNanos(), TimeUnit.NANOSECONDS));
            }

            @Override
            public Cancellable every(Duration delay, Runnable task) {
                return cancellable(timer.scheduleWithFixedDelay(
                        logged(task), delay.toNanos(), delay.toNanos(), TimeUnit.NANOSECONDS));
            }
        };
    }

    @Override
    public void close() {
        raftIo.close();
        // Dead-letter work can be repeated, so the stop does not wait for the brokers that it has called.
        letters.shutdown();
        letterScans.shutdown();
        api.shutdown();
        passwords.shutdown();
        transfers.shutdown();
        ExecutorService[] awaited = {
            timer,
            mesh,
            elections,
            metadata,
            hosting,
            deleting,
            reads,
            routes,
            calls,
            candidates,
            serving,
            scrubbing,
            disk,
            audit
        };
        for (ExecutorService executor : awaited) {
            executor.shutdown();
        }
        try {
            for (ExecutorService executor : awaited) {
                if (!executor.awaitTermination(CLOSE_WAIT_S, TimeUnit.SECONDS)) {
                    LOG.warn("threads still running after shutdown executor={}", executor);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static Scheduler.Cancellable cancellable(ScheduledFuture<?> future) {
        return () -> future.cancel(false);
    }

    private static Runnable logged(Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (RuntimeException e) {
                LOG.error("a scheduled task failed", e);
            }
        };
    }
}
