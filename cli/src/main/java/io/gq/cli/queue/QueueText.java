package io.gq.cli.queue;

import io.gq.cli.support.Amounts;
import io.gq.cli.support.JsonObject;
import io.gq.cli.support.Values;
import io.gq.client.queue.QueueDepth;
import io.gq.client.queue.QueueDescription;
import io.gq.core.QueueLimits;
import io.gq.core.QueueRange;
import io.gq.core.amqp.QueueRules;
import io.gq.core.queue.QueueConfig;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;

/** Queues, as JSON and as text. */
final class QueueText {

    private QueueText() {}

    static JsonObject json(QueueDescription queue) {
        return JsonObject.of("name", queue.name())
                .with("topic", queue.topic())
                .with("partitions", queue.partitions())
                .with("lease_ms", queue.lease().toMillis())
                .with("max_attempts", queue.attemptsMax())
                .with("retry_ms", queue.retryFirst().toMillis())
                .with("retry_max_ms", queue.retryMax().toMillis())
                .with(
                        "retries_ms",
                        queue.retries().stream().map(Duration::toMillis).toList())
                .with("hold_ms", queue.hold().toMillis())
                .with("dead_letters", queue.deadLetterTopic())
                .with("order", queue.byKey() ? "key" : "none")
                .with("priorities", queue.priorities())
                .with("jobs", queue.jobs())
                .with("running_max", queue.limits().running())
                .with("rate", queue.limits().rate().toString())
                .with("key_running_max", queue.limits().keyRunning())
                .with("key_rate", queue.limits().keyRate().toString())
                .with("paused", queue.paused())
                .with("from_time_ms", queue.range().fromMs().orElse(null))
                .with("to_time_ms", queue.range().toMs().orElse(null))
                .with("config", QueueConfig.withDefaults(queue.config()));
    }

    static String of(QueueDescription queue) {
        return (queue.jobs() ? "job queue " : "queue ") + queue.name() + " over topic " + queue.topic()
                + of(queue.range()) + ": lease "
                + Values.text(queue.lease()) + ", "
                + (QueueConfig.hasUnlimitedAttempts(queue.config())
                        ? "unlimited attempts"
                        : Amounts.count(queue.attemptsMax(), "attempt"))
                + ", backoff " + retries(queue) + ", " + deadLetters(queue)
                + (queue.byKey() ? "; ordered by key" : "")
                + (queue.priorities() ? "; by priority" : "")
                + (queue.hold().isZero() ? "" : "; holds records for " + Values.text(queue.hold()))
                + limits(queue.limits()) + config(queue) + (queue.paused() ? "; PAUSED" : "") + "\n";
    }

    private static String deadLetters(QueueDescription queue) {
        if (!QueueConfig.discardsDeadLetters(queue.config())) {
            return "dead letters in " + queue.deadLetterTopic();
        }
        return new QueueRules(queue.config()).deadLetterExchange() == null
                ? "dead records are discarded"
                : "dead records go to its dead-letter exchange";
    }

    /** Continues a phrase that names the topic. */
    static String of(QueueRange range) {
        return range.any()
                ? " from " + range.from().map(Instant::toString).orElse("the beginning")
                        + range.to().map(time -> " to " + time).orElse(" on")
                : "";
    }

    /** The line that reports how far a backfill is. */
    static String progress(Collection<QueueDepth> partitions) {
        long done = partitions.stream().mapToLong(QueueDepth::acknowledged).sum();
        long dead = partitions.stream()
                .mapToLong(depth -> depth.deadLetters() - depth.dead())
                .sum();
        long open = partitions.stream()
                .mapToLong(depth -> depth.ready() + depth.leased() + depth.waiting() + depth.dead())
                .sum();
        String counts = Amounts.count(done, "record") + " done, " + Amounts.count(dead, "dead letter");
        return partitions.stream().allMatch(QueueDepth::finished)
                ? "backfill finished: " + counts + "\n"
                : "backfill at " + 100 * (done + dead) / Math.max(1, done + dead + open) + " %: " + counts + ", "
                        + Amounts.count(open, "record") + " left\n";
    }

    private static String limits(QueueLimits limits) {
        List<String> parts = new ArrayList<>();
        if (limits.running() > 0) {
            parts.add(limits.running() + " at a time");
        }
        if (limits.rate().limits()) {
            parts.add(limits.rate().toString());
        }
        if (limits.keyRunning() > 0) {
            parts.add(limits.keyRunning() + " at a time per key");
        }
        if (limits.keyRate().limits()) {
            parts.add(limits.keyRate() + " per key");
        }
        return parts.isEmpty() ? "" : "; at most " + String.join(", ", parts);
    }

    private static String config(QueueDescription queue) {
        return queue.policy().config().entrySet().stream()
                .map(setting -> "; " + setting)
                .collect(Collectors.joining());
    }

    private static String retries(QueueDescription queue) {
        return queue.retries().isEmpty()
                ? Values.text(queue.retryFirst()) + " to " + Values.text(queue.retryMax())
                : queue.retries().stream().map(Values::text).collect(Collectors.joining(", "));
    }

    static JsonObject json(QueueDepth depth) {
        return JsonObject.of("ready", depth.ready())
                .with("leased", depth.leased())
                .with("waiting", depth.waiting())
                .with("dead", depth.dead())
                .with("acknowledged", depth.acknowledged())
                .with("buried", depth.buried())
                .with("oldest_ms", depth.oldest().toMillis())
                .with("delayed", depth.delayed())
                .with("dead_letters", depth.deadLetters())
                .with("cancelled", depth.cancelled())
                .with("finished", depth.finished());
    }
}
