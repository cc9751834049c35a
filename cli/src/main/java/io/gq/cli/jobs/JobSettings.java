package io.gq.cli.jobs;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import com.fasterxml.jackson.dataformat.yaml.YAMLParser;
import io.gq.cli.support.InputText;
import io.gq.cli.support.UsageException;
import io.gq.cli.support.Values;
import io.gq.core.record.BrokerHeaders;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import picocli.CommandLine.TypeConversionException;

/**
 * A worker's settings from a YAML file. Keys may be at the top level or nested, as in the files of other job queues.
 *
 * @param timeout zero for no limit
 * @param attemptsMax {@link Integer#MAX_VALUE} for the queue's limit
 */
record JobSettings(int workers, Duration timeout, int attemptsMax) {

    static final JobSettings NONE = new JobSettings(8, Duration.ZERO, Integer.MAX_VALUE);

    private static final int WORKERS_MAX = 100_000;
    private static final Set<String> KEYS = Set.of("worker_count", "task_timeout", "max_attempts", "max_retry");

    /**
     * Reads a file.
     *
     * @param warnings receives a message for each unknown key
     * @throws UsageException naming the file, line and key of an error
     */
    static JobSettings read(Path file, Consumer<String> warnings) {
        try (InputStream in = InputText.of(Files.newInputStream(file), notice -> {});
                YAMLParser parser = new YAMLFactory().createParser(in)) {
            try {
                return parse(parser, warning -> warnings.accept(file + ": " + warning));
            } catch (IllegalArgumentException e) {
                throw JobParser.error(
                        file.toString(), parser.currentTokenLocation().getLineNr(), String.valueOf(e.getMessage()));
            }
        } catch (JsonProcessingException e) {
            if (e.getCause() instanceof MarkedYAMLException yaml && yaml.getProblemMark() != null) {
                String problem =
                        yaml.getProblem().contains("TAB") ? "a tab is not allowed here; use spaces" : yaml.getProblem();
                throw JobParser.error(file.toString(), yaml.getProblemMark().getLine() + 1, "invalid YAML: " + problem);
            }
            throw new UsageException(file + ": invalid YAML: " + e.getOriginalMessage() + " (expected: text in UTF-8)");
        } catch (NoSuchFileException e) {
            throw new UsageException("--config: " + file + " (expected: a file that exists)");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static JobSettings parse(YAMLParser parser, Consumer<String> warnings) throws IOException {
        JobSettings settings = NONE;
        Set<String> seen = new HashSet<>();
        int documents = 0;
        for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
            if (parser.isCurrentAlias()) {
                throw new IllegalArgumentException(
                        "The YAML alias *" + parser.getText() + " is not supported; write the value.");
            }
            String path = parser.getParsingContext()
                    .pathAsPointer()
                    .toString()
                    .replaceFirst("^/", "")
                    .replace('/', '.');
            if (token == JsonToken.FIELD_NAME || token == JsonToken.END_OBJECT) {
                continue;
            }
            String key = path.substring(path.lastIndexOf('.') + 1);
            if (path.isEmpty()) {
                if (token != JsonToken.START_OBJECT
                        && token != JsonToken.VALUE_NULL
                        && !parser.getText().isEmpty()) {
                    throw new IllegalArgumentException("no settings (expected: lines such as worker_count: 8)");
                }
                if (token == JsonToken.START_OBJECT && ++documents > 1) {
                    throw new IllegalArgumentException("The file has a second YAML document; merge the two.");
                }
            } else if (KEYS.contains(key)) {
                if (!seen.add(key)) {
                    throw new IllegalArgumentException(key + " is set twice.");
                }
                if (seen.contains("max_attempts") && seen.contains("max_retry")) {
                    throw new IllegalArgumentException("Set either max_attempts or max_retry.");
                }
                settings = settings.with(key, parser.getText().strip());
            } else if (token != JsonToken.START_OBJECT) {
                warnings.accept(path + " is not a worker setting and has no effect.");
                parser.skipChildren();
            }
        }
        return settings;
    }

    private JobSettings with(String key, String value) {
        return switch (key) {
            case "worker_count" -> new JobSettings(number(key, value, 1, WORKERS_MAX), timeout, attemptsMax);
            case "max_attempts" ->
                new JobSettings(workers, timeout, number(key, value, 1, BrokerHeaders.ATTEMPTS_MAX_MAX));
            case "max_retry" ->
                new JobSettings(workers, timeout, 1 + number(key, value, 0, BrokerHeaders.ATTEMPTS_MAX_MAX - 1));
            default -> new JobSettings(workers, duration(key, value), attemptsMax);
        };
    }

    private static int number(String key, String value, int min, int max) {
        String digits = value.replace("_", "");
        double number = digits.matches("\\+?[0-9]+(\\.0*)?") ? Double.parseDouble(digits) : -1;
        if (number < min || number > max) {
            throw new IllegalArgumentException(
                    key + ": '" + JobText.shortened(value, 60) + "' (expected: " + min + " to " + max + ")");
        }
        return (int) number;
    }

    private static Duration duration(String key, String value) {
        try {
            return Values.duration(value);
        } catch (TypeConversionException e) {
            throw new IllegalArgumentException(key + ": " + e.getMessage(), e);
        }
    }
}
