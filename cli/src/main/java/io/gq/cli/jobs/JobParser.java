package io.gq.cli.jobs;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import io.gq.cli.support.InputText;
import io.gq.cli.support.UsageException;
import io.gq.client.jobs.NewJob;
import io.gq.core.Tags;
import io.gq.core.queue.JobExtras;
import io.gq.core.queue.JobFormat;
import io.gq.core.record.BatchHeaders;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.Debounce;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Parses a JSON array of jobs, or one job after another (JSON Lines), holding one job in memory at a time. */
final class JobParser {

    private static final JsonFactory JSON = JsonFactory.builder()
            .enable(JsonReadFeature.ALLOW_TRAILING_COMMA)
            .disable(JsonFactory.Feature.CHARSET_DETECTION) // byte positions exist only for UTF-8
            .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNumberLength(JobInput.JOB_BYTES_MAX)
                    .build())
            .build();
    /** The properties of NewJob in the REST API. */
    private static final List<String> FIELDS = List.of(
            "id",
            "type",
            "key",
            "payload",
            "payload_base64",
            "priority",
            "delay_ms",
            "run_at_ms",
            "timeout_ms",
            "max_attempts",
            "max_retry",
            "tags",
            "headers",
            "batch",
            "backoff_ms",
            "ttl_ms",
            "debounce_ms",
            "debounce_max_ms",
            "replace");

    private static final int SHOWN_MAX = 60;

    private final String source;
    private final JobInput input;
    private final JsonParser parser;
    private boolean inArray;
    private int line = 1;
    private @Nullable String id;

    /** @param source the input's name in messages */
    JobParser(InputStream in, String source) throws IOException {
        this.source = source;
        this.input = new JobInput(InputText.of(withByteOrderMark(in), notice -> {}));
        this.parser = JSON.createParser(input);
    }

    /** JSON starts with an ASCII character, so a zero in the first two bytes identifies unmarked UTF-16. */
    private static InputStream withByteOrderMark(InputStream in) throws IOException {
        PushbackInputStream stream = new PushbackInputStream(in, 4);
        byte[] start = stream.readNBytes(2);
        stream.unread(start);
        if (start.length == 2 && (start[0] == 0) != (start[1] == 0)) {
            stream.unread("\ufeff".getBytes(start[0] == 0 ? StandardCharsets.UTF_16BE : StandardCharsets.UTF_16LE));
        }
        return stream;
    }

    /** Returns the line on which the last job started. */
    int line() {
        return line;
    }

    /**
     * Returns the next job, or null at the end of the input.
     *
     * @throws UsageException naming the line and field of an error
     */
    @Nullable
    InputJob next() throws IOException {
        id = null;
        try {
            for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
                line = parser.currentTokenLocation().getLineNr();
                input.retainFrom(position());
                if (token == JsonToken.START_OBJECT) {
                    return job();
                }
                if (token != (inArray ? JsonToken.END_ARRAY : JsonToken.START_ARRAY)) {
                    throw invalid("job", "an object such as {\"id\": \"1\"}");
                }
                inArray = !inArray;
            }
            return null;
        } catch (JsonProcessingException e) {
            JsonLocation at = e.getLocation();
            String reason = String.valueOf(e.getOriginalMessage())
                    .replaceFirst(" \\((start marker at|for \\w+ starting at|not recognized as one) .*", "");
            reason = reason.replaceFirst(": enable `.*", "");
            throw error(
                    source,
                    at == null ? line : at.getLineNr(),
                    "invalid JSON: " + reason + " (expected: an array of jobs or one job per line, in UTF-8)");
        } catch (JobInput.TooLargeException e) {
            throw error(
                    source,
                    line,
                    (id == null ? "job" : "job '" + shortened(id) + "'") + ": more than " + JobInput.JOB_BYTES_MAX
                            + " bytes (expected: at most the topic's max_message_size, by default 1 MB)");
        } catch (IllegalArgumentException e) {
            throw error(source, line, String.valueOf(e.getMessage()));
        }
    }

    static UsageException error(String source, int line, String message) {
        return new UsageException(source + ", line " + line + ": " + JobText.oneLine(message));
    }

    private InputJob job() throws IOException {
        byte[] payload = new byte[0];
        String type = "";
        String key = null;
        long timeoutMs = 0;
        long delayMs = 0;
        int priority = 0;
        OptionalInt attempts = OptionalInt.empty();
        List<String> tags = List.of();
        Optional<Instant> runAt = Optional.empty();
        Map<String, String> headers = Map.of();
        String batch = "";
        JobFormat format = JobFormat.UNMARKED;
        List<Duration> backoff = List.of();
        long ttlMs = 0;
        long debounceMs = 0;
        OptionalLong debounceMaxMs = OptionalLong.empty();
        boolean replace = false;
        Set<String> seen = new HashSet<>();
        Set<String> given = new HashSet<>();
        for (String field = parser.nextFieldName(); field != null; field = parser.nextFieldName()) {
            if (!FIELDS.contains(field)) {
                throw new IllegalArgumentException(
                        shortened(field) + ": unknown field (expected: " + String.join(", ", FIELDS) + ")");
            }
            if (!seen.add(field)) {
                throw new IllegalArgumentException("The field " + field + " appears twice.");
            }
            if (parser.nextToken() == JsonToken.VALUE_NULL) {
                continue;
            }
            given.add(field);
            switch (field) {
                case "id" -> id = id();
                case "payload" -> {
                    format = parser.hasToken(JsonToken.VALUE_STRING) ? JobFormat.TEXT : JobFormat.JSON;
                    payload = payload();
                }
                case "payload_base64" -> {
                    format = JobFormat.BYTES;
                    payload = base64(field);
                }
                case "backoff_ms" -> backoff = backoff();
                case "ttl_ms" -> ttlMs = number(field, 0, BrokerHeaders.TIME_MS_MAX);
                case "debounce_ms" -> debounceMs = number(field, 0, BrokerHeaders.TIME_MS_MAX);
                case "debounce_max_ms" -> debounceMaxMs = OptionalLong.of(number(field, 0, BrokerHeaders.TIME_MS_MAX));
                case "type" -> type = text(field);
                case "key" -> key = text(field);
                case "timeout_ms" -> timeoutMs = number(field, 0, BrokerHeaders.TIME_MS_MAX);
                case "delay_ms" -> delayMs = number(field, 0, BrokerHeaders.TIME_MS_MAX);
                case "run_at_ms" -> runAt = Optional.of(runAt());
                case "priority" -> priority = (int) number(field, 0, BrokerHeaders.PRIORITY_MAX);
                case "max_attempts" ->
                    attempts = OptionalInt.of((int) number(field, 1, BrokerHeaders.ATTEMPTS_MAX_MAX));
                case "max_retry" ->
                    attempts = OptionalInt.of(1 + (int) number(field, 0, BrokerHeaders.ATTEMPTS_MAX_MAX - 1));
                case "tags" -> tags = tags();
                case "headers" -> headers = headers();
                case "batch" -> batch = BatchHeaders.checkName(text(field));
                case "replace" -> replace = flag(field);
                default -> throw new IllegalStateException(field);
            }
        }
        rejectBoth(given, "payload", "payload_base64");
        rejectBoth(given, "max_attempts", "max_retry");
        boolean debounced = given.contains("debounce_ms");
        if (debounceMaxMs.isPresent() && !debounced) {
            throw new IllegalArgumentException("The field debounce_max_ms needs debounce_ms.");
        }
        NewJob job = new NewJob(
                id == null ? UUID.randomUUID().toString().replace("-", "") : id,
                ByteBuffer.wrap(payload),
                type,
                key,
                Duration.ofMillis(timeoutMs),
                Duration.ofMillis(delayMs),
                priority,
                attempts,
                tags,
                runAt,
                headers,
                batch,
                format,
                backoff,
                Duration.ofMillis(ttlMs),
                debounced ? Optional.of(new Debounce(debounceMs, debounceMaxMs)) : Optional.empty());
        return new InputJob(job, replace, id == null);
    }

    private static void rejectBoth(Set<String> given, String one, String other) {
        if (given.contains(one) && given.contains(other)) {
            throw new IllegalArgumentException("A job can have either " + one + " or " + other + ".");
        }
    }

    private String id() throws IOException {
        String text = text("id");
        if (text.indexOf('\uFFFD') >= 0) {
            throw new IllegalArgumentException(
                    "id: '" + shortened(text) + "' (expected: no replacement character U+FFFD)");
        }
        return text;
    }

    /** A string yields its contents. Other values are copied byte for byte, except trailing commas, which workers could not parse. */
    private byte[] payload() throws IOException {
        if (!parser.currentToken().isStructStart()) {
            return text("payload").getBytes(StandardCharsets.UTF_8);
        }
        ByteArrayOutputStream payload = new ByteArrayOutputStream();
        long from = position();
        for (int depth = 1; depth > 0; ) {
            JsonToken token = parser.nextToken();
            if (token.isStructStart()) {
                depth++;
            } else if (token.isStructEnd()) {
                depth--;
                long previous = position() - 1;
                while (Character.isWhitespace(input.at(previous))) {
                    previous--;
                }
                if (input.at(previous) == ',') {
                    input.copy(from, previous, payload);
                    from = previous + 1;
                }
            }
        }
        input.copy(from, position() + 1, payload);
        return payload.toByteArray();
    }

    private long position() {
        return parser.currentTokenLocation().getByteOffset();
    }

    /** As in the REST API, a number or a boolean stands for its text. */
    private String text(String field) throws IOException {
        if (!parser.currentToken().isScalarValue() || parser.hasToken(JsonToken.VALUE_NULL)) {
            throw invalid(field, "a string");
        }
        return encodable(field, parser.getText());
    }

    private String encodable(String field, String text) throws IOException {
        for (int i = 0; i < text.length(); i += Character.charCount(text.codePointAt(i))) {
            if (Character.getType(text.codePointAt(i)) == Character.SURROGATE) {
                throw invalid(field, "no unpaired surrogate, which UTF-8 cannot encode");
            }
        }
        return text;
    }

    private byte[] base64(String field) throws IOException {
        String text = text(field);
        try {
            return Base64.getDecoder().decode(text);
        } catch (IllegalArgumentException e) {
            throw invalid(field, "Base64");
        }
    }

    private boolean flag(String field) throws IOException {
        if (!parser.currentToken().isBoolean()) {
            throw invalid(field, "true or false");
        }
        return parser.getBooleanValue();
    }

    private long number(String field, long min, long max) throws IOException {
        return number(field, min, max, "an integer from " + min + " to " + max);
    }

    private long number(String field, long min, long max, String expected) throws IOException {
        // Every valid value is exact as a double.
        double value = parser.currentToken().isNumeric() ? Double.parseDouble(parser.getText()) : -1;
        if (value < min || value > max || value != Math.rint(value)) {
            throw invalid(field, expected);
        }
        return (long) value;
    }

    private Instant runAt() throws IOException {
        long latestMs = System.currentTimeMillis() + BrokerHeaders.TIME_MS_MAX;
        return Instant.ofEpochMilli(number("run_at_ms", 0, latestMs, "milliseconds since 1970, at most a year ahead"));
    }

    private Map<String, String> headers() throws IOException {
        if (!parser.hasToken(JsonToken.START_OBJECT)) {
            throw invalid("headers", "an object such as {\"traceparent\": \"...\"}");
        }
        Map<String, String> headers = new LinkedHashMap<>();
        for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
            String checked = encodable("headers", name);
            parser.nextToken();
            headers.put(checked, text("headers." + shortened(name)));
            if (headers.size() > JobExtras.HEADERS_MAX) {
                throw new IllegalArgumentException("A job can have at most " + JobExtras.HEADERS_MAX + " headers.");
            }
        }
        return headers;
    }

    private List<Duration> backoff() throws IOException {
        if (!parser.hasToken(JsonToken.START_ARRAY)) {
            throw invalid("backoff_ms", "an array such as [1000, 60000]");
        }
        List<Duration> delays = new ArrayList<>();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            delays.add(Duration.ofMillis(number("backoff_ms", 0, BrokerHeaders.TIME_MS_MAX)));
            if (delays.size() > JobExtras.BACKOFFS_MAX) {
                throw invalid("backoff_ms", "at most " + JobExtras.BACKOFFS_MAX + " delays");
            }
        }
        return delays;
    }

    private List<String> tags() throws IOException {
        if (!parser.hasToken(JsonToken.START_ARRAY)) {
            throw invalid("tags", "an array such as [\"gpu\"]");
        }
        Set<String> tags = new HashSet<>();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            tags.add(text("tags"));
            if (tags.size() > Tags.TAGS_MAX) {
                throw invalid("tags", "at most " + Tags.TAGS_MAX + " tags");
            }
        }
        return List.copyOf(tags);
    }

    private IllegalArgumentException invalid(String field, String expected) throws IOException {
        String value = switch (parser.currentToken()) {
            case START_OBJECT -> "an object";
            case START_ARRAY -> "an array";
            case VALUE_STRING -> '"' + shortened(parser.getText()) + '"';
            default -> shortened(parser.getText());
        };
        return new IllegalArgumentException(field + ": " + value + " (expected: " + expected + ")");
    }

    private static String shortened(String text) {
        return JobText.shortened(text, SHOWN_MAX);
    }
}
