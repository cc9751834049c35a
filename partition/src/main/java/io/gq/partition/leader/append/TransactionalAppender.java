package io.gq.partition.leader.append;

import io.gq.core.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Passes each producer's transactional batches to the appender in order. The first batch of a transaction waits until the coordinator has
 * confirmed it, and later ones wait behind it. Thread-safe.
 *
 * <p>A confirmation is used only if no marker of that producer arrived while it was requested. Otherwise the batch could land behind the
 * marker of its own transaction, which would then never end.
 */
final class TransactionalAppender {

    private record Waiting(
            ByteBuffer batch,
            String transactionalId,
            Supplier<CompletableFuture<Long>> confirm,
            CompletableFuture<Appended> result) {

        RecordBatch header() {
            return RecordBatch.at(batch, batch.position());
        }
    }

    private final AppendPipeline pipeline;

    /** A producer has an entry while one thread or callback works on the first of its batches. */
    private final Map<Long, Deque<Waiting>> producers = new HashMap<>();

    TransactionalAppender(AppendPipeline pipeline) {
        this.pipeline = pipeline;
    }

    CompletableFuture<Appended> append(
            ByteBuffer batch, String transactionalId, Supplier<CompletableFuture<Long>> confirm) {
        Waiting waiting = new Waiting(batch, transactionalId, confirm, new CompletableFuture<>());
        boolean first;
        synchronized (this) {
            Deque<Waiting> queue = producers.computeIfAbsent(waiting.header().producerId(), id -> new ArrayDeque<>(2));
            first = queue.isEmpty();
            queue.add(waiting);
        }
        if (first) {
            drain(waiting);
        }
        return waiting.result();
    }

    private void drain(@Nullable Waiting first) {
        Waiting head = first;
        while (head != null) {
            CompletableFuture<Long> number = number(head);
            if (!number.isDone()) {
                Waiting confirming = head;
                var unused = number.whenComplete((n, failure) -> drain(confirmed(confirming, n, failure)));
                return;
            }
            Waiting ready = head;
            head = number.handle((n, failure) -> confirmed(ready, n, failure)).join();
        }
    }

    private CompletableFuture<Long> number(Waiting head) {
        return pipeline.admit(head.header())
                .thenCompose(open -> open.isPresent()
                        ? CompletableFuture.completedFuture(open.getAsLong())
                        : head.confirm().get());
    }

    /** Returns the batch to work on next, which is the same one if its confirmation is outdated. */
    private @Nullable Waiting confirmed(Waiting head, @Nullable Long number, @Nullable Throwable failure) {
        if (number == null) {
            return reject(head, failure);
        }
        CompletableFuture<Appended> appended;
        try {
            appended = pipeline.appendAdmitted(head.batch(), head.transactionalId(), number);
        } catch (RuntimeException e) {
            return reject(head, e);
        }
        if (appended == null) {
            return head;
        }
        Waiting next = remove(head, new ArrayList<>(1), false);
        var unused = appended.whenComplete((result, cause) -> {
            if (cause == null) {
                head.result().complete(result);
            } else {
                head.result().completeExceptionally(cause);
            }
        });
        return next;
    }

    /** Rejects the later batches of the epoch for the same reason, which is more useful than a gap in their sequences. */
    private @Nullable Waiting reject(Waiting head, @Nullable Throwable failure) {
        pipeline.release(head.header().producerId());
        List<Waiting> rejected = new ArrayList<>();
        Waiting next = remove(head, rejected, true);
        rejected.forEach(waiting -> waiting.result().completeExceptionally(failure));
        return next;
    }

    private synchronized @Nullable Waiting remove(Waiting head, List<Waiting> removed, boolean wholeEpoch) {
        RecordBatch header = head.header();
        Deque<Waiting> queue = producers.get(header.producerId());
        do {
            removed.add(queue.remove());
        } while (wholeEpoch && !queue.isEmpty() && queue.peek().header().producerEpoch() == header.producerEpoch());
        if (queue.isEmpty()) {
            producers.remove(header.producerId());
        }
        return queue.peek();
    }
}
