package io.gq.client.jobs;

import io.gq.client.GqException;
import io.gq.client.internal.ClientRuntime;
import io.gq.client.internal.Errors;
import io.gq.client.queue.QueueConsumer;
import io.gq.client.queue.Queues;
import io.gq.core.ErrorCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the jobs of a queue, several at a time. Any thread may stop, drain or close it. */
public final class JobWorker implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(JobWorker.class);
    private static final Duration POLL = Duration.ofMillis(200);

    private final ClientRuntime runtime;
    private final String queue;
    private final QueueConsumer.Builder consumers;
    private final JobAttempts attempts;
    private final CountDownLatch stopped = new CountDownLatch(1);
    /** Null until the queue exists. */
    private volatile @Nullable QueueConsumer consumer;

    private JobWorker(Builder builder) {
        this.runtime = builder.runtime;
        this.queue = builder.queue;
        this.attempts = new JobAttempts(
                runtime, queue, builder.handlers, builder.timeout, builder.attemptsMax, () -> stopped.getCount() == 0);
        this.consumers = builder.consumer().types(builder.handlers.types());
        connect();
        runtime.adopt(this);
    }

    private void connect() {
        try {
            consumer = consumers.build();
        } catch (GqException e) {
            if (e.code() != ErrorCode.UNKNOWN_QUEUE) {
                throw e;
            }
        }
    }

    /**
     * Runs jobs, after waiting for the queue to be created if necessary. Returns once the running jobs have finished
     * after {@link #stop}, {@link #drain}, {@link #close} or an interrupt of the calling thread.
     *
     * @throws GqException UNKNOWN_QUEUE if the queue is deleted
     */
    public void run() {
        if (consumer == null) {
            awaitQueue();
        }
        QueueConsumer present = consumer;
        if (present != null) {
            present.run(record -> attempts.run(present, record));
        }
    }

    private void awaitQueue() {
        LOG.warn("queue does not exist, waiting for it queue={}", queue);
        repeatUntil(() -> {
            connect();
            return consumer != null;
        });
        if (stopped.getCount() == 0) {
            close(); // the consumer may have been created after stop() checked for it
        }
    }

    /**
     * Runs jobs until the queue is {@linkplain io.gq.client.queue.QueueDepth#drained() drained}. This waits for retries
     * and for other workers' jobs, but not for delayed jobs.
     *
     * @throws GqException UNKNOWN_QUEUE if the queue does not exist
     */
    public void runUntilEmpty() {
        Queues queues = new Queues(runtime);
        AtomicReference<GqException> failure = new AtomicReference<>();
        Thread watcher = runtime.outside()
                .threads()
                .named("gq-jobs-until-empty")
                .newThread(() -> {
                    try {
                        repeatUntil(() -> queues.drained(List.of(queue)));
                    } catch (GqException e) {
                        failure.set(e);
                    } finally {
                        stop();
                    }
                });
        watcher.start();
        try {
            run();
        } finally {
            stop();
        }
        if (failure.get() != null) {
            throw failure.get();
        }
    }

    /** Polls through outages until the condition holds or the worker is stopped. */
    private void repeatUntil(BooleanSupplier condition) {
        try {
            while (!stopped.await(POLL.toMillis(), TimeUnit.MILLISECONDS)) {
                try {
                    if (condition.getAsBoolean()) {
                        return;
                    }
                } catch (GqException e) {
                    if (!e.retriable() && !e.outcomeUnknown() && stopped.getCount() > 0) {
                        throw e;
                    }
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Stops taking jobs and lets the running ones finish. Does not block, so a handler may call it. */
    public void stop() {
        stopped.countDown();
        QueueConsumer present = consumer;
        if (present != null) {
            present.stop();
        }
    }

    /**
     * Stops taking jobs and waits for the running ones. Must not be called by a handler.
     *
     * @return false if the timeout expired; the handlers are then interrupted, and their jobs are redelivered without
     *     counting an attempt
     */
    public boolean drain(Duration timeout) throws InterruptedException {
        stop();
        QueueConsumer present = consumer;
        return present == null || present.drain(TimeLimits.bounded(timeout));
    }

    /** Stops without waiting for running jobs, which may then be redelivered only when their leases expire. Call {@link #drain} first. */
    @Override
    public void close() {
        stop();
        QueueConsumer present = consumer;
        if (present != null) {
            present.close();
        }
        attempts.close();
        runtime.release(this);
    }

    /** Configures and creates a worker. */
    public static final class Builder {
        private final ClientRuntime runtime;
        private final String queue;
        /** Replayed for each worker, so that reusing this builder does not affect one that is waiting for its queue. */
        private final List<Consumer<QueueConsumer.Builder>> settings = new ArrayList<>();

        private JobHandlers handlers = JobHandlers.NONE;
        private Duration timeout = Duration.ZERO;
        private int attemptsMax = Integer.MAX_VALUE;

        Builder(ClientRuntime runtime, String queue, Duration blockMax) {
            this.runtime = runtime;
            this.queue = queue;
            settings.add(consumer -> consumer.blockMax(blockMax));
        }

        private Builder set(Consumer<QueueConsumer.Builder> setting) {
            setting.accept(consumer()); // rejects an invalid value immediately
            settings.add(setting);
            return this;
        }

        private QueueConsumer.Builder consumer() {
            QueueConsumer.Builder consumer = new QueueConsumer.Builder(runtime, queue);
            settings.forEach(setting -> setting.accept(consumer));
            return consumer;
        }

        /** Sets the handler for one job type. The worker receives only the types that it has a handler for. */
        public Builder handle(String type, JobHandler handler) {
            handlers = handlers.handle(type, handler);
            return this;
        }

        /** Sets the handler for all other types and for jobs without a type. */
        public Builder handle(JobHandler handler) {
            handlers = handlers.handle(handler);
            return this;
        }

        /** Adds middleware, which wraps every handler. The first one that is added is the outermost. */
        public Builder use(JobMiddleware middleware) {
            handlers = handlers.use(middleware);
            return this;
        }

        /** Adds a listener for one kind of event. What it throws is logged, and does not affect the job. */
        public Builder on(JobEvent.Kind kind, Consumer<JobEvent> listener) {
            handlers = handlers.on(kind, listener);
            return this;
        }

        /** Adds handlers, middleware and listeners that other workers or tests use too. */
        public Builder handlers(JobHandlers shared) {
            handlers = handlers.and(shared);
            return this;
        }

        /**
         * Runs each attempt on a new thread, so that no thread-local reaches the next one. By default threads are reused, and only
         * their interrupt status, MDC and context class loader are reset.
         */
        public Builder threadPerAttempt(boolean enabled) {
            return set(consumer -> consumer.threadPerRecord(enabled));
        }

        /**
         * Sets how many jobs run at a time. The default is 8. A handler that is still running a second after its job
         * timed out or was cancelled no longer counts.
         */
        public Builder concurrency(int jobs) {
            return set(consumer -> consumer.concurrency(jobs));
        }

        /** Sets how many jobs may wait for a free handler; 0 disables prefetch. The default adapts to the worker's speed. */
        public Builder prefetch(int jobs) {
            return set(consumer -> consumer.prefetch(jobs));
        }

        /** Sets the worker's capabilities, such as {@code gpu}. It then also receives jobs that require them. */
        public Builder tags(Collection<String> names) {
            List<String> copy = List.copyOf(names);
            return set(consumer -> consumer.tags(copy));
        }

        /** Sets the timeout of an attempt, for jobs without their own. By default there is none. */
        public Builder timeout(Duration time) {
            timeout = TimeLimits.bounded(time);
            return this;
        }

        /**
         * Lowers the queue's attempt limit for jobs that fail on this worker and have no limit of their own. To raise
         * the limit, use {@link Queues#alter} or {@link NewJob#attemptsMax(int)}.
         */
        public Builder attemptsMax(int attempts) {
            if (attempts < 1) {
                throw new IllegalArgumentException("attempts: " + attempts + " (expected: >= 1)");
            }
            attemptsMax = attempts;
            return this;
        }

        /** Sets a name that is unique among the queue's workers. The default is the client's name with a random suffix. */
        public Builder worker(String name) {
            return set(consumer -> consumer.worker(name));
        }

        /**
         * Creates the worker. Its queue need not exist yet.
         *
         * @throws GqException if no broker responds
         */
        public JobWorker build() {
            if (handlers.isEmpty()) {
                throw new IllegalStateException("A job worker needs a handler; call handle() before build().");
            }
            Errors.checkTopic(queue);
            return new JobWorker(this);
        }
    }
}
