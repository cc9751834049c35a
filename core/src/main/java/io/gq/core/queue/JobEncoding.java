package io.gq.core.queue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gq.core.Tags;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.RecordHeader;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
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
        boolean replace) {

    /** How long a new job queue remembers a job that has ended. */
    public static final long WINDOW_MS = Duration.ofDays(1).toMillis();

    private static final String TIMEOUT_MS = "gq-job-timeout-ms";

    /** The settings that a job queue's topic needs. */
    public static Map<String, String> topicConfig(long windowMs) {
        return Map.of("deduplication_enabled", "true", "deduplication_window_ms", Long.toString(windowMs));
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
