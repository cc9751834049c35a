package io.gq.cli.records;

import io.gq.cli.support.UsageException;
import io.gq.cli.support.Values;
import io.gq.client.producer.ProducerRecord;
import io.gq.core.record.BrokerHeaders;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** What every record of {@code gq produce} asks of the broker. */
final class AskOptions {

    @Option(
            names = "--delay",
            paramLabel = "TIME",
            description = "Deliver the records this long after the broker receives them. At most 366 days.")
    @Nullable
    Duration delay;

    @Option(
            names = "--deliver-at",
            paramLabel = "TIME",
            description = "Deliver the records at this time: 2026-01-31T12:00 (local time unless a zone is"
                    + " given) or Unix time in milliseconds. A time in the past delivers immediately.")
    @Nullable
    String deliverAt;

    @Option(
            names = "--ttl",
            paramLabel = "TIME",
            description = "Time to live. After it, queues dead-letter the records instead of delivering them.")
    @Nullable
    Duration timeToLive;

    @Option(
            names = "--priority",
            paramLabel = "0-9",
            description = "Priority of the records. Priority queues deliver higher values first. Default: 0.")
    @Nullable
    Integer priority;

    private static final Duration DELAY_MAX = Duration.ofMillis(BrokerHeaders.TIME_MS_MAX);

    private long deliverAtMs;

    void check() {
        if (delay != null && deliverAt != null) {
            throw new UsageException("--delay and --deliver-at cannot be combined");
        }
        check("--delay", delay);
        check("--ttl", timeToLive);
        if (priority != null && (priority < 0 || priority > BrokerHeaders.PRIORITY_MAX)) {
            throw new UsageException(
                    "--priority: " + priority + " (expected: 0 to " + BrokerHeaders.PRIORITY_MAX + ")");
        }
        if (deliverAt != null) {
            deliverAtMs = Values.time("--deliver-at", deliverAt);
        }
    }

    private static void check(String option, @Nullable Duration time) {
        if (time != null && (time.isZero() || time.compareTo(DELAY_MAX) > 0)) {
            throw new UsageException(
                    option + ": " + Values.text(time) + " (expected: 1ms to " + Values.text(DELAY_MAX) + ")");
        }
    }

    /** After {@link #check}. */
    ProducerRecord ask(ProducerRecord record) {
        ProducerRecord asking = delay == null ? record : record.deliverAfter(delay);
        asking = deliverAt == null ? asking : asking.deliverAt(Instant.ofEpochMilli(deliverAtMs));
        asking = timeToLive == null ? asking : asking.timeToLive(timeToLive);
        return priority == null ? asking : asking.priority(priority);
    }
}
