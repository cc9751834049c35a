package io.gq.client.queue;

import io.gq.client.GqException;
import io.gq.client.RecordInterceptor;
import io.gq.client.internal.ClientRuntime;
import io.gq.client.internal.Interception;
import io.gq.client.internal.QueueCalls;
import io.gq.core.ErrorCode;
import io.gq.core.Tags;
import io.gq.core.queue.JobResult;
import io.gq.core.queue.JobStep;
import io.gq.core.queue.StepRequest;
import io.gq.core.queue.StepValue;
import io.gq.proto.v1.QueueInfo;
import io.gq.proto.v1.SettlementKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A worker for a queue. Each record that it receives is leased to it until it settles the record or the lease expires.
 * Delivery is at-least-once.
 *
 * <p>The futures that this class returns complete when the broker has stored the change. They fail with a
 * {@link GqException}, whose code is LEASE_LOST if the record was cancelled or its lease expired.
 *
 * <p>Any thread may settle records or close the worker. Use either {@link #poll} or {@link #run}, from one thread.
 */
public final class QueueConsumer implements AutoCloseable {

    private final ClientRuntime runtime;
    private final String queue;
    private final Leases leases;
    private final int concurrency;
    private final boolean threadPerRecord;
    private volatile @Nullable QueueRun running;

    private QueueConsumer(
            ClientRuntime runtime, String queue, Leases leases, int concurrency, boolean threadPerRecord) {
        this.queue = queue;
        this.runtime = runtime;
        this.leases = leases;
        this.concurrency = concurrency;
        this.threadPerRecord = threadPerRecord;
        runtime.adopt(this);
    }

    /**
     * Returns the available records, waiting up to the timeout for the first. Their leases are not renewed
     * automatically: settle each record in time or call {@link #extend}.
     *
     * @throws GqException UNKNOWN_QUEUE if the queue was deleted. STORAGE_ERROR, about once a second, if there is
     *     nothing to return because an object of a tiered topic is missing or corrupt; later polls continue with its
     *     records once it is restored
     */
    public List<QueueRecord> poll(Duration timeout, int recordsMax) {
        try {
            return new ArrayList<>(leases.poll(timeout.toNanos(), recordsMax));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new ArrayList<>();
        }
    }

    /** Marks the record as processed. */
    public CompletableFuture<Void> acknowledge(QueueRecord record) {
        return acknowledge(record, "");
    }

    /** Marks the record as processed. A result of up to 64 KB appears in the job's status. */
    public CompletableFuture<Void> acknowledge(QueueRecord record, String result) {
        return complete(record, new JobResult(JobResult.Kind.UNMARKED, result));
    }

    /** Like {@link #acknowledge(QueueRecord, String)}, and records that the result is text, or why it was dropped. */
    public CompletableFuture<Void> complete(QueueRecord record, JobResult result) {
        return leases.complete(record, result);
    }

    /** Returns an unprocessed record for redelivery after the delay. This does not count as an attempt. */
    public CompletableFuture<Void> release(QueueRecord record, Duration delay) {
        return leases.settle(SettlementKind.SETTLEMENT_KIND_RELEASE, record, delay, "");
    }

    /**
     * Reports a failed attempt. The record is redelivered after the queue's backoff, or becomes a dead letter if it has
     * no attempts left. A cause longer than 4,000 characters keeps its start and its end.
     */
    public CompletableFuture<Void> retry(QueueRecord record, String cause) {
        return retry(record, Duration.ZERO, cause);
    }

    /** Reports a failed attempt, with a delay that replaces the queue's backoff. */
    public CompletableFuture<Void> retry(QueueRecord record, Duration delay, String cause) {
        record.failed(cause);
        return leases.settle(SettlementKind.SETTLEMENT_KIND_RETRY, record, delay, cause);
    }

    /** Turns the record into a dead letter without further attempts. */
    public CompletableFuture<Void> reject(QueueRecord record, String cause) {
        record.failed(cause);
        return leases.settle(SettlementKind.SETTLEMENT_KIND_REJECT, record, Duration.ZERO, cause);
    }

    /** Sets the lease to expire after the given time from now. Zero selects the lease's original duration. */
    public CompletableFuture<Void> extend(QueueRecord record, Duration time) {
        return leases.extend(SettlementKind.SETTLEMENT_KIND_EXTEND, record, time, "");
    }

    /** Renews the lease and reports progress, of which 500 characters appear in the job's status. */
    public CompletableFuture<Void> progress(QueueRecord record, String text) {
        return leases.extend(SettlementKind.SETTLEMENT_KIND_EXTEND, record, Duration.ZERO, text);
    }

    /**
     * For internal use; call the methods of {@code RunningJob} instead. Stores a step of a job, as {@link StepRequest} describes it, and
     * waits for the response. Concurrent calls share requests, and one invalid step fails all of its request.
     */
    public StepRequest.Saved saveStep(
            QueueRecord record, JobStep.Kind kind, String name, StepValue value, Duration time, boolean enqueued)
            throws InterruptedException {
        int partition = record.record().partition();
        long offset = record.record().offset();
        return leases.save(
                record, new StepRequest(partition, offset, record.token(), kind, name, value, time, enqueued));
    }

    /**
     * Passes records to the handler, up to {@link Builder#concurrency} at a time, and renews their leases while it runs.
     * Unless the handler settles a record itself, returning acknowledges it and throwing fails the attempt.
     *
     * <p>Returns once the running handlers have finished after {@link #stop}, {@link #drain}, {@link #close} or an
     * interrupt of the calling thread. While evicted records of a tiered topic cannot be read, it logs the cause and
     * waits for them.
     *
     * @throws GqException UNKNOWN_QUEUE if the queue was deleted
     */
    public void run(QueueHandler handler) {
        if (running != null) {
            throw new IllegalStateException("run() has already been called on this worker.");
        }
        QueueRun started = new QueueRun(
                this,
                leases,
                intercepted(handler),
                concurrency,
                threadPerRecord,
                runtime.outside().threads().named("gq-queue-handler"));
        running = started;
        started.run();
    }

    private QueueHandler intercepted(QueueHandler handler) {
        RecordInterceptor interceptor = runtime.interceptor();
        return interceptor == null
                ? handler
                : record -> Interception.process(
                        record.record().topic(),
                        () -> interceptor.onProcess(record.record(), queue, record.attempts() + 1),
                        () -> handler.handle(record),
                        record::failure);
    }

    /**
     * Stops waiting for a hung handler, so that {@link #run} can process another record in its place. The lease is no
     * longer renewed, so settle the record first. Has no effect if the handler has returned.
     */
    public void abandon(QueueRecord record) {
        QueueRun present = running;
        if (present != null) {
            present.abandon(record);
        }
    }

    /** Returns true once the shutdown of {@link #run} has interrupted the handlers, whose failures are then not their records' fault. */
    public boolean aborted() {
        QueueRun present = running;
        return present != null && present.aborted();
    }

    /** Stops taking records and releases the prefetched ones. Does not block, so a handler may call it. */
    public void stop() {
        leases.stop();
    }

    /**
     * Stops taking records and waits for the running handlers. Must not be called by a handler.
     *
     * @return false if the timeout expired; the handlers are then interrupted and their records released
     */
    public boolean drain(Duration timeout) throws InterruptedException {
        stop();
        QueueRun present = running;
        return present == null || present.awaitEnd(timeout);
    }

    /** Releases prefetched records. Delivered records that are not settled are redelivered when their leases expire. */
    @Override
    public void close() {
        leases.close();
        runtime.release(this);
    }

    /** Configures and creates a worker. */
    public static final class Builder {
        private static final int PREFETCH_MAX = 10_000;

        private final ClientRuntime runtime;
        private final String queue;
        private String worker = "";
        private Set<String> tags = Set.of();
        private Set<String> types = Set.of();
        private int concurrency = 8;
        private boolean threadPerRecord;
        private int prefetch = PrefetchSize.ADAPTIVE;
        private Duration blockMax = Duration.ofSeconds(10);
        private Duration queueWait = Duration.ZERO;

        /** For internal use; call {@link io.gq.client.GqClient#queueConsumer} instead. */
        public Builder(ClientRuntime runtime, String queue) {
            this.runtime = runtime;
            this.queue = queue;
        }

        /** Sets a name that is unique among the queue's workers. The default is the client's name with a random suffix. */
        public Builder worker(String name) {
            worker = name;
            return this;
        }

        /**
         * Sets the worker's capabilities, such as {@code gpu}. It then also receives records that require them.
         *
         * @throws IllegalArgumentException if a tag is invalid
         */
        public Builder tags(Collection<String> names) {
            tags = Set.copyOf(Tags.in(Tags.text(names)));
            return this;
        }

        /**
         * Requests only jobs of these types, with the empty string for jobs without a type. The default is all types.
         * A cluster below feature level 3 delivers all types regardless.
         */
        public Builder types(Collection<String> names) {
            types = Set.copyOf(names);
            return this;
        }

        /** Sets how many records {@link QueueConsumer#run} processes at a time. The default is 8. */
        public Builder concurrency(int handlers) {
            if (handlers < 1) {
                throw new IllegalArgumentException("concurrency: " + handlers + " (expected: >= 1)");
            }
            concurrency = handlers;
            return this;
        }

        /** Runs each handler on a new thread, so that no thread-local reaches the next record. By default threads are reused. */
        public Builder threadPerRecord(boolean enabled) {
            threadPerRecord = enabled;
            return this;
        }

        /**
         * Sets how many records may be leased before the application is ready for them; 0 disables prefetch. The
         * default adapts to the worker's speed. Prefetched records are released after a second.
         */
        public Builder prefetch(int records) {
            if (records < 0 || records > PREFETCH_MAX) {
                throw new IllegalArgumentException("prefetch: " + records + " (expected: 0 to " + PREFETCH_MAX + ")");
            }
            prefetch = records;
            return this;
        }

        /** An alias of {@link #prefetch}. */
        public Builder ahead(int records) {
            return prefetch(records);
        }

        /** Sets how long {@link #build} waits for a broker's response. The default is 10 s. */
        public Builder blockMax(Duration time) {
            blockMax = time;
            return this;
        }

        /** Sets how long {@link #build} waits for the queue to be created. By default the queue must exist. */
        public Builder awaitQueue(Duration time) {
            queueWait = time;
            return this;
        }

        /** @throws GqException UNKNOWN_QUEUE, or the reason why no broker responded */
        public QueueConsumer build() {
            QueueCalls calls = new QueueCalls(runtime);
            String name = worker.isEmpty()
                    ? runtime.config().clientName() + "-"
                            + HexFormat.of()
                                    .toHexDigits(runtime.outside().random().nextInt())
                    : worker;
            QueueInfo info = runtime.retry(
                    queueWait, e -> e.code() == ErrorCode.UNKNOWN_QUEUE, () -> calls.find(queue, blockMax));
            QueueSource source = QueueSource.of(runtime, info, name, tags, types);
            return new QueueConsumer(
                    runtime, queue, new Leases(source, calls, prefetch, concurrency), concurrency, threadPerRecord);
        }
    }
}
