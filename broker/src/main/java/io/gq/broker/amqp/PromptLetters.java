package io.gq.broker.amqp;

import io.gq.amqp.service.Strand;
import io.gq.controller.image.QueueImage;
import io.gq.core.BrokerException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Passes a replicated queue's dead messages to its dead-letter exchange sooner than the queue's own ticks, which remain the fallback.
 * Applications time their retries with a time to live, and look for a message right after rejecting it. Used in the queue's strand.
 */
final class PromptLetters {

    /** Beyond this, the queue's check every second is precise enough. */
    private static final long TTL_MS_MAX = 60_000;

    /** Messages share a timer within this fraction of their time to live, which bounds the number of timers. */
    private static final int SLOTS_PER_TTL = 32;

    private static final long SLOT_MS_MIN = 8;
    private static final Duration POLL = Duration.ofMillis(2);
    private static final Duration WAIT_MAX = Duration.ofMillis(500);

    private final AmqpContext context;
    private final Strand strand;
    private final QueueImage queue;
    private final Set<Long> timersMs = new HashSet<>();
    private CompletableFuture<Void> passed = CompletableFuture.completedFuture(null);

    PromptLetters(AmqpContext context, Strand strand, QueueImage queue) {
        this.context = context;
        this.strand = strand;
        this.queue = queue;
    }

    /** For a message that has just been stored. */
    void expireAfter(long ttlMs) {
        long nowMs = TimeUnit.NANOSECONDS.toMillis(context.nowNs());
        long slotMs = Math.max(SLOT_MS_MIN, Long.highestOneBit(ttlMs / SLOTS_PER_TTL));
        long dueMs = (Math.floorDiv(nowMs + ttlMs + 1, slotMs) + 1) * slotMs;
        if (ttlMs <= TTL_MS_MAX && timersMs.add(dueMs)) {
            later(Duration.ofMillis(dueMs - nowMs), () -> {
                timersMs.remove(dueMs);
                var unused = CompletableFuture.completedFuture(queue)
                        .thenCompose(context.queues()::expire)
                        .thenComposeAsync(expired -> pass(), strand);
            });
        }
    }

    /** Completes when no dead message is left, or after a short time, because a target may be unavailable. Never fails. */
    CompletableFuture<Void> pass() {
        if (passed.isDone()) {
            passed = new CompletableFuture<>();
            poll(context.nowNs() + WAIT_MAX.toNanos());
        }
        return passed;
    }

    private void poll(long deadlineNs) {
        if (context.nowNs() - deadlineNs < 0 && startCopying()) {
            later(POLL, () -> poll(deadlineNs));
        } else {
            passed.complete(null);
        }
    }

    private boolean startCopying() {
        try {
            return context.queues().copyDeadRecords(queue);
        } catch (BrokerException e) {
            return false; // the next leader passes them on
        }
    }

    private void later(Duration delay, Runnable task) {
        context.scheduler().after(delay, () -> strand.execute(task));
    }
}
