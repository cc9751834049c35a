package io.gq.core.queue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gq.core.Tags;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.RecordHeader;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** How a job is stored in a record, whose value is the payload. The SDK and the REST API share it. */
public record JobEncoding(
        String id,
        @Nullable String key,
        String type,
        Duration timeout,
        Duration delay,
        int priority,
        OptionalInt attemptsMax,
        List<String> tags,
        boolean replace,
        JobExtras extras) {

    /** How long a new job queue remembers a job that has ended. */
    public static final long WINDOW_MS = Duration.ofDays(1).toMillis();

    private static final String TIMEOUT_MS = "gq-job-timeout-ms";
    private static final Duration TIME_MAX = Duration.ofMillis(BrokerHeaders.TIME_MS_MAX);

    /** Describes a job without extras. */
    public JobEncoding(
            String id,
            @Nullable String key,
            String type,
            Duration timeout,
            Duration delay,
            int priority,
            OptionalInt attemptsMax,
            List<String> tags,
            boolean replace) {
        this(id, key, type, timeout, delay, priority, attemptsMax, tags, replace, JobExtras.NONE);
    }

    /** Returns the settings that a job queue's topic needs for this deduplication window. */
    public static Map<String, String> topicConfig(long windowMs) {
        return JobTopics.config(windowMs);
    }

    /** The id of the job that a schedule enqueues for a due time. */
    public static String firingId(String id, long dueMs) {
        return id + "@" + Instant.ofEpochMilli(dueMs);
    }

    /**
     * Returns this job if its fields are within the limits of their headers.
     *
     * @param attemptsName the name of {@code attemptsMax} in the caller's API
     * @throws IllegalArgumentException if a field is out of range
     */
    public JobEncoding validated(String attemptsName) {
        if (id.isEmpty() || id.length() > BrokerHeaders.ID_MAX) {
            throw new IllegalArgumentException(
                    "id: '" + (id.isEmpty() ? "" : id.substring(0, id.offsetByCodePoints(0, 60)) + "...")
                            + "' (expected: 1 to " + BrokerHeaders.ID_MAX + " characters)");
        }
        check("priority", priority, 0, BrokerHeaders.PRIORITY_MAX);
        check(attemptsName, attemptsMax.orElse(1), 1, BrokerHeaders.ATTEMPTS_MAX_MAX);
        check("timeout_ms", timeout);
        check("delay_ms", delay);
        if (extras.runAtMs().isPresent() && !delay.isZero()) {
            throw new IllegalArgumentException("A job can have either delay_ms or run_at_ms.");
        }
        if (!extras.afterBatch().isEmpty()
                && (key != null || !delay.isZero() || extras.runAtMs().isPresent())) {
            throw new IllegalArgumentException("A completion job can have no key, delay_ms or run_at_ms.");
        }
        if (extras.debounce() != null && key == null) {
            throw new IllegalArgumentException("A debounced job needs a key, which names its series.");
        }
        if (extras.debounce() != null && (!delay.isZero() || extras.runAtMs().isPresent())) {
            throw new IllegalArgumentException("A debounced job can have no delay_ms or run_at_ms.");
        }
        return this;
    }

    private static void check(String field, int value, int min, int max) {
        if (value < min || value > max) {
            throw new IllegalArgumentException(field + ": " + value + " (expected: " + min + " to " + max + ")");
        }
    }

    static void check(String field, Duration time) {
        if (time.isNegative() || time.compareTo(TIME_MAX) > 0) {
            throw new IllegalArgumentException(field + ": " + TimeUnit.MILLISECONDS.convert(time) + " (expected: 0 to "
                    + TIME_MAX.toMillis() + ", a year)");
        }
    }

    public ByteBuffer recordKey() {
        return UTF_8.encode(key == null ? id : key);
    }

    public List<RecordHeader> headers() {
        List<RecordHeader> headers = new ArrayList<>();
        add(headers, true, BrokerHeaders.ID, id);
        add(headers, !type.isEmpty(), BrokerHeaders.JOB_TYPE, type);
        add(headers, !timeout.isZero(), TIMEOUT_MS, timeout.toMillis());
        add(headers, !delay.isZero(), BrokerHeaders.DELIVER_AFTER, delay.toMillis());
        add(headers, priority != 0, BrokerHeaders.PRIORITY, priority);
        add(headers, !tags.isEmpty(), BrokerHeaders.TAGS, Tags.text(tags));
        add(headers, replace, BrokerHeaders.REPLACE, true);
        add(headers, attemptsMax.isPresent(), BrokerHeaders.ATTEMPTS_MAX, attemptsMax.orElse(0));
        headers.addAll(extras.encode());
        return headers;
    }

    private static void add(List<RecordHeader> headers, boolean present, String name, Object value) {
        if (present) {
            headers.add(new RecordHeader(name, ByteBuffer.wrap(value.toString().getBytes(UTF_8))));
        }
    }

    /** Returns the text of the last header with the name. */
    public static Optional<String> header(List<RecordHeader> headers, String name) {
        return headers.stream()
                .filter(header -> header.key().equals(name))
                .reduce((first, second) -> second)
                .map(header -> BrokerHeaders.text(header.value()));
    }

    /** Returns a stored job's own timeout, or zero. */
    public static Duration timeoutOf(List<RecordHeader> headers) {
        try {
            return Duration.ofMillis(Long.parseLong(header(headers, TIMEOUT_MS).orElse("0")));
        } catch (NumberFormatException e) {
            return Duration.ZERO;
        }
    }
}
