package io.gq.core.queue;

import io.gq.core.Tags;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.Debounce;
import io.gq.core.record.RecordHeader;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * What a stored job's headers specify.
 *
 * @param headers the application's own
 * @param timeout zero for the worker's default
 * @param backoff empty for the queue's
 * @param timeToLive zero for none
 */
public record JobOptions(
        JobFormat format,
        List<String> tags,
        Map<String, String> headers,
        Duration timeout,
        OptionalInt attemptsMax,
        List<Duration> backoff,
        Duration timeToLive,
        @Nullable Debounce debounce) {

    public static final JobOptions NONE = of(List.of());

    /** Describes a job that is not debounced. */
    public JobOptions(
            JobFormat format,
            List<String> tags,
            Map<String, String> headers,
            Duration timeout,
            OptionalInt attemptsMax,
            List<Duration> backoff,
            Duration timeToLive) {
        this(format, tags, headers, timeout, attemptsMax, backoff, timeToLive, null);
    }

    public static JobOptions of(List<RecordHeader> stored) {
        BrokerHeaders broker = BrokerHeaders.orNone(stored);
        return new JobOptions(
                JobFormat.of(stored),
                Tags.in(broker.tags()),
                JobExtras.headersOf(stored),
                JobEncoding.timeoutOf(stored),
                broker.attemptsMax(),
                broker.retryMs().stream().map(Duration::ofMillis).toList(),
                Duration.ofMillis(broker.timeToLiveMs().orElse(0)),
                Debounce.in(stored).orElse(null));
    }
}
