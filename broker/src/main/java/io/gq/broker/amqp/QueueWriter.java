package io.gq.broker.amqp;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.gq.amqp.service.QueueFullException;
import io.gq.broker.wire.Completions;
import io.gq.broker.wire.ErrorMapping;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.record.Compression;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatchBuilder;
import io.gq.core.record.RecordHeader;
import io.gq.core.service.ByteBudget;
import io.gq.core.service.ProducerIdService;
import io.gq.proto.v1.AmqpResponse;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Appends the messages of all of this broker's connections to one queue. It has one batch in flight, and is an idempotent producer, so
 * messages keep their order and are stored once across elections. Thread-safe.
 */
final class QueueWriter {

    /** A consumer with a small prefetch count makes the leader decode a whole batch for each message. */
    private static final int BATCH_RECORDS_MAX = 512;

    /** One batch is stored per commit, so this bounds a queue's throughput. */
    private static final int BATCH_BYTES_MAX = 512 << 10;

    private static final Duration IDLE_MAX = Duration.ofMinutes(10);

    /** @param onBlocked is told, with the reason, while the disks are full */
    record Copy(
            ByteBuffer body,
            List<RecordHeader> headers,
            long sinceNs,
            CompletableFuture<Void> stored,
            BiConsumer<String, CompletableFuture<Void>> onBlocked) {}

    private final AmqpContext context;
    private final QueueClient client;
    private final ByteBudget batches;
    private final QueueRef queue;

    // Guarded by this.
    private final Deque<Copy> waiting = new ArrayDeque<>();
    private boolean sending;
    private long usedNs;

    // Used only by the one chain of steps that runs while sending is set.
    private ProducerIdService.@Nullable ProducerIdentity producer;
    private int sequence;
    private long blockedNs;

    /** @param batches bounds the batches of all writers, because one message can go to thousands of queues */
    QueueWriter(AmqpContext context, QueueClient client, ByteBudget batches, QueueRef queue) {
        this.context = context;
        this.client = client;
        this.batches = batches;
        this.queue = queue;
        this.blockedNs = context.nowNs();
    }

    /** Returns true if the caller must call {@link #start}. */
    synchronized boolean add(Copy copy) {
        waiting.add(copy);
        usedNs = copy.sinceNs();
        boolean starts = !sending;
        sending = true;
        return starts;
    }

    /** Sends after the current step, so that the messages of one read share a batch. */
    void start() {
        batches.whenRoom(() -> context.rounds().execute(() -> sendNext(Integer.MAX_VALUE)));
    }

    synchronized boolean isIdle(long nowNs) {
        return !sending
                && (!(queue instanceof QueueRef.Replicated)
                        || nowNs - usedNs > IDLE_MAX.toNanos()
                        || !context.exists(queue));
    }

    private void sendNext(int copiesMax) {
        if (!batches.hasRoom()) {
            start();
            return;
        }
        RecordBatchBuilder builder = new RecordBatchBuilder(Compression.NONE, RecordBatch.HEADER_BYTES);
        List<Copy> copies = take(copiesMax);
        if (!copies.isEmpty()) {
            long nowMs = context.clock().millis();
            copies.forEach(copy -> builder.append(nowMs, null, copy.body().duplicate(), copy.headers()));
            new Batch(copies, builder).start();
        }
    }

    private synchronized List<Copy> take(int max) {
        List<Copy> copies = new ArrayList<>();
        for (long bytes = 0; !waiting.isEmpty() && copies.size() < Math.min(max, BATCH_RECORDS_MAX); ) {
            bytes += RecordBatchBuilder.recordBytesMax(
                    null, waiting.element().body(), waiting.element().headers());
            if (bytes > Math.min(BATCH_BYTES_MAX, context.batchBytesMax() / 2) && !copies.isEmpty()) {
                break;
            }
            copies.add(waiting.remove());
        }
        sending = !copies.isEmpty();
        return copies;
    }

