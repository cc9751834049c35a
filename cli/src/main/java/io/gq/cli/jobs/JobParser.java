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
import io.gq.core.record.BrokerHeaders;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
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
    private static final List<String> FIELDS =
            List.of("id", "payload", "type", "key", "timeout_ms", "delay_ms", "priority", "max_retry", "tags");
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
    NewJob next() throws IOException {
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

    private NewJob job() throws IOException {
        byte[] payload = new byte[0];
        String type = "";
        String key = null;
        long timeoutMs = 0;
        long delayMs = 0;
        int priority = 0;
        OptionalInt attempts = OptionalInt.empty();
        List<String> tags = List.of();
        Set<String> seen = new HashSet<>();
        for (String field = parser.nextFieldName(); field != null; field = parser.nextFieldName()) {
            if (!FIELDS.contains(field)) {
                throw new IllegalArgumentException(
                        shortened(field) + ": unknown field (expected: " + String.join(", ", FIELDS) + ")");
            }
            if (!seen.add(field)) {
                throw new IllegalArgumentException("The field " + field + " appears twice.");
            }
            if (parser.nextToken() == JsonToken.VALUE_NULL && !field.equals("payload")) {
                continue;
            }
            switch (field) {
                case "id" -> id = name(field);
                case "payload" -> payload = payload();
                case "type" -> type = text(field);
                case "key" -> key = name(field);
                case "timeout_ms" -> timeoutMs = number(field, BrokerHeaders.TIME_MS_MAX);
                case "delay_ms" -> delayMs = number(field, BrokerHeaders.TIME_MS_MAX);
                case "priority" -> priority = (int) number(field, BrokerHeaders.PRIORITY_MAX);
                case "max_retry" ->
                    attempts = OptionalInt.of(1 + (int) number(field, BrokerHeaders.ATTEMPTS_MAX_MAX - 1));
                case "tags" -> tags = tags();
                default -> throw new IllegalStateException(field);
            }
        }
        if (id == null) {
            throw new IllegalArgumentException("id: missing (expected: a string or an integer)");
        }
        if (id.indexOf('\uFFFD') >= 0) {
            throw new IllegalArgumentException(
                    "id: '" + shortened(id) + "' (expected: no replacement character U+FFFD)");
        }
        return new NewJob(
                id,
                ByteBuffer.wrap(payload),
                type,
                key,
                Duration.ofMillis(timeoutMs),
                Duration.ofMillis(delayMs),
                priority,
                attempts,
                tags);
    }

    /** A string yields its contents. Other values are copied byte for byte, except trailing commas, which workers could not parse. */
    private byte[] payload() throws IOException {
        if (!parser.currentToken().isStructStart()) {
            return (parser.hasToken(JsonToken.VALUE_STRING) ? text("payload") : parser.getText())
                    .getBytes(StandardCharsets.UTF_8);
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

    private String name(String field) throws IOException {
        return parser.hasToken(JsonToken.VALUE_NUMBER_INT) ? parser.getText() : text(field);
    }

    private String text(String field) throws IOException {
        if (!parser.hasToken(JsonToken.VALUE_STRING)) {
            throw invalid(field, "a string");
        }
        String text = parser.getText();
        for (int i = 0; i < text.length(); i += Character.charCount(text.codePointAt(i))) {
            if (Character.getType(text.codePointAt(i)) == Character.SURROGATE) {
                throw invalid(field, "no unpaired surrogate, which UTF-8 cannot encode");
            }
        }
        return text;
    }

    private long number(String field, long max) throws IOException {
        // Every valid value is exact as a double.
        double value = parser.currentToken().isNumeric() ? Double.parseDouble(parser.getText()) : -1;
        if (value < 0 || value > max || value != Math.rint(value)) {
            throw invalid(field, "an integer from 0 to " + max);
        }
        return (long) value;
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
