package io.gq.cli.jobs;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.gq.cli.support.Escapes;
import io.gq.cli.support.InputText;
import io.gq.cli.support.UsageException;
import io.gq.client.jobs.NewJob;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Jobs in a file: an array of them, or one after the other (JSON Lines). Read as a stream, and twice: once to check it, so that nothing is sent of a file
 * with a mistake.
 */
final class JobFile {

    private static final ObjectMapper JSON = JsonMapper.builder()
            .enable(JsonReadFeature.ALLOW_TRAILING_COMMA)
            .enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION)
            .build();

    private static final List<String> FIELDS =
            List.of("id", "payload", "type", "key", "timeout_ms", "delay_ms", "priority", "max_retry", "tags");

    private final Path file;
    private final String shown;

    /** @param shown by which people know the file */
    JobFile(Path file, String shown) {
        this.file = file;
        this.shown = shown;
    }

    /**
     * How many jobs there are.
     *
     * @throws UsageException naming line and field of the first mistake
     */
    long check(Consumer<String> say) throws IOException {
        Set<String> seen = new HashSet<>();
        read(say, (job, line) -> {
            if (!seen.add(job.id())) {
                throw new UsageException(
                        where(line) + "id: '" + job.id() + "' is there twice (expected: one job of each id)");
            }
        });
        if (seen.isEmpty()) {
            throw new UsageException(shown + ": no jobs (expected: [{\"id\": \"1\", \"payload\": ...}, ...])");
        }
        return seen.size();
    }

    void forEach(Consumer<NewJob> visitor) throws IOException {
        read(told -> {}, (job, line) -> visitor.accept(job));
    }

    private interface Visitor {
        void visit(NewJob job, int line);
    }

    private String where(int line) {
        return shown + ", line " + line + ": ";
    }

    private void read(Consumer<String> say, Visitor visitor) throws IOException {
        try (InputStream bytes = InputText.of(new BufferedInputStream(Files.newInputStream(file)), say);
                JsonParser parser = JSON.createParser(bytes)) {
            boolean array = false;
            for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
                if (token == JsonToken.START_ARRAY && !array) {
                    array = true;
                } else if (token == JsonToken.END_ARRAY) {
                    array = false;
                } else {
                    int line = parser.currentTokenLocation().getLineNr();
                    visitor.visit(job(parser.readValueAsTree(), line), line);
                }
            }
        } catch (JsonProcessingException e) {
            JsonLocation at = e.getLocation();
            throw new UsageException(where(at == null ? 1 : at.getLineNr()) + "no JSON: " + message(e)
                    + " (expected: an array of jobs, or one job a line)");
        }
    }

    private NewJob job(JsonNode node, int line) {
        if (!node.isObject()) {
            throw new UsageException(
                    where(line) + "'" + Escapes.shown(bounded(node)) + "' (expected: a job, {\"id\": ...})");
        }
        for (Iterator<String> names = node.fieldNames(); names.hasNext(); ) {
            String name = names.next();
            if (!FIELDS.contains(name)) {
                throw new UsageException(
                        where(line) + name + ": unknown (expected: " + String.join(", ", FIELDS) + ")");
            }
        }
        JsonNode id = node.path("id");
        if (!id.isTextual() && !id.isIntegralNumber()) {
            throw new UsageException(where(line) + "id: " + (id.isMissingNode() ? "none" : bounded(id))
                    + " (expected: text or a whole number)");
        }
        JsonNode payload = node.path("payload");
        try {
            NewJob job = NewJob.ofText(
                            id.asText(),
                            payload.isTextual()
                                    ? payload.textValue()
                                    : payload.isMissingNode() ? "" : payload.toString())
                    .timeout(Duration.ofMillis(number(node, "timeout_ms", line)))
                    .delay(Duration.ofMillis(number(node, "delay_ms", line)))
                    .priority((int) Math.min(Integer.MAX_VALUE, number(node, "priority", line)));
            job = node.has("type") ? job.type(text(node, "type", line)) : job;
            job = node.has("key") ? job.key(text(node, "key", line)) : job;
            job = node.has("tags") ? job.tags(tags(node.get("tags"), line)) : job;
            return node.has("max_retry")
                    ? job.attemptsMax(1 + (int) Math.min(1_000_000, number(node, "max_retry", line)))
                    : job;
        } catch (IllegalArgumentException e) {
            throw new UsageException(where(line) + e.getMessage());
        }
    }

    private String[] tags(JsonNode tags, int line) {
        List<String> names = new ArrayList<>();
        tags.forEach(tag -> names.add(tag.isTextual() ? tag.textValue() : ""));
        if (!tags.isArray() || names.contains("")) {
            throw new UsageException(where(line) + "tags: " + bounded(tags) + " (expected: [\"gpu\", ...])");
        }
        return names.toArray(String[]::new);
    }

    private String text(JsonNode node, String field, int line) {
        if (!node.get(field).isTextual()) {
            throw new UsageException(where(line) + field + ": " + bounded(node.get(field)) + " (expected: text)");
        }
        return node.get(field).textValue();
    }

    private long number(JsonNode node, String field, int line) {
        JsonNode value = node.path(field);
        if (value.isMissingNode()) {
            return 0;
        }
        if (!value.canConvertToLong() || !value.isIntegralNumber() || value.longValue() < 0) {
            throw new UsageException(
                    where(line) + field + ": " + bounded(value) + " (expected: a whole number from 0 on)");
        }
        return value.longValue();
    }

    private static String message(JsonProcessingException e) {
        return String.valueOf(e.getOriginalMessage()).replaceFirst(" \\(start marker at .*", "");
    }

    private static String bounded(JsonNode node) {
        String text = node.toString();
        return text.length() <= 60 ? text : text.substring(0, 60) + "...";
    }
}
