package io.gq.cli.queue;

import io.gq.cli.support.Values;
import io.gq.client.queue.QueueDepth;
import io.gq.client.queue.QueueDescription;
import io.gq.core.QueueLimits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Queues, as JSON and as text. */
final class QueueText {

    private QueueText() {}

    static Map<String, Object> json(QueueDescription queue) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("name", queue.name());
        json.put("topic", queue.topic());
        json.put("partitions", queue.partitions());
        json.put("lease_ms", queue.lease().toMillis());
        json.put("max_attempts", queue.attemptsMax());
        json.put("retry_ms", queue.retryFirst().toMillis());
        json.put("retry_max_ms", queue.retryMax().toMillis());
        json.put("retries_ms", queue.retries().stream().map(Duration::toMillis).toList());
        json.put("hold_ms", queue.hold().toMillis());
        json.put("dead_letters", queue.deadLetterTopic());
        json.put("order", queue.byKey() ? "key" : "none");
        json.put("priorities", queue.priorities());
        json.put("jobs", queue.jobs());
        json.put("running_max", queue.limits().running());
        json.put("rate", queue.limits().rate().toString());
        json.put("key_running_max", queue.limits().keyRunning());
        json.put("key_rate", queue.limits().keyRate().toString());
        json.put("paused", queue.paused());
        return json;
    }

    static String of(QueueDescription queue) {
        return (queue.jobs() ? "job queue " : "queue ") + queue.name() + " over topic " + queue.topic() + ": lease "
                + Values.text(queue.lease()) + ", "
                + queue.attemptsMax() + " attempts, backoff " + retries(queue) + ", dead letters in "
                + queue.deadLetterTopic()
                + (queue.byKey() ? "; ordered by key" : "")
                + (queue.priorities() ? "; by priority" : "")
                + (queue.hold().isZero() ? "" : "; holds records for " + Values.text(queue.hold()))
                + limits(queue.limits()) + (queue.paused() ? "; PAUSED" : "") + "\n";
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

    private static String retries(QueueDescription queue) {
        return queue.retries().isEmpty()
                ? Values.text(queue.retryFirst()) + " to " + Values.text(queue.retryMax())
                : queue.retries().stream().map(Values::text).collect(Collectors.joining(", "));
    }

    static Map<String, Object> json(QueueDepth depth) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("ready", depth.ready());
        json.put("leased", depth.leased());
        json.put("waiting", depth.waiting());
        json.put("dead", depth.dead());
        json.put("acknowledged", depth.acknowledged());
        json.put("buried", depth.buried());
        json.put("oldest_ms", depth.oldest().toMillis());
        json.put("delayed", depth.delayed());
        json.put("dead_letters", depth.deadLetters());
        json.put("cancelled", depth.cancelled());
        return json;
    }
}
