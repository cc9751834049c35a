package io.gq.spring;

import io.gq.client.jobs.JobWorker;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.backoff.BackOffExecution;
import org.springframework.util.backoff.ExponentialBackOff;

/**
 * Keeps a worker running for one queue, on a thread of its own. If the worker cannot start or fails, it starts another.
 * Thread-safe.
 *
 * <pre>
 *   starting --&gt; running --&gt; stop --&gt; abort, if jobs outlast the drain timeout --&gt; close
 *      ^ backoff    |
 *      '-- failed &lt;-'
 * </pre>
 */
final class QueueRunner {

    static final String RUNNING = "running";

    private static final Logger LOG = LoggerFactory.getLogger(QueueRunner.class);
    private static final long BACKOFF_MS = 500;
    private static final long BACKOFF_MS_MAX = 10_000;
    private static final long PROBE_INTERVAL_MS = 5_000;

    private final JobQueues queues;
    private final HandlerAdapter adapter;
    private final String queue;
    private final Map<String, HandlerMethod> handlers;
    private final GqProperties.Worker settings;
    private final Thread thread;
    private final Thread monitor;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private @Nullable JobWorker worker; // guarded by this
    private volatile String state = "starting";
    /** Why a started worker cannot reach all of its queue, or null. */
    private volatile @Nullable String outage;

    private volatile boolean aborted;

    QueueRunner(
            ThreadFactory threads,
            JobQueues queues,
            HandlerAdapter adapter,
            String queue,
            Map<String, HandlerMethod> handlers,
            GqProperties.Worker settings) {
        this.queues = queues;
        this.adapter = adapter;
        this.queue = queue;
        this.handlers = handlers;
        this.settings = settings;
        this.thread = threads.newThread(this::run);
        thread.setName("gq-worker-" + queue);
        thread.setDaemon(true); // it waits for handlers, and a hung one must not prevent the exit
        this.monitor = threads.newThread(this::monitor);
        monitor.setName("gq-monitor-" + queue);
        monitor.setDaemon(true);
    }

    void start() {
        thread.start();
        monitor.start();
    }

    String queue() {
        return queue;
    }

    /** Returns {@link #RUNNING}, or why the worker is not running. */
    String state() {
        return RUNNING.equals(state) ? Objects.requireNonNullElse(outage, RUNNING) : state;
    }

    /** Reports outages, which the SDK's worker waits out silently. */
    private void monitor() {
        try {
            while (!stopped.await(PROBE_INTERVAL_MS, TimeUnit.MILLISECONDS)) {
                if (current() != null) {
                    probe();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void probe() {
        try {
            queues.probe(queue);
            if (outage != null) {
                outage = null;
                LOG.info("queue is available again queue={}", queue);
            }
        } catch (RuntimeException e) {
            boolean first = outage == null;
            outage = Problems.describe(e);
            if (first && stopped.getCount() > 0) {
                LOG.warn("queue is unavailable, worker keeps retrying queue={} cause={}", queue, outage);
            }
        }
    }

    private void run() {
        ExponentialBackOff policy = new ExponentialBackOff(BACKOFF_MS, 2);
        policy.setMaxInterval(BACKOFF_MS_MAX);
        BackOffExecution backoff = policy.start();
        try {
            do {
                try (JobWorker next = build()) {
                    if (attach(next)) {
                        LOG.info(
                                "worker started queue={} types={} concurrency={}",
                                queue,
                                handlers.keySet(),
                                settings.concurrency());
                        next.run();
                    }
                } catch (RuntimeException | Error e) {
                    failed(e);
                }
            } while (!stopped.await(backoff.nextBackOff(), TimeUnit.MILLISECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            state = "stopped";
        }
    }

    private JobWorker build() {
        JobWorker.Builder builder = queues.ensure(queue)
                .worker()
                .concurrency(settings.concurrency())
                .timeout(settings.timeout())
                .tags(settings.tags())
                .threadPerAttempt(true)
                .handlers(adapter.adapt(handlers, () -> aborted));
        queues.checkReadable(queue);
        if (settings.prefetch() != null) {
            builder.prefetch(settings.prefetch());
        }
        return builder.build();
    }

    private synchronized boolean attach(JobWorker next) {
        if (stopped.getCount() == 0) {
            return false;
        }
        worker = next;
        state = RUNNING;
        return true;
    }

    private synchronized void failed(Throwable failure) {
        worker = null;
        if (stopped.getCount() > 0) {
            state = Problems.describe(failure);
            LOG.warn("worker is not running, retrying queue={} cause={}", queue, state);
        }
    }

    /** Stops taking jobs, without waiting for the running ones. */
    synchronized void stop() {
        stopped.countDown();
        monitor.interrupt();
        if (worker == null) {
            thread.interrupt(); // it may be waiting for an unavailable cluster
        } else {
            worker.stop();
        }
    }

    /** Waits until the jobs have ended and their outcomes are stored. */
    void join() throws InterruptedException {
        thread.join();
    }

    /** Interrupts the handlers that are still running, so that their jobs are released. */
    void abort() throws InterruptedException {
        aborted = true;
        JobWorker current = current();
        if (current != null && !current.drain(Duration.ZERO)) {
            LOG.warn("drain timeout expired, interrupting the running jobs queue={}", queue);
        }
    }

    /** Stops renewing the leases of handlers that ignored the interrupt. */
    void close() {
        JobWorker current = current();
        if (current != null && thread.isAlive()) {
            current.close();
        }
    }

    private synchronized @Nullable JobWorker current() {
        return worker;
    }
}