    private synchronized void putBack(List<Copy> copies) {
        for (int i = copies.size() - 1; i >= 0; i--) {
            waiting.addFirst(copies.get(i));
        }
    }

    /** One batch, until it is stored or has failed. */
    private final class Batch {
        private final List<Copy> copies;
        private final RecordBatchBuilder builder;
        private final int chargedBytes;
        private final long sinceNs;
        private ByteString bytes = ByteString.EMPTY;

        /** Whether an attempt may have stored it, after which its sequence numbers fit no other batch. */
        private boolean inDoubt;

        Batch(List<Copy> copies, RecordBatchBuilder builder) {
            this.copies = copies;
            this.builder = builder;
            this.chargedBytes = builder.sizeInBytes();
            this.sinceNs = copies.get(0).sinceNs();
        }

        void start() {
            batches.charge(chargedBytes);
            send();
        }

        private void send() {
            if (producer == null && queue instanceof QueueRef.Replicated) {
                then(context.producerIds().allocate(AmqpContext.BROKER), allocated -> {
                    producer = allocated;
                    sequence = 0;
                    send();
                });
                return;
            }
            if (bytes.isEmpty()) {
                if (producer != null) {
                    builder.producer(producer.producerId(), (short) producer.epoch(), sequence);
                }
                bytes = UnsafeByteOperations.unsafeWrap(builder.build());
            }
            then(client.attempt(queue, QueueClient.request(queue).setAppend(bytes)), this::responded);
        }

        private <T> void then(CompletableFuture<T> step, Consumer<T> next) {
            Completions.whenDone(
                    step,
                    (result, failure) -> context.rounds().execute(() -> {
                        if (failure == null) {
                            next.accept(result);
                        } else {
                            failed(ErrorMapping.toBrokerException(failure));
                        }
                    }));
        }

        private void responded(AmqpResponse response) {
            if (!response.hasRoom()) {
                inDoubt = false;
                sequence = (sequence + copies.size()) & Integer.MAX_VALUE;
                end(null);
            } else if (response.getRoom() > 0 && !inDoubt) {
                rebuild((int) response.getRoom());
            } else {
                end(new QueueFullException(queue.name()));
            }
        }

        private void failed(BrokerException cause) {
            ErrorCode code = cause.code();
            inDoubt |= code.kind() == ErrorCode.Kind.UNKNOWN_OUTCOME;
            if (code == ErrorCode.DISK_FULL) {
                blockedNs = context.nowNs();
                copies.forEach(copy -> copy.onBlocked().accept("low on disk space", copy.stored()));
            }
            if (isOverdue() && code.kind() != ErrorCode.Kind.NOT_FOUND) {
                end(cause);
            } else if (code == ErrorCode.UNKNOWN_PRODUCER_ID || code == ErrorCode.OUT_OF_ORDER_SEQUENCE) {
                producer = null;
                rebuild(copies.size());
            } else if (code == ErrorCode.MESSAGE_TOO_LARGE && copies.size() > 1) {
                rebuild(copies.size() / 2);
            } else if (client.isTransient(queue, cause)) {
                client.afterPause(sinceNs, this::send);
            } else {
                end(code.kind() == ErrorCode.Kind.NOT_FOUND ? null : cause); // a deleted queue is owed no copy
            }
        }

        /** The time for which the disks were full does not count. */
        private boolean isOverdue() {
            return client.isOverdue(sinceNs) && (context.stopping().getAsBoolean() || client.isOverdue(blockedNs));
        }

        private void rebuild(int copiesMax) {
            putBack(copies);
            batches.release(chargedBytes);
            sendNext(copiesMax);
        }

        private void end(@Nullable BrokerException failure) {
            if (inDoubt) {
                producer = null;
            }
            for (Copy copy : copies) {
                if (failure == null) {
                    copy.stored().complete(null);
                } else {
                    copy.stored().completeExceptionally(failure);
                }
            }
            batches.release(chargedBytes);
            sendNext(Integer.MAX_VALUE);
        }
    }
}
