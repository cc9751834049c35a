package io.gq.client.jobs;

import io.gq.client.internal.Causes;
import io.gq.client.queue.QueueConsumer;
import io.gq.client.queue.QueueRecord;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.time.Scheduler;
import java.nio.channels.ClosedByInterruptException;
import java.time.Duration;
import java.util.Objects;
import java.util.function.BooleanSupplier;

/**
 * One attempt at a job. It ends exactly once: when the handler finishes, when the timeout expires, or when the job is
 * lost. The last two do not wait for the handler, which may be blocked in a call that ignores interrupts.
 */
final class JobAttemptRun {

    /** How long an interrupted handler keeps its slot. */
    private static final Duration GRACE = Duration.ofSeconds(1);

    private final Scheduler scheduler;
    private final AttemptLog log;
    private final QueueConsumer consumer;
    private final QueueRecord record;
    private final Progress progress;
    private final RunningJob job;
    private final int attemptsMax;
    private final Thread thread = Thread.currentThread();
    private boolean ended;

    /** Must be called on the thread that runs the handler. */
    JobAttemptRun(Scheduler scheduler, AttemptLog log, QueueConsumer consumer, QueueRecord record, int attemptsMax) {
        this.scheduler = scheduler;
        this.log = log;
        this.consumer = consumer;
        this.record = record;
        this.attemptsMax = attemptsMax;
        this.progress = new Progress(scheduler, text -> {
            var unused = consumer.progress(record, text); // a lost lease is reported through onLost
        });
        this.job = new RunningJob(record, progress);
    }

    /**
     * @param stopped whether the worker has been stopped
     * @throws InterruptedException if the worker's shutdown may have interrupted the handler. The consumer then releases
     *     the job if it is stopping, and otherwise fails the attempt
     */
    void run(JobHandler handler, Duration timeoutDefault, BooleanSupplier stopped) throws InterruptedException {
        Duration own = job.timeout();
        Duration timeout = own.isZero() ? timeoutDefault : own;
        Scheduler.Cancellable timer = timeout.isZero() ? () -> {} : scheduler.after(timeout, () -> timedOut(timeout));
        record.onLost(this::interrupt);
        try {
            String result = handler.handle(job);
            if (end()) {
                log.settling(job, consumer.complete(record, job.result(result)));
            }
        } catch (Exception | Error e) {
            if (end()) {
                threw(e, stopped.getAsBoolean());
            }
        } finally {
            timer.cancel();
        }
    }

    private void threw(Throwable failure, boolean stopped) throws InterruptedException {
        boolean interrupted = Causes.chain(failure).stream()
                .anyMatch(e -> e instanceof InterruptedException || e instanceof ClosedByInterruptException);
        if (failure instanceof JobFailedException explained && !(interrupted && stopped)) {
            log.failed(job, Objects.requireNonNullElse(failure.getCause(), failure));
            fail(String.valueOf(explained.getMessage()), explained.retriable(), explained.retryDelay());
        } else if (interrupted) {
            // Only the consumer knows whether an interrupt of the thread in JobWorker.run is stopping it.
            if (!stopped) {
                log.interrupted(job, failure);
            }
            throw failure instanceof InterruptedException own ? own : new InterruptedException(Causes.of(failure));
        } else {
            log.failed(job, failure);
            fail(Causes.of(failure), true, Duration.ZERO);
        }
    }

    /** Holds the monitor until the failure is reported, or the returning handler would acknowledge the record. */
    private synchronized void timedOut(Duration timeout) {
        if (!ended) {
            log.timedOut(job, timeout);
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
        log.settling(
                job, retriable && attemptsLeft ? consumer.retry(record, delay, cause) : consumer.reject(record, cause));
    }
}
