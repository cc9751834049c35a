package io.gq.client.queue;

import io.gq.client.internal.Futures;
import io.gq.client.internal.LoopThread;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Hands a worker's records to a handler, several at a time. */
final class QueueRun {

    private static final Logger LOG = LoggerFactory.getLogger(QueueRun.class);
    private static final long TAKE_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private final QueueConsumer consumer;
    private final Leases leases;
    private final QueueHandler handler;
    private final int concurrency;
    private final Semaphore free;
    private final ExecutorService threads;
    private final CountDownLatch ended = new CountDownLatch(1);
    /** Handlers were interrupted that ran too long after the end. */
    private volatile boolean cutOff;
    /** An error rather than an exception: the application cannot go on. */
    private volatile @Nullable Error broken;

    QueueRun(QueueConsumer consumer, Leases leases, QueueHandler handler, int concurrency, ThreadFactory factory) {
        this.consumer = consumer;
        this.leases = leases;
        this.handler = handler;
        this.concurrency = concurrency;
        this.free = new Semaphore(concurrency);
        this.threads = LoopThread.callbacks(concurrency, factory);
    }

    void run() {
        try {
            while (broken == null && !consumer.ended()) {
                free.acquire(); // before a record is taken that others could begin
                QueueRecord record = leases.take(TAKE_NS, true);
                if (record == null) {
                    free.release();
                } else {
                    threads.execute(() -> handle(record));
                }
            }
            free.acquire(concurrency);
        } catch (InterruptedException e) {
            cutOff();
            Thread.currentThread().interrupt();
        } finally {
            threads.shutdownNow();
            ended.countDown();
        }
        Error error = broken;
        if (error != null) {
            throw error;
        }
    }

    private void handle(QueueRecord record) {
        try {
            handler.handle(record);
            if (!record.lost() && !record.settled()) {
                tellOfTrouble(record, consumer.acknowledge(record));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            failed(record, e);
        } catch (Exception e) {
            LOG.warn("handler failed record={}", record, e);
            failed(record, e);
        } catch (Error e) {
            leases.done(record); // others get it when its lease is over
            broken = e;
        } finally {
            free.release();
        }
    }

    /** That it was cut off says nothing against the record: it is no failure. */
    private void failed(QueueRecord record, Exception e) {
        if (!record.lost() && !record.settled()) {
            tellOfTrouble(
                    record, cutOff ? consumer.release(record, Duration.ZERO) : consumer.retry(record, e.toString()));
        }
    }

    private static void tellOfTrouble(QueueRecord record, CompletableFuture<Void> settled) {
        Futures.whenDone(settled, (done, failure) -> {
            if (failure != null) {
                LOG.warn("record not settled, it may come again record={} cause={}", record, failure.toString());
            }
        });
    }

    boolean awaitEnd(Duration timeout) throws InterruptedException {
        if (ended.await(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
            return true;
        }
        cutOff = true;
        threads.shutdownNow();
        return false;
    }

    /** Interrupts the handlers, and waits for their end. */
    private void cutOff() {
        leases.stop();
        cutOff = true;
        threads.shutdownNow();
        try {
            boolean unused = threads.awaitTermination(Long.MAX_VALUE, TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            LOG.warn("interrupted twice: handlers may still run");
        }
    }
}
