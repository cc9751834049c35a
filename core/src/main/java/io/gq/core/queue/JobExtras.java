package io.gq.core.queue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gq.core.record.BatchHeaders;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.Debounce;
import io.gq.core.record.RecordHeader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The fields of a job that most jobs leave out.
 *
 * @param runAtMs the wall time before which the job does not start
 * @param headers the application's own, such as {@code traceparent}
 * @param batch the batch that counts the job, or empty
 * @param afterBatch the batch whose completion job this is, or empty
 * @param format of the payload
 * @param backoff the delay after each failure, of which the last one repeats; empty for the queue's
 * @param timeToLive how long after its due time an attempt may still start; zero for no limit
 * @param debounce null unless the job supersedes an earlier one
 */
public record JobExtras(
        OptionalLong runAtMs,
        Map<String, String> headers,
        String batch,
        String afterBatch,
        JobFormat format,
        List<Duration> backoff,
        Duration timeToLive,
        @Nullable Debounce debounce) {

    public static final JobExtras NONE = new JobExtras(OptionalLong.empty(), Map.of(), "", "");
    public static final int HEADERS_MAX = 100;
    public static final int BACKOFFS_MAX = 20;

    private static final String RESERVED_PREFIX = "gq-";

    /** Smaller values are most likely seconds, and would run the job immediately. */
    private static final long RUN_AT_MS_MIN = 100_000_000_000L;

    /** @throws IllegalArgumentException if a field is invalid */
    public JobExtras {
        if (runAtMs.isPresent()
                && (runAtMs.getAsLong() < RUN_AT_MS_MIN || runAtMs.getAsLong() >= BrokerHeaders.NEVER_MS)) {
            throw new IllegalArgumentException(
                    "run_at_ms: " + runAtMs.getAsLong() + " (expected: milliseconds since 1970, at most a year ahead)");
        }
        if (headers.size() > HEADERS_MAX) {
            throw new IllegalArgumentException(
                    "number of headers: " + headers.size() + " (expected: <= " + HEADERS_MAX + ")");
        }
        for (String name : headers.keySet()) {
            if (name.isEmpty() || name.startsWith(RESERVED_PREFIX)) {
                throw new IllegalArgumentException("headers: '" + name.substring(0, Math.min(60, name.length()))
                        + "' (expected: a name that is not empty and does not start with " + RESERVED_PREFIX + ")");
            }
        }
        headers = headers.isEmpty() ? Map.of() : Collections.unmodifiableMap(new LinkedHashMap<>(headers));
        if (!batch.isEmpty()) {
            BatchHeaders.checkName(batch);
        }
        if (!afterBatch.isEmpty() && BatchHeaders.checkName(afterBatch).equals(batch)) {
            throw new IllegalArgumentException("A completion job cannot belong to the batch that it waits for.");
        }
        if (backoff.size() > BACKOFFS_MAX) {
            throw new IllegalArgumentException(
                    "backoff_ms: " + backoff.size() + " delays (expected: <= " + BACKOFFS_MAX + ")");
        }
        backoff = List.copyOf(backoff);
        backoff.forEach(delay -> JobEncoding.check("backoff_ms", delay));
        JobEncoding.check("ttl_ms", timeToLive);
    }

    /** Describes a job that is not debounced. */
    public JobExtras(
            OptionalLong runAtMs,
            Map<String, String> headers,
            String batch,
            String afterBatch,
            JobFormat format,
            List<Duration> backoff,
            Duration timeToLive) {
        this(runAtMs, headers, batch, afterBatch, format, backoff, timeToLive, null);
    }

    /** Describes an unmarked job with the queue's backoff and no expiry. */
    public JobExtras(OptionalLong runAtMs, Map<String, String> headers, String batch, String afterBatch) {
        this(runAtMs, headers, batch, afterBatch, JobFormat.UNMARKED, List.of(), Duration.ZERO);
    }

    public JobExtras withFormat(JobFormat other) {
        return new JobExtras(runAtMs, headers, batch, afterBatch, other, backoff, timeToLive, debounce);
    }

    public JobExtras withBackoff(List<Duration> delays) {
        return new JobExtras(runAtMs, headers, batch, afterBatch, format, delays, timeToLive, debounce);
    }

    public JobExtras withTimeToLive(Duration time) {
        return new JobExtras(runAtMs, headers, batch, afterBatch, format, backoff, time, debounce);
    }

    public JobExtras withDebounce(@Nullable Debounce other) {
        return new JobExtras(runAtMs, headers, batch, afterBatch, format, backoff, timeToLive, other);
    }

    /** Returns the headers of a stored job that the application has set. */
    public static Map<String, String> headersOf(List<RecordHeader> stored) {
        Map<String, String> own = new LinkedHashMap<>();
        for (RecordHeader header : stored) {
            if (!header.key().startsWith(RESERVED_PREFIX)) {
                own.put(header.key(), BrokerHeaders.text(header.value()));
            }
        }
        return Collections.unmodifiableMap(own);
    }

    /** Whether the job needs {@link io.gq.core.Feature#JOB_BATCHES}. */
    public boolean usesBatches() {
        return !batch.isEmpty() || !afterBatch.isEmpty();
    }

    List<RecordHeader> encode() {
        List<RecordHeader> encoded = new ArrayList<>();
        headers.forEach((name, value) -> encoded.add(header(name, value)));
        runAtMs.ifPresent(timeMs -> encoded.add(header(BrokerHeaders.DELIVER_AT, timeMs)));
        if (format != JobFormat.UNMARKED) {
            encoded.add(header(JobFormat.HEADER, format.label()));
        }
        if (!backoff.isEmpty()) {
            encoded.add(header(
                    BrokerHeaders.RETRY,
                    backoff.stream()
                            .map(delay -> Long.toString(delay.toMillis()))
                            .collect(Collectors.joining(","))));
        }
        if (!timeToLive.isZero()) {
            encoded.add(header(BrokerHeaders.TIME_TO_LIVE, Math.max(1, timeToLive.toMillis())));
        }
        if (debounce != null) {
            encoded.addAll(debounce.headers());
        }
        if (!batch.isEmpty()) {
            encoded.add(header(BatchHeaders.MEMBER, batch));
        }
        if (!afterBatch.isEmpty()) {
            // A broker that does not know batches rejects this time, instead of delivering the job too early.
            encoded.add(header(BrokerHeaders.DELIVER_AT, BrokerHeaders.NEVER_MS));
            encoded.add(header(BatchHeaders.AWAITED, afterBatch));
        }
        return encoded;
    }

    private static RecordHeader header(String name, Object value) {
        return new RecordHeader(name, UTF_8.encode(value.toString()));
    }
}
