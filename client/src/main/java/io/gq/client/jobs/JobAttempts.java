package io.gq.client.jobs;

import io.gq.client.consumer.ConsumedRecord;
import io.gq.client.internal.ClientRuntime;
import io.gq.client.queue.QueueConsumer;
import io.gq.client.queue.QueueRecord;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.time.Scheduler;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** Decides whether a worker starts a job that it has received, and holds what its attempts share. Thread-safe. */
final class JobAttempts {

    /** The delay of a job that this worker cannot start, so that it does not come straight back. */
    private static final Duration DEFERRAL = Duration.ofSeconds(1);

    private final Scheduler scheduler;
    private final LongSupplier nanoTime;
    private final String queue;
    /** Enqueues children, and has no producer until then. */
    private final JobQueue children;

    private final JobHandlers handlers;
    private final Duration timeoutDefault;
    private final int attemptsMax;
    private final BooleanSupplier stopped;
    private final AttemptLog log = new AttemptLog();
    private final Executor events;
    /** The jobs whose handlers have not returned, each with whether a deferral has been logged. */
    private final Map<Identity, AtomicBoolean> running = new ConcurrentHashMap<>();

    /** A job keeps its key and id when it is retried after its death, but not its offset. */
    private record Identity(String key, String id) {}

    JobAttempts(
            ClientRuntime runtime,
            String queue,
            JobHandlers handlers,
            Duration timeoutDefault,
            int attemptsMax,
            BooleanSupplier stopped) {
        this.scheduler = runtime.loop();
        this.nanoTime = runtime.outside().nanoTime();
        this.queue = queue;
        this.children = new JobQueue(runtime, queue);
        this.handlers = handlers;
        this.timeoutDefault = timeoutDefault;
        this.attemptsMax = attemptsMax;
        this.stopped = stopped;
        this.events = new ThreadPoolExecutor(
                0,
                1,
                1,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                runtime.outside().threads().named("gq-job-events"));
    }

    /** Runs an attempt on the calling thread, or releases the job without using one. */
    void run(QueueConsumer consumer, QueueRecord record) {
        JobAttemptRun attempt = new JobAttemptRun(this, queue, consumer, record);
        RunningJob job = attempt.job();
        if (!handlers.handles(job.type())) {
            // Below feature level 3, brokers do not filter by type.
            var unused = consumer.release(record, DEFERRAL);
            return;
        }
        Identity identity = identity(job);
        AtomicBoolean earlier = running.putIfAbsent(identity, new AtomicBoolean());
        if (earlier != null) {
            if (!earlier.getAndSet(true)) {
                log.deferred(job);
            }
            var unused = consumer.release(record, DEFERRAL);
            return;
        }
        // The entry goes before the outcome is reported, because a retry can arrive at any time after that.
        attempt.run(handlers, () -> running.remove(identity));
    }

    /** A record that another producer has written may have no id. */
    private static Identity identity(RunningJob job) {
        String id = job.id();
        ConsumedRecord record = job.record().record();
        return id.isEmpty()
                ? new Identity(record.partition() + "@" + record.offset(), "")
                : new Identity(job.key(), id);
    }

    StepStore steps(QueueConsumer consumer, QueueRecord record) {
        return new LeasedSteps(nanoTime, children, consumer, record);
    }

    void close() {
        log.closed();
        children.close();
    }

    Scheduler scheduler() {
        return scheduler;
    }

    AttemptLog log() {
        return log;
    }

    boolean stopped() {
        return stopped.getAsBoolean();
    }

    /** Returns zero for none. */
    Duration timeout(RunningJob job) {
        Duration own = job.timeout();
        return own.isZero() ? timeoutDefault : own;
    }

    /** Returns false if this worker's own limit ends the job. The broker applies those of the job and the queue. */
    boolean mayRetry(RunningJob job) {
        return job.attempt() < attemptsMax
                || job.record().record().header(BrokerHeaders.ATTEMPTS_MAX).isPresent();
    }

    /** Notifies the listeners from a thread that they must not block, such as the one that renews leases. */
    void emitLater(JobEvent event) {
        events.execute(() -> handlers.emit(event));
    }
}
