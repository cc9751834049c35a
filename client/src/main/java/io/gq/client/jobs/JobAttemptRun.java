package io.gq.client.jobs;

import io.gq.client.internal.Causes;
import io.gq.client.queue.QueueConsumer;
import io.gq.client.queue.QueueRecord;
import io.gq.core.time.Scheduler;
import java.nio.channels.ClosedByInterruptException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * One attempt at a job. It ends exactly once: when the handler finishes, when the timeout expires, or when the job is
 * lost. The last two do not wait for the handler, which may be blocked in a call that ignores interrupts.
 */
final class JobAttemptRun {

    /** How long an interrupted handler keeps its slot. */
    private static final Duration GRACE = Duration.ofSeconds(1);

    private final JobAttempts worker;
    private final QueueConsumer consumer;
    private final QueueRecord record;
    private final Progress progress;
    private final RunningJob job;
    private final Thread thread = Thread.currentThread();
    private boolean ended;

    /** Must be called on the thread that runs the handler. */
    JobAttemptRun(JobAttempts worker, String queue, QueueConsumer consumer, QueueRecord record) {
        this.worker = worker;
        this.consumer = consumer;
        this.record = record;
        this.progress = new Progress(worker.scheduler(), text -> {
            var unused = consumer.progress(record, text); // a lost lease is reported through onLost
        });
        this.job = new RunningJob(queue, record, progress::tell, worker.steps(consumer, record));
    }

    RunningJob job() {
        return job;
    }

    /** @param returned is called once the handler no longer runs, and before its outcome is reported */
    void run(JobHandlers handlers, Runnable returned) {
        JobEvent outcome;
        try {
            handlers.emit(JobEvent.started(job));
            boolean unused =
                    Thread.interrupted(); // a listener may have set it, and call() checks for a shutdown itself
            outcome = call(handlers);
        } finally {
            returned.run();
        }
        if (outcome != null) {
            boolean unused = Thread.interrupted(); // it would disturb the log and the listeners
            outcome.failure().ifPresent(failure -> worker.log().failed(job, failure));
            settle(outcome);
            handlers.emit(outcome);
        }
    }

    /** Returns null if a timeout or the loss of the job has ended the attempt first. */
    private @Nullable JobEvent call(JobHandlers handlers) {
        if (consumer.aborted()) {
            return end() ? JobEvent.released(job) : null;
        }
        record.onLost(this::lost);
        if (record.lost()) {
            lost(); // otherwise a call that is under way could interrupt this thread's next job
            return null;
        }
        Duration timeout = worker.timeout(job);
        Scheduler.Cancellable timer =
                timeout.isZero() ? () -> {} : worker.scheduler().after(timeout, () -> timedOut(timeout));
        try {
            JobEvent completed = JobEvent.returned(job, handlers.call(job));
            return end() ? completed : null;
        } catch (Throwable e) {
            if (!end()) {
                return null;
            }
            JobEvent threw = JobEvent.threw(job, e);
            return threw.kind() == JobEvent.Kind.FAILED && isShutdown(e) ? JobEvent.released(job) : threw;
        } finally {
            timer.cancel();
        }
    }

    /** Libraries report an interrupt with exceptions of their own, so after one only the handler's explicit verdict counts. */
    private boolean isShutdown(Throwable failure) {
        boolean interrupted = Causes.chain(failure).stream()
                .anyMatch(e -> e instanceof InterruptedException || e instanceof ClosedByInterruptException);
        return interrupted
                ? consumer.aborted() || worker.stopped()
                : consumer.aborted() && !(failure instanceof JobFailedException);
    }

    /** Holds the monitor until the failure is reported, or the returning handler would acknowledge the record. */
    private synchronized void timedOut(Duration timeout) {
        if (end()) {
            worker.log().timedOut(job, timeout);
            JobFailedException failure = new JobFailedException("not done within " + timeout.toMillis() + " ms");
            JobEvent failed = JobEvent.threw(job, failure.initCause(new TimeoutException(failure.getMessage())));
            settle(failed);
            interrupt(failed);
        }
    }

    private synchronized void lost() {
        if (end()) {
            interrupt(JobEvent.threw(job, new JobFailedException("The job was cancelled or its lease expired.")));
        }
    }

    private void interrupt(JobEvent failed) {
        thread.interrupt();
        var unused = worker.scheduler().after(GRACE, () -> consumer.abandon(record));
        worker.emitLater(failed);
    }

    /** Returns true for the one caller that decides the outcome. */
    private synchronized boolean end() {
        boolean first = !ended;
        ended = true;
        progress.end();
        job.steps().close();
        return first;
    }

    private void settle(JobEvent outcome) {
        CompletableFuture<Void> settled = switch (outcome.kind()) {
            case COMPLETED -> consumer.complete(record, outcome.result());
            case SNOOZED, RELEASED, WAITING -> consumer.release(record, outcome.delay());
            case FAILED ->
                !outcome.permanent() && worker.mayRetry(job)
                        ? consumer.retry(record, outcome.delay(), outcome.cause())
                        : consumer.reject(record, outcome.cause());
            case STARTED -> throw new IllegalArgumentException("A start is not an outcome.");
        };
        worker.log().settling(job, settled);
    }
}
