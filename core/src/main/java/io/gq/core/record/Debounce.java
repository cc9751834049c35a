package io.gq.core.record;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Makes a job supersede the job with the same key and type that has not started yet.
 *
 * @param waitMs how long the job waits for a newer one
 * @param maxMs how long after the first job of the series the wait ends at the latest
 */
public record Debounce(long waitMs, OptionalLong maxMs) {

    public static final String WAIT = "gq-debounce";
    public static final String MAX = "gq-debounce-max";

    /** @throws IllegalArgumentException if a time is out of range */
    public Debounce {
        checkRange("debounce_ms", waitMs, 0);
        if (maxMs.isPresent()) {
            checkRange("debounce_max_ms", maxMs.getAsLong(), waitMs);
        }
    }

    private static void checkRange(String field, long timeMs, long minMs) {
        if (timeMs < minMs || timeMs > BrokerHeaders.TIME_MS_MAX) {
            throw new IllegalArgumentException(
                    field + ": " + timeMs + " (expected: " + minMs + " to " + BrokerHeaders.TIME_MS_MAX + ", a year)");
        }
    }

    public static boolean isHeader(String key) {
        return key.equals(WAIT) || key.equals(MAX);
    }

    /** Reads the headers of a stored record, and ignores invalid ones, which an earlier version may have accepted. */
    public static Optional<Debounce> in(List<RecordHeader> headers) {
        try {
            return parse(headers);
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /**
     * Checks the headers of a record that is being produced.
     *
     * @throws IllegalArgumentException naming the header, its value and the expectation
     */
    public static void check(Record record, BrokerHeaders options) {
        Optional<Debounce> debounce = parse(record.headers());
        if (debounce.isPresent() && (options.id().isEmpty() || record.key() == null || options.delayed())) {
            throw BrokerHeaders.refused(
                    WAIT,
                    Long.toString(debounce.get().waitMs()),
                    "a job with an id and a key that is neither delayed nor recurring");
        }
    }

    private static Optional<Debounce> parse(List<RecordHeader> headers) {
        boolean present = false;
        for (RecordHeader header : headers) {
            present |= isHeader(header.key());
        }
        if (!present) {
            return Optional.empty();
        }
        long waitMs = BrokerHeaders.number(WAIT, RecordHeaders.lastText(headers, WAIT), 0, BrokerHeaders.TIME_MS_MAX);
        String max = RecordHeaders.lastText(headers, MAX);
        return Optional.of(new Debounce(
                waitMs,
                max.isEmpty()
                        ? OptionalLong.empty()
                        : OptionalLong.of(BrokerHeaders.number(MAX, max, waitMs, BrokerHeaders.TIME_MS_MAX))));
    }

    public List<RecordHeader> headers() {
        List<RecordHeader> headers = new ArrayList<>();
        headers.add(new RecordHeader(WAIT, UTF_8.encode(Long.toString(waitMs))));
        maxMs.ifPresent(timeMs -> headers.add(new RecordHeader(MAX, UTF_8.encode(Long.toString(timeMs)))));
        return headers;
    }
}
