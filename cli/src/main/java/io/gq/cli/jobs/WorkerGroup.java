package io.gq.cli.jobs;

import io.gq.client.GqException;
import io.gq.client.jobs.JobWorker;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;

/** The workers of one {@code gq jobs run}, one per queue, which stop together. Thread-safe. */
final class WorkerGroup implements AutoCloseable {

    private static final long POLL_MS = 200;

    private final List<JobWorker> workers = new CopyOnWriteArrayList<>();
    private final List<Thread> threads = new CopyOnWriteArrayList<>();
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final AtomicReference<Throwable> failure = new AtomicReference<>();

    synchronized void start(JobWorker worker) {
        workers.add(worker);
        if (stopped.getCount() == 0) {
            return;
        }
        Thread thread = new Thread(worker::run, "gq-jobs-worker");
        thread.setUncaughtExceptionHandler((source, e) -> fail(e));
        threads.add(thread);
        thread.start();
    }

    /** Stops the group. {@link #runUntil} throws the first failure once the running jobs have finished. */
    void fail(Throwable reason) {
        failure.compareAndSet(null, reason);
        stop();
    }

    /** Polls a condition, through outages, until it holds or the group is stopped. Then waits for the running jobs. */
    void runUntil(BooleanSupplier finished) throws InterruptedException {
        while (!stopped.await(POLL_MS, TimeUnit.MILLISECONDS)) {
            try {
                if (finished.getAsBoolean()) {
                    stop();
                }
            } catch (RuntimeException e) {
                if (!(e instanceof GqException call && (call.retriable() || call.outcomeUnknown()))) {
                    fail(e);
                }
            }
        }
        for (Thread thread : threads) {
            thread.join();
        }
        Throwable reason = failure.get();
        if (reason != null) {
            throw reason instanceof RuntimeException known ? known : new IllegalStateException(reason);
        }
    }

    synchronized void stop() {
        stopped.countDown();
        workers.forEach(JobWorker::stop);
    }

    /** Lets running jobs finish, interrupts those that exceed the timeout, and flushes their outcomes. */
    void drain(Duration timeout) {
        stop();
        long deadline = System.nanoTime() + timeout.toNanos();
        try {
            for (JobWorker worker : workers) {
                boolean unused = worker.drain(Duration.ofNanos(deadline - System.nanoTime()));
            }
            for (Thread thread : threads) {
                thread.join(TimeUnit.SECONDS.toMillis(2));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        close();
    }

    @Override
    public void close() {
        stop();
        workers.forEach(JobWorker::close);
    }
}
