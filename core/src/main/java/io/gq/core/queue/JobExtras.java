package io.gq.core.queue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gq.core.record.BatchHeaders;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.RecordHeader;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * The fields of a job that most jobs leave out.
 *
 * @param runAtMs the wall time before which the job does not start
 * @param headers the application's own, such as {@code traceparent}
 * @param batch the batch that counts the job, or empty
 * @param afterBatch the batch whose completion job this is, or empty
 */
public record JobExtras(OptionalLong runAtMs, Map<String, String> headers, String batch, String afterBatch) {

    public static final JobExtras NONE = new JobExtras(OptionalLong.empty(), Map.of(), "", "");
    public static final int HEADERS_MAX = 100;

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
