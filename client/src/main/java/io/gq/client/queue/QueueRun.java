package io.gq.client.queue;

import io.gq.client.internal.Causes;
import io.gq.client.internal.Futures;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;

/** Passes a worker's records to a handler, several at a time, and settles each by how the handler ends. */
final class QueueRun {

    private static final Logger LOG = LoggerFactory.getLogger(QueueRun.class);
    /** Bounds the threads that hung handlers can leak. Beyond it, a hung handler keeps its slot. */
    private static final int ABANDONED_MAX = 1_000;

    private final QueueConsumer consumer;
    private final Leases leases;
    private final QueueHandler handler;
    private final ExecutorService threads;
    private final boolean threadPerRecord;
    private final Set<QueueRecord> active = ConcurrentHashMap.newKeySet();
    private final int activeMax;
    private final CountDownLatch ended = new CountDownLatch(1);
    /** Whether the handlers were interrupted because the worker is shutting down. */
    private volatile boolean aborted;

    QueueRun(
            QueueConsumer consumer,
            Leases leases,
            QueueHandler handler,
            int concurrency,
            boolean threadPerRecord,
            ThreadFactory factory) {
        this.consumer = consumer;
        this.leases = leases;
        this.handler = handler;
        this.threadPerRecord = threadPerRecord;
        this.activeMax = concurrency + ABANDONED_MAX;
        // Leases limits the concurrency; the pool has to grow past it to replace abandoned threads.
        // Without a keep-alive time, no thread waits at the queue for a second task.
        this.threads = new ThreadPoolExecutor(
                0, Integer.MAX_VALUE, threadPerRecord ? 0 : 10, TimeUnit.SECONDS, new SynchronousQueue<>(), factory);
    }

    void run() {
        try {
            for (QueueRecord record = leases.awaitNext(); record != null; record = leases.awaitNext()) {
                dispatch(record);
            }
            leases.awaitHandlers();
        } catch (InterruptedException e) {
            abort();
            try {
                leases.awaitHandlers();
            } catch (InterruptedException again) {
                LOG.warn("interrupted twice; handlers may still be running");
            }
            Thread.currentThread().interrupt();
        } finally {
            abort();
            ended.countDown();
        }
    }

    private void dispatch(QueueRecord record) {
        try {
            threads.execute(() -> handleFrom(record));
        } catch (RejectedExecutionException e) {
            logFailure(record, consumer.release(record, Duration.ZERO));
            leases.finished(record);
        }
    }

    private void handleFrom(QueueRecord first) {
        QueueRecord record = first;
        ClassLoader loader = Thread.currentThread().getContextClassLoader();
        try {
            while (record != null) {
                handle(record);
                if (threadPerRecord) {
                    break;
                }
                resetThread(loader);
                record = leases.exchange(record);
            }
        } finally {
            if (record != null) {
                leases.finished(record);
            }
        }
    }

    /** Keeps what one handler has left on the thread from the next record. Java cannot clear other thread-locals. */
    private static void resetThread(ClassLoader loader) {
        boolean unused = Thread.interrupted();
        Thread.currentThread().setContextClassLoader(loader);
        MDC.clear();
    }

    private void handle(QueueRecord record) {
        active.add(record);
        try {
            handler.handle(record);
            if (record.open()) {
                leases.acknowledge(record);
            }
        } catch (InterruptedException e) {
            failed(record, e, leases.stopped());
        } catch (Throwable e) {
            failed(record, e, aborted); // first, because logging calls the application's code too
            LOG.warn("handler failed record={}", record, e);
        } finally {
            active.remove(record);
        }
    }

    /** @param shutdown whether the worker's shutdown caused the failure, which then counts as no attempt */
    private void failed(QueueRecord record, Throwable failure, boolean shutdown) {
        if (record.open()) {
            logFailure(
                    record,
                    shutdown ? consumer.release(record, Duration.ZERO) : consumer.retry(record, Causes.of(failure)));
        }
    }

    private static void logFailure(QueueRecord record, CompletableFuture<Void> settled) {
        Futures.whenDone(settled, (done, failure) -> {
            if (failure != null) {
                Settlements.logFailure(record, failure);
            }
        });
    }

    void abandon(QueueRecord record) {
        if (!active.contains(record)) {
            return;
        }
        if (active.size() < activeMax) {
            LOG.warn("handler has not returned, continuing on another thread record={}", record);
            leases.finished(record);
        } else {
            LOG.error("too many hung handlers, restart this worker record={} hung={}", record, ABANDONED_MAX);
        }
    }

    boolean aborted() {
        return aborted;
    }

    boolean awaitEnd(Duration timeout) throws InterruptedException {
        if (ended.await(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
            return true;
        }
        abort();
        return false;
    }

    private void abort() {
        leases.stop();
        aborted = true;
        threads.shutdownNow();
    }
}
