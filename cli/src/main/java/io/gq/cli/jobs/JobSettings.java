package io.gq.cli.jobs;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import io.gq.cli.support.InputText;
import io.gq.cli.support.UsageException;
import io.gq.cli.support.Values;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import picocli.CommandLine.TypeConversionException;

/**
 * What a worker of jobs may be told in a file. Keys lie at the top or in groups, as other job queues have them.
 *
 * @param timeout zero: any time
 */
record JobSettings(int workers, Duration timeout, int attemptsMax) {

    static final JobSettings NONE = new JobSettings(8, Duration.ZERO, Integer.MAX_VALUE);

    private static final int ATTEMPTS_MAX = 1_000;
    private static final int WORKERS_MAX = 100_000;

    /**
     * Reads a file.
     *
     * @param say told of keys that mean nothing here
     * @throws UsageException naming file, key, value and expectation
     */
    static JobSettings read(Path file, Consumer<String> say) {
        JobSettings settings = NONE;
        for (Map.Entry<String, JsonNode> one : keys(file, say).entrySet()) {
            String key = one.getKey();
            JsonNode value = one.getValue();
            settings = switch (key.substring(key.lastIndexOf('.') + 1)) {
                case "worker_count" ->
                    new JobSettings(
                            number(file, key, value, 1, WORKERS_MAX), settings.timeout(), settings.attemptsMax());
                case "task_timeout" ->
                    new JobSettings(settings.workers(), duration(file, key, value), settings.attemptsMax());
                case "max_retry" ->
                    new JobSettings(
                            settings.workers(), settings.timeout(), 1 + number(file, key, value, 0, ATTEMPTS_MAX));
                default -> {
                    say.accept(file + ": " + key + " means nothing to a worker of gq, and is passed over");
                    yield settings;
                }
            };
        }
        return settings;
    }

    private static Map<String, JsonNode> keys(Path file, Consumer<String> say) {
        Map<String, JsonNode> keys = new TreeMap<>();
        try (InputStream in = InputText.of(new BufferedInputStream(Files.newInputStream(file)), say)) {
            JsonNode root = new ObjectMapper(new YAMLFactory()).readTree(in);
            if (root != null && !root.isMissingNode() && !root.isNull() && !root.isObject()) {
                throw new UsageException(file + ": no settings (expected: worker_count: 8, ...)");
            }
            collect("", root, keys);
        } catch (JsonProcessingException e) {
            throw new UsageException(file + ", line "
                    + (e.getLocation() == null ? 1 : e.getLocation().getLineNr()) + ": no YAML: "
                    + String.valueOf(e.getOriginalMessage()).lines().findFirst().orElse(""));
        } catch (NoSuchFileException e) {
            throw new UsageException("--config: " + file + " (expected: a file that exists)");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return keys;
    }

    private static void collect(String prefix, JsonNode node, Map<String, JsonNode> keys) {
        node.properties().forEach(one -> {
            if (one.getValue().isObject()) {
                collect(prefix + one.getKey() + ".", one.getValue(), keys);
            } else {
                keys.put(prefix + one.getKey(), one.getValue());
            }
        });
    }

    private static int number(Path file, String key, JsonNode value, int min, int max) {
        if (!value.isIntegralNumber() || value.asLong() < min || value.asLong() > max) {
            throw new UsageException(file + ": " + key + ": " + value + " (expected: " + min + " to " + max + ")");
        }
        return value.asInt();
    }

    private static Duration duration(Path file, String key, JsonNode value) {
        try {
            return Values.duration(value.asText());
        } catch (TypeConversionException e) {
            throw new UsageException(file + ": " + key + ": " + e.getMessage());
        }
    }
}
