package io.gq.client.jobs;

import io.gq.client.internal.Causes;
import io.gq.client.internal.Futures;
import io.gq.client.queue.QueueConsumer;
import io.gq.client.queue.QueueRecord;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.time.Scheduler;
import java.nio.channels.ClosedByInterruptException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One attempt at a job. It ends exactly once: when the handler finishes, when the timeout expires, or when the job is
 * lost. The last two do not wait for the handler, which may be blocked in a call that ignores interrupts.
 */
final class JobAttemptRun {

    private static final Logger LOG = LoggerFactory.getLogger(JobAttemptRun.class);
    /** How long an interrupted handler keeps its slot. */
    private static final Duration GRACE = Duration.ofSeconds(1);

    private final Scheduler scheduler;
    private final QueueConsumer consumer;
    private final QueueRecord record;
    private final Progress progress;
    private final RunningJob job;
    private final int attemptsMax;
    private final Thread thread = Thread.currentThread();
    private boolean ended;

    /** Must be called on the thread that runs the handler. */
    JobAttemptRun(Scheduler scheduler, QueueConsumer consumer, QueueRecord record, int attemptsMax) {
        this.scheduler = scheduler;
        this.consumer = consumer;
        this.record = record;
        this.attemptsMax = attemptsMax;
        this.progress = new Progress(scheduler, text -> {
            var unused = consumer.progress(record, text); // a lost lease is reported through onLost
        });
        this.job = new RunningJob(record, progress);
    }

    /** @throws InterruptedException if the worker's shutdown interrupted the handler */
    void run(JobHandler handler, Duration timeoutDefault) throws InterruptedException {
        Duration own = job.timeout();
        Duration timeout = own.isZero() ? timeoutDefault : own;
        Scheduler.Cancellable timer = timeout.isZero() ? () -> {} : scheduler.after(timeout, () -> timedOut(timeout));
        record.onLost(this::interrupt);
        try {
            String result = handler.handle(job);
            if (end()) {
                logFailure(consumer.acknowledge(record, result == null ? "" : result));
            }
        } catch (Exception | Error e) {
            if (end()) {
                threw(e);
            }
        } finally {
            timer.cancel();
        }
    }

    private void threw(Throwable failure) throws InterruptedException {
        if (Causes.chain(failure).stream()
                .anyMatch(e -> e instanceof InterruptedException || e instanceof ClosedByInterruptException)) {
            throw new InterruptedException(failure.toString());
        }
        if (failure instanceof JobFailedException explained) {
            fail(String.valueOf(explained.getMessage()), explained.retriable(), explained.retryDelay());
            LOG.info("job failed job={}", job, Objects.requireNonNullElse(failure.getCause(), failure));
        } else {
            fail(Causes.of(failure), true, Duration.ZERO);
            LOG.info("job failed job={}", job, failure);
        }
    }

    /** Holds the monitor until the failure is reported, or the returning handler would acknowledge the record. */
    private synchronized void timedOut(Duration timeout) {
        if (!ended) {
            interrupt();
            fail("not done within " + timeout.toMillis() + " ms", true, Duration.ZERO);
        }
    }

    private synchronized void interrupt() {
        if (end()) {
            thread.interrupt();
            var unused = scheduler.after(GRACE, () -> consumer.abandon(record));
        }
    }

    /** Returns true for the one caller that decides the outcome. */
    private synchronized boolean end() {
        boolean first = !ended;
        ended = true;
        progress.end();
        return first;
    }

    private void fail(String cause, boolean retriable, Duration delay) {
        boolean attemptsLeft = job.attempt() < attemptsMax
                || record.record().header(BrokerHeaders.ATTEMPTS_MAX).isPresent();
        logFailure(retriable && attemptsLeft ? consumer.retry(record, delay, cause) : consumer.reject(record, cause));
    }

    private void logFailure(CompletableFuture<Void> settled) {
        Futures.whenDone(settled, (done, failure) -> {
            if (failure != null) {
                LOG.warn("settlement failed, job may run again record={} cause={}", record, failure.toString());
            }
        });
    }
}
