package io.gq.spring;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.context.SmartLifecycle;

/** Starts a worker for each queue that has handlers, and drains all of them when the application stops. */
final class JobWorkers implements SmartInitializingSingleton, SmartLifecycle {

    /**
     * Workers stop after the web server, whose last requests may wait for a job's result, and before the executors and
     * connection pools that handlers use.
     */
    static final int PHASE = SmartLifecycle.DEFAULT_PHASE - 4096;

    private static final Logger LOG = LoggerFactory.getLogger(JobWorkers.class);
    /** How long interrupted handlers get to return, so that their jobs are released before the connections close. */
    private static final Duration ABORT_GRACE = Duration.ofSeconds(2);

    private final ThreadFactory threads;
    private final HandlerScanner scanner;
    private final JobQueues queues;
    private final HandlerAdapter adapter;
    private final GqProperties properties;
    private volatile Map<String, Map<String, HandlerMethod>> handlers = Map.of();
    private volatile List<QueueRunner> runners = List.of();
    /** Null while the workers are stopped. */
    private volatile @Nullable Run run;

    /** @param keepAlive the only thread that is not a daemon, without which an application with no web server would exit */
    private record Run(Thread keepAlive, CountDownLatch drained) {}

    JobWorkers(
            ThreadFactory threads,
            HandlerScanner scanner,
            HandlerAdapter adapter,
            JobQueues queues,
            GqProperties properties) {
        this.threads = threads;
        this.scanner = scanner;
        this.queues = queues;
        this.adapter = adapter;
        this.properties = properties;
    }

    @Override
    public void afterSingletonsInstantiated() {
        handlers = scanner.scan();
        properties.queues().keySet().stream()
                .filter(queue -> !handlers.containsKey(queue))
                .forEach(queue -> LOG.warn("gq.queues names a queue that has no @JobHandler queue={}", queue));
    }

    @Override
    public synchronized void start() {
        if (run != null) {
            return;
        }
        List<QueueRunner> started = new ArrayList<>();
        handlers.forEach((queue, methods) -> {
            GqProperties.Worker settings = properties.workerOf(queue);
            if (settings.enabled()) {
                started.add(new QueueRunner(threads, queues, adapter, queue, methods, settings));
            }
        });
        started.forEach(QueueRunner::start);
        runners = List.copyOf(started);

        CountDownLatch drained = new CountDownLatch(1);
        Thread keepAlive = threads.newThread(() -> awaitRunners(started, drained));
        keepAlive.setName("gq-workers");
        keepAlive.setDaemon(false);
        keepAlive.start();
        run = new Run(keepAlive, drained);
    }

    private static void awaitRunners(List<QueueRunner> started, CountDownLatch drained) {
        try {
            for (QueueRunner runner : started) {
                runner.join();
            }
            drained.countDown();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Blocks, so that Spring's timeout for each shutdown phase cannot cut the drain timeout short. */
    @Override
    public synchronized void stop() {
        Run current = run;
        if (current == null) {
            return;
        }
        runners.forEach(QueueRunner::stop);
        try {
            if (!await(current, properties.worker().drainTimeout())) {
                for (QueueRunner runner : runners) {
                    runner.abort();
                }
                if (!await(current, ABORT_GRACE)) {
                    LOG.warn("jobs are still unsettled, and will be redelivered when their leases expire");
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            runners.forEach(QueueRunner::close);
            current.keepAlive().interrupt();
            run = null;
        }
    }

    private static boolean await(Run run, Duration limit) throws InterruptedException {
        return run.drained().await(limit.toMillis(), TimeUnit.MILLISECONDS);
    }

    @Override
    public boolean isRunning() {
        return run != null;
    }

    @Override
    public int getPhase() {
        return PHASE;
    }

    /** Returns the {@linkplain QueueRunner#state state} of each queue's worker. */
    Map<String, String> states() {
        Map<String, String> states = new TreeMap<>();
        runners.forEach(runner -> states.put(runner.queue(), runner.state()));
        return states;
    }
}
