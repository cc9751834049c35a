package io.gq.core.record;

import io.gq.core.Tags;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * What a record asks of the broker. Any producer can set it, in headers whose values are numbers as text. A batch with such a record says so in its
 * attributes ({@link RecordBatch#asks}), so that no other batch is unpacked for it.
 *
 * @param deliverAtMs readers get it then: milliseconds since 1970
 * @param deliverAfterMs readers get it so long after the broker has it
 * @param repeat readers get it again and again
 * @param timeToLiveMs a queue gives it to no worker later than that, from the record's own time on
 * @param priority of a queue that has priorities: 0, the lowest, to 9
 * @param attemptsMax in place of the queue's own
 * @param retryMs how long it waits after each failure, in place of the queue's own; after the last one named always as long as that
 * @param id of its own: where a topic leaves out what repeats other records, a queue gives out only the first one with an id
 * @param tags that a worker has to have, of a queue with an order; empty: none
 */
public record BrokerHeaders(
        OptionalLong deliverAtMs,
        OptionalLong deliverAfterMs,
        Optional<Repeat> repeat,
        OptionalLong timeToLiveMs,
        int priority,
        OptionalInt attemptsMax,
        List<Long> retryMs,
        Optional<String> id,
        String tags) {

    public static final String DELIVER_AT = "gq-deliver-at";
    public static final String DELIVER_AFTER = "gq-deliver-after";
    /** The field's five: minute, hour, day, month, weekday. */
    public static final String CRON = "gq-cron";
    /** By which a cron expression goes; else UTC. */
    public static final String ZONE = "gq-zone";

    public static final String EVERY = "gq-every";
    public static final String TIME_TO_LIVE = "gq-ttl";
    public static final String PRIORITY = "gq-priority";
    public static final String ATTEMPTS_MAX = "gq-attempts-max";
    public static final String RETRY = "gq-retry";
    public static final String ID = "gq-id";
    /** Such as {@code gpu,eu}. */
    public static final String TAGS = "gq-tags";
    /** Of a dead letter that was sent back: which one it was. */
    public static final String REDRIVEN = "gq-redriven";

    /** A job's type, by which workers select jobs. */
    public static final String JOB_TYPE = "gq-job-type";

    /** With any value: the job replaces a cancelled job that has the same key and id. */
    public static final String REPLACE = "gq-replace";

    public static final int PRIORITY_MAX = 9;
    public static final int ATTEMPTS_MAX_MAX = 1_000;
    /** Of every time here. */
    public static final long TIME_MS_MAX = 366L * 24 * 60 * 60 * 1000;

    /** The due time of a paused schedule and of a batch's completion job: the end of the year 9999. */
    public static final long NEVER_MS = 253_402_300_799_000L;

    public static final int ID_MAX = 255;

    /** Leaves room for the due time, which each firing adds to the id. */
    private static final int RECURRING_ID_MAX = 230;

    private static final int RETRIES_MAX = 100;
    private static final int SHOWN_MAX = 40;
    private static final String PREFIX = "gq-";
    /** Larger than every time that can be meant. */
    private static final long EPOCH_MS_MAX = 1L << 53;

    public static final BrokerHeaders NONE = new BrokerHeaders(
            OptionalLong.empty(),
            OptionalLong.empty(),
            Optional.empty(),
            OptionalLong.empty(),
            0,
            OptionalInt.empty(),
            List.of(),
            Optional.empty(),
            "");

    public BrokerHeaders {
        retryMs = List.copyOf(retryMs);
    }

    /** Readers get the record later. */
    public boolean delayed() {
        return deliverAtMs.isPresent() || deliverAfterMs.isPresent() || repeat.isPresent();
    }

    /** When readers get it. */
    public long dueMs(long nowMs) {
        return deliverAtMs.orElse(nowMs + deliverAfterMs.orElse(0));
    }

    /** Whether one of the headers asks for a later delivery. */
    public static boolean delay(List<RecordHeader> headers) {
        for (RecordHeader header : headers) {
            if (delays(header) || repeats(header)) {
                return true;
            }
        }
        return false;
    }

    static boolean delays(RecordHeader header) {
        return header.key().equals(DELIVER_AT) || header.key().equals(DELIVER_AFTER);
    }

    static boolean repeats(RecordHeader header) {
        return header.key().equals(CRON)
                || header.key().equals(ZONE)
                || header.key().equals(EVERY);
    }

    /** Whether it is one of them. */
    public static boolean is(String key) {
        return key.startsWith(PREFIX)
                && switch (key) {
                    case DELIVER_AT,
                            DELIVER_AFTER,
                            CRON,
                            ZONE,
                            EVERY,
                            TIME_TO_LIVE,
                            PRIORITY,
                            ATTEMPTS_MAX,
                            RETRY,
                            ID,
                            TAGS,
                            Debounce.WAIT,
                            Debounce.MAX -> true;
                    default -> false;
                };
    }

    /**
     * Reads them; of two with one name the last one counts.
     *
     * @throws IllegalArgumentException naming header, value and expectation
     */
    public static BrokerHeaders of(List<RecordHeader> headers) {
        Map<String, String> given = new HashMap<>();
        for (RecordHeader header : headers) {
            if (is(header.key())) {
                given.put(header.key(), boundedText(header));
            }
        }
        if (given.isEmpty()) {
            return NONE;
        }
        if (given.containsKey(DELIVER_AT) && given.containsKey(DELIVER_AFTER)) {
            throw new IllegalArgumentException(
                    "headers: " + DELIVER_AT + " and " + DELIVER_AFTER + " (expected: one of them)");
        }
        Optional<Repeat> repeat = Repeat.of(given);
        Optional<String> id = Optional.ofNullable(given.get(ID));
        if (id.isPresent() && (id.get().isEmpty() || id.get().length() > ID_MAX)) {
            throw refused(ID, id.get(), "1 to " + ID_MAX + " characters");
        }
        if (id.isPresent() && id.get().indexOf('\uFFFD') >= 0) {
            throw refused(ID, id.get(), "text in UTF-8");
        }
        if (id.isPresent() && repeat.isPresent() && id.get().length() > RECURRING_ID_MAX) {
            throw refused(ID, id.get(), "at most " + RECURRING_ID_MAX + " characters for a recurring job");
        }
        OptionalLong attempts = number(given, ATTEMPTS_MAX, 1, ATTEMPTS_MAX_MAX);
        return new BrokerHeaders(
                number(given, DELIVER_AT, 0, EPOCH_MS_MAX),
                number(given, DELIVER_AFTER, 0, TIME_MS_MAX),
                repeat,
                number(given, TIME_TO_LIVE, 1, TIME_MS_MAX),
                (int) number(given, PRIORITY, 0, PRIORITY_MAX).orElse(0),
                attempts.isPresent() ? OptionalInt.of((int) attempts.getAsLong()) : OptionalInt.empty(),
                given.containsKey(RETRY) ? numbers(RETRY, given.get(RETRY)) : List.of(),
                id,
                tags(given.getOrDefault(TAGS, "")));
    }

    /** Like {@link #of}, for a record that is already in the log, whose producer can no longer be told about invalid headers. */
    public static BrokerHeaders orNone(List<RecordHeader> headers) {
        try {
            return of(headers);
        } catch (IllegalArgumentException e) {
            return NONE;
        }
    }

    private static String boundedText(RecordHeader header) {
        ByteBuffer value = header.value();
        if (value != null && value.remaining() > RecordHeaders.TEXT_BYTES_MAX) {
            throw new IllegalArgumentException("header " + header.key() + ": " + value.remaining()
                    + " bytes (expected: <= " + RecordHeaders.TEXT_BYTES_MAX + ")");
        }
        return text(value);
    }

    private static String tags(String text) {
        try {
            return Tags.text(Tags.in(text));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("header " + TAGS + ": " + e.getMessage(), e);
        }
    }

    static OptionalLong number(Map<String, String> given, String key, long min, long max) {
        String text = given.get(key);
        return text == null ? OptionalLong.empty() : OptionalLong.of(number(key, text, min, max));
    }

    private static List<Long> numbers(String key, String text) {
        String[] parts = text.split(",", -1);
        if (parts.length > RETRIES_MAX) {
            throw new IllegalArgumentException(
                    "header " + key + ": " + parts.length + " times (expected: at most " + RETRIES_MAX + ")");
        }
        List<Long> numbers = new ArrayList<>();
        for (String part : parts) {
            numbers.add(number(key, part.strip(), 0, TIME_MS_MAX));
        }
        return numbers;
    }

    static long number(String key, String text, long min, long max) {
        try {
            long number = Long.parseLong(text);
            if (number >= min && number <= max) {
                return number;
            }
        } catch (NumberFormatException e) {
            // said below
        }
        throw refused(key, text, "a number from " + min + " to " + max);
    }

    static IllegalArgumentException refused(String key, String text, String expected) {
        String shown = text.length() <= SHOWN_MAX ? text : text.substring(0, SHOWN_MAX) + "...";
        return new IllegalArgumentException("header " + key + ": '" + shown + "' (expected: " + expected + ")");
    }

    /** Decodes the value of a header; empty for null. */
    public static String text(@Nullable ByteBuffer value) {
        return value == null
                ? ""
                : StandardCharsets.UTF_8.decode(value.duplicate()).toString();
    }
}
