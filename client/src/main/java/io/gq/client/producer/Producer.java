package io.gq.client.producer;

import io.gq.client.GqException;
import io.gq.client.RecordInterceptor;
import io.gq.client.RecordInterceptor.Sending;
import io.gq.client.internal.ClientRuntime;
import io.gq.client.internal.Codecs;
import io.gq.client.internal.Errors;
import io.gq.client.internal.Interception;
import io.gq.client.internal.LoopThread;
import io.gq.client.internal.TopicView;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.core.record.Compression;
import io.gq.core.record.Murmur2;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatchBuilder;
import io.gq.core.record.RecordLimits;
import io.gq.core.service.TransactionService;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes records to topics. The producer batches records, keeps several batches per partition in flight, and retries
 * transient failures until a record is acknowledged or its delivery timeout expires.
 *
 * <p>With idempotence (the default), retries cause neither duplicates nor reordering: the records of a partition are
 * stored in the order of the {@link #send} calls. If a future fails with {@link GqException#outcomeUnknown()}, the
 * record may be in the log or appear there later. Any other failure means that it was not and will not be written.
 *
 * <p>While a broker throttles the producer because of a quota, sends slow down instead of failing: the delivery timeout
 * and {@link ProducerConfig#blockMax} count from the end of the throttling.
 *
 * <p>This class is thread-safe. Callbacks attached to the futures run on a single thread, so a slow callback delays
 * other callbacks but does not delay sending.
 */
public final class Producer implements AutoCloseable {

    private static final Duration CLOSE_WAIT = Duration.ofSeconds(30);
    /** Refusing records one after the other does not mean asking for each. */
    private static final Duration CONFIRMED = Duration.ofMillis(250);

    private final ClientRuntime runtime;
    private final ProducerConfig config;
    private final Throttling throttling = new Throttling();
    private final BufferMemory memory;
    private final StickyRoundRobin sticky;
    private final SenderLoop loop;
    private final ExecutorService callbacks;
    private final Sender sender;
    private final FailureLog failures;
    private final @Nullable TransactionState transaction;
    private final Map<TopicPartition, PartitionQueue> queues = new ConcurrentHashMap<>();
    /** When a topic was last asked for because of a record that it seemed not to take. */
    private final Map<String, Long> confirmed = new ConcurrentHashMap<>();

    private final Set<ProducerBatch> incomplete = ConcurrentHashMap.newKeySet();
    private volatile boolean closing;
    private volatile @Nullable GqException ended;

    /** @param transaction null unless a {@link TransactionalProducer} wraps this one */
    Producer(ClientRuntime runtime, ProducerConfig config, @Nullable TransactionState transaction) {
        this.transaction = transaction;
        this.runtime = runtime;
        this.config = config;
        this.memory = new BufferMemory(
                config.bufferBytes(), throttling, runtime.outside().nanoTime());
        this.sticky = new StickyRoundRobin(runtime.outside().random());
        this.loop = new SenderLoop(new LoopThread(runtime.outside().threads().named("gq-producer")));
        this.callbacks = LoopThread.callbacks(runtime.outside().threads().named("gq-producer-callbacks"));
        this.failures = new FailureLog(runtime.outside().nanoTime());
        this.sender = new Sender(
                runtime,
                config,
                loop,
                callbacks,
                batch -> memory.give(batch.reservedBytes()),
                failures,
                throttling,
                this::end,
                transaction);
        runtime.adopt(this);
    }

    /**
     * Sends a record asynchronously. Blocks only while the buffer is full or the topic's metadata is being fetched,
     * each for at most {@link ProducerConfig#blockMax}.
     *
     * @return a future that completes when a majority of replicas has stored the record with the topic's durability, or
     *     fails with a {@link GqException}
     */
    public CompletableFuture<RecordMetadata> send(ProducerRecord record) {
        RecordInterceptor interceptor = runtime.interceptor();
        if (interceptor == null) {
            return submit(record);
        }
        Sending sending = Interception.call(
                record.topic(), () -> interceptor.onSend(record), new Sending(record, (metadata, failure) -> {}));
        return Interception.report(submit(sending.record()), sending.completion());
    }

    private CompletableFuture<RecordMetadata> submit(ProducerRecord record) {
        try {
            return enqueue(record);
        } catch (GqException e) {
            failures.failed(record.topic(), 1, e);
            if (transaction != null) {
                transaction.failed(e);
            }
            return CompletableFuture.failedFuture(e);
        }
    }

    /**
     * Sends a record and waits for its acknowledgement.
     *
     * @throws GqException if the send fails
     */
    public RecordMetadata sendAndWait(ProducerRecord record) {
        try {
            return send(record).get();
        } catch (ExecutionException e) {
            throw Errors.fromCall("send to " + record.topic(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new GqException(ErrorCode.OUTCOME_UNKNOWN, "send: interrupted while waiting", e);
        }
    }

    /**
     * Sends buffered records immediately, and blocks until all earlier sends have been acknowledged or have failed.
     * Failures are reported through each record's future, not by this method.
     */
    public void flush() {
        try {
            flushed().get();
        } catch (ExecutionException e) {
            throw new IllegalStateException(e); // the futures of batches do not fail
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new GqException(ErrorCode.OUTCOME_UNKNOWN, "flush: interrupted while waiting", e);
        }
    }

    /** Numbers the following records under a new identity. No record may be pending. */
    void beginTransaction(ProducerIdentity identity) {
        sender.beginTransaction(identity).join();
    }

    /** Fails all pending records, and waits until their futures are complete. */
    void discard(GqException reason) {
        sender.abort(reason);
        flushed().join();
    }

    /** Returns the size of the records that are buffered or in flight. */
    public long bufferedBytes() {
        return memory.used();
    }

    private void awaitFlush(long timeoutNanos, Throttling extension) {
        LongSupplier nanoTime = runtime.outside().nanoTime();
        long startNanos = nanoTime.getAsLong();
        Future<?> flushed = flushed();
        for (long left = timeoutNanos; left > 0; ) {
            try {
                flushed.get(left, TimeUnit.NANOSECONDS);
                return;
            } catch (TimeoutException e) {
                boolean throttled = extension.timeoutStart(startNanos) != startNanos;
                left = throttled ? extension.remainingNanos(startNanos, timeoutNanos, nanoTime.getAsLong()) : 0;
            } catch (ExecutionException e) {
                throw new IllegalStateException(e); // the futures of batches do not fail
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }

    /** Closes the producer, waiting up to 30 s for pending records, counted from the end of any throttling. */
    @Override
    public void close() {
        close(CLOSE_WAIT, throttling);
    }

    /**
     * Rejects further sends and flushes pending records. When the timeout expires, unsent records fail with
     * SHUTTING_DOWN and records in flight with OUTCOME_UNKNOWN. Do not call this from a send callback, which would
     * block the completions that it waits for.
     */
    public void close(Duration timeout) {
        close(timeout, new Throttling());
    }

    private void close(Duration timeout, Throttling extension) {
        synchronized (this) {
            if (closing) {
                return;
            }
            closing = true;
        }
        awaitFlush(timeout.toNanos(), extension);
        GqException reason = new GqException(ErrorCode.SHUTTING_DOWN, "the producer is closed");
        end(reason);
        sender.abort(reason);
        sender.close();
        memory.close();
        loop.close();
        queues.values().forEach(this::failQueued);
        callbacks.shutdown();
        try {
            callbacks.awaitTermination(1, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        runtime.release(this);
    }

    private CompletableFuture<RecordMetadata> enqueue(ProducerRecord record) {
        checkOpen();
        TopicView topic = topic(record.topic());
        long bytes = RecordBatchBuilder.recordBytesMax(record.key(), record.value(), record.headers());
        Optional<GqException> refusal = refusal(record, bytes, topic);
        if (refusal.isPresent()) {
            topic = topicNow(topic);
            refusal = refusal(record, bytes, topic);
        }
        if (refusal.isPresent()) {
            throw refusal.get();
        }
        memory.take(bytes, config.blockMax().toNanos());
        boolean kept = false;
        try {
            PartitionQueue.Item item = new PartitionQueue.Item(
                    record,
                    record.timestampMs().orElseGet(runtime.outside().clock()::millis),
                    bytes,
                    record.deliveryTimeout().orElse(config.deliveryTimeout()).toNanos(),
                    runtime.outside().nanoTime().getAsLong(),
                    Math.min(config.batchBytes(), topic.messageBytesMax()),
                    compression(topic));
            CompletableFuture<RecordMetadata> future = append(topic, item);
            kept = true;
            return future;
        } finally {
            if (!kept) {
                memory.give(bytes);
            }
        }
    }

    private CompletableFuture<RecordMetadata> append(TopicView topic, PartitionQueue.Item item) {
        PartitionQueue queue;
        PartitionQueue.@Nullable Appended appended = null;
        int partitions = topic.partitions().size();
        ProducerRecord record = item.record();
        if (record.partition().isPresent()) {
            queue = queue(topic, record.partition().getAsInt());
        } else if (record.key() != null) {
            queue = queue(topic, Murmur2.partition(record.key(), partitions));
        } else {
            int current = sticky.current(topic.name(), topic.partitions());
            queue = queue(topic, current);
            appended = queue.appendIfOpen(item);
            if (appended == null) {
                if (queue.closeOpen()) {
                    sender.wake(queue);
                }
                boolean moveOn = queue.turnIsOver(item)
                        || topic.partitions().get(current).leader() == 0;
                queue = queue(
                        topic,
                        moveOn
                                ? sticky.after(topic.name(), current, topic.partitions())
                                : sticky.current(topic.name(), topic.partitions()));
            }
        }
        if (appended == null) {
            appended = queue.append(item);
        }
        if (appended.closed() != null) {
            appended.closed().encode();
        }
        if (appended.wake()) {
            sender.wake(queue);
        }
        if (ended != null) {
            failQueued(queue);
        }
        return appended.future();
    }

    private PartitionQueue queue(TopicView topic, int partition) {
        return queues.computeIfAbsent(
                new TopicPartition(topic.name(), partition),
                tp -> new PartitionQueue(tp, config.linger().toNanos(), this::opened));
    }

    private void opened(ProducerBatch batch) {
        incomplete.add(batch);
        var unused = batch.finished.thenRun(() -> incomplete.remove(batch));
    }

    private TopicView topic(String name) {
        TopicView known = runtime.metadata().view().topics().get(name);
        if (known == null || known.partitions().isEmpty()) {
            Errors.checkTopic(name);
            known = await(runtime.metadata().topic(name, config.blockMax()), name);
        }
        return known;
    }

    /** The topic may have changed since it was learnt. One that was asked for because of the last such doubt is believed for a moment. */
    private TopicView topicNow(TopicView known) {
        long now = runtime.outside().nanoTime().getAsLong();
        Long last = confirmed.get(known.name());
        if (last != null && now - last < CONFIRMED.toNanos()) {
            return known;
        }
        TopicView fresh = await(runtime.metadata().topicNow(known.name(), config.blockMax()), known.name());
        confirmed.put(known.name(), runtime.outside().nanoTime().getAsLong());
        return fresh;
    }

    private static TopicView await(CompletableFuture<TopicView> topic, String name) {
        try {
            return topic.get();
        } catch (ExecutionException e) {
            throw Errors.fromCall("metadata of " + name, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new GqException(ErrorCode.BROKER_UNAVAILABLE, "metadata of " + name + ": interrupted", e);
        }
    }

    private Compression compression(TopicView topic) {
        return Codecs.loaded(config.compression().orElseGet(topic::compression));
    }

    /**
     * Why the topic does not take the record, by what is known of it. The limit is on what is sent: what may be above it goes into a batch
     * of its own, and that is measured.
     */
    private Optional<GqException> refusal(ProducerRecord record, long bytes, TopicView topic) {
        int partitions = topic.partitions().size();
        int partition = record.partition().orElse(0);
        if (partition >= partitions) {
            return Optional.of(new GqException(
                    ErrorCode.UNKNOWN_PARTITION,
                    "partition of " + topic.name() + ": " + partition + " (expected: 0 to " + (partitions - 1) + ")"));
        }
        int bytesMax = topic.messageBytesMax();
        if (bytes + RecordBatch.HEADER_BYTES <= bytesMax) {
            return Optional.empty();
        }
        Compression compression = compression(topic);
        long exact = bytes + RecordBatch.HEADER_BYTES;
        boolean packs = compression != Compression.NONE && bytes <= RecordLimits.DEFAULT.decompressedBytesMax();
        if (packs || exact <= bytesMax + 1024L) {
            RecordBatchBuilder alone = new RecordBatchBuilder(compression, (int) exact);
            alone.append(record.timestampMs().orElse(0), record.key(), record.value(), record.headers());
            exact = alone.build().remaining();
        }
        return exact <= bytesMax
                ? Optional.empty()
                : Optional.of(new GqException(
                        ErrorCode.MESSAGE_TOO_LARGE,
                        "record for " + record.topic() + ": " + exact + " bytes with its batch header (expected: <= "
                                + bytesMax + ", the topic's max_message_size)"));
    }

    private void checkOpen() {
        GqException reason = ended;
        if (reason != null) {
            throw reason;
        }
        if (closing) {
            throw new GqException(ErrorCode.SHUTTING_DOWN, "the producer is closed");
        }
    }

    private void end(GqException reason) {
        if (ended == null) {
            ended = reason;
        }
    }

    private void failQueued(PartitionQueue queue) {
        GqException reason = ended;
        if (reason != null) {
            List<ProducerBatch> left = queue.removeExpired(0, true);
            left.forEach(batch -> {
                memory.give(batch.reservedBytes());
                batch.fail(reason);
            });
        }
    }

    private CompletableFuture<Void> flushed() {
        List<CompletableFuture<Void>> pending =
                incomplete.stream().map(batch -> batch.finished).toList();
        queues.values().forEach(queue -> {
            if (queue.closeOpen()) {
                sender.wake(queue);
            }
        });
        return CompletableFuture.allOf(pending.toArray(CompletableFuture[]::new));
    }

    /** Configures and creates a producer. */
    public static final class Builder {
        private final ClientRuntime runtime;
        private Duration linger = ProducerConfig.DEFAULT.linger();
        private int batchBytes = ProducerConfig.DEFAULT.batchBytes();
        private int inFlightMax = ProducerConfig.DEFAULT.inFlightMax();
        private long bufferBytes = ProducerConfig.DEFAULT.bufferBytes();
        private Duration blockMax = ProducerConfig.DEFAULT.blockMax();
        private Duration deliveryTimeout = ProducerConfig.DEFAULT.deliveryTimeout();
        private Optional<Compression> compression = ProducerConfig.DEFAULT.compression();
        private boolean idempotent = ProducerConfig.DEFAULT.idempotent();
        private Duration transactionTimeout = Duration.ofSeconds(60);

        /** For internal use; call {@link io.gq.client.GqClient#producer()} instead. */
        public Builder(ClientRuntime runtime) {
            this.runtime = runtime;
        }

        /** Sets how long a partly filled batch waits for more records. The default is 1 ms. */
        public Builder linger(Duration time) {
            linger = time;
            return this;
        }

        /** Sets the maximum batch size before compression. The default is 64 KB. */
        public Builder batchBytes(int bytes) {
            batchBytes = bytes;
            return this;
        }

        /** Sets the maximum number of batches in flight per partition, from 1 to 16. The default is 16. */
        public Builder inFlightMax(int batches) {
            inFlightMax = batches;
            return this;
        }

        /** Sets the buffer size for unacknowledged records across all partitions. The default is 32 MB. */
        public Builder bufferBytes(long bytes) {
            bufferBytes = bytes;
            return this;
        }

        /** Sets how long {@link Producer#send} may block for buffer space or metadata. The default is 10 s. */
        public Builder blockMax(Duration time) {
            blockMax = time;
            return this;
        }

        /** Sets the time limit from send to acknowledgement, including retries. The default is 30 s. */
        public Builder deliveryTimeout(Duration time) {
            deliveryTimeout = time;
            return this;
        }

        /** Sets the compression codec. The default is the topic's {@code compression_type}, or else none. */
        public Builder compression(Compression codec) {
            compression = Optional.of(codec);
            return this;
        }

        /**
         * Enables idempotence, which keeps retries from duplicating or reordering records. The default is true. Without
         * it, only one batch per partition is in flight, and a batch whose response is lost fails with OUTCOME_UNKNOWN
         * instead of being retried.
         */
        public Builder idempotent(boolean yes) {
            idempotent = yes;
            return this;
        }

        /** Sets how long a transaction may stay open before the broker aborts it, up to 24 h. The default is 60 s. */
        public Builder transactionTimeout(Duration time) {
            if (time.compareTo(Duration.ofMillis(1)) < 0 || time.compareTo(TransactionService.TIMEOUT_MAX) > 0) {
                throw new IllegalArgumentException("transactionTimeout: " + time + " (expected: 1 ms to 24 h)");
            }
            transactionTimeout = time;
            return this;
        }

        public Producer build() {
            return new Producer(runtime, config(), null);
        }

        /**
         * Creates a transactional producer. This fences any earlier producer with the same id and aborts its open
         * transaction, and blocks until then for at most the delivery timeout.
         *
         * @param transactionalId identifies one instance of the application, and stays the same when it restarts
         * @throws GqException if the id cannot be registered
         */
        public TransactionalProducer buildTransactional(String transactionalId) {
            if (!idempotent) {
                throw new IllegalArgumentException("idempotent: false (expected: true in a transactional producer)");
            }
            return new TransactionalProducer(runtime, config(), transactionalId, transactionTimeout);
        }

        private ProducerConfig config() {
            return new ProducerConfig(
                    linger, batchBytes, inFlightMax, bufferBytes, blockMax, deliveryTimeout, compression, idempotent);
        }
    }
}
