package io.gq.cli.jobs;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.gq.cli.support.InputText;
import io.gq.cli.support.Terminal;
import io.gq.cli.support.UsageException;
import io.gq.core.queue.StepLimits;
import io.gq.core.queue.StepValue;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that give a signal its value. */
final class SignalValueOptions {

    private static final JsonFactory JSON = new JsonFactory();

    /** Includes a final CRLF. */
    private static final int FILE_BYTES_MAX = StepLimits.VALUE_BYTES_MAX + 2;

    enum Format {
        TEXT,
        JSON
    }

    @Option(names = "--value", paramLabel = "VALUE", description = "Value of the signal, up to 64 KB. Default: true.")
    @Nullable
    String value;

    @Option(
            names = "--file",
            paramLabel = "FILE",
            description = "Read the value from a file, or - for standard input. A final line break is removed.")
    @Nullable
    String file;

    @Option(
            names = "--format",
            paramLabel = "FORMAT",
            description =
                    "text or json. By default, valid JSON such as false or 42 reaches the handler as JSON, and anything else as text.")
    @Nullable
    Format format;

    StepValue read(Terminal terminal) {
        if (value != null && file != null) {
            throw new UsageException("Specify either --value or --file.");
        }
        if (file != null) {
            return parse("--file", load(file, terminal));
        }
        if (value == null && format != null) {
            throw new UsageException("--format needs --value or --file.");
        }
        return value == null ? StepValue.TRUE : parse("--value", value);
    }

    /** A signal is final, so an unset shell variable or a typo in an object is not sent as text unless text was requested. */
    private StepValue parse(String option, String text) {
        Optional<StepValue> json = format == Format.TEXT ? Optional.empty() : json(text);
        boolean suspect = text.isBlank() || "{[".indexOf(text.strip().charAt(0)) >= 0;
        if (json.isEmpty() && (format == null ? suspect : format == Format.JSON)) {
            throw new UsageException(option + ": '" + JobText.oneLine(JobText.shortened(text, 60))
                    + "' (expected: valid JSON, or --format text)");
        }
        return json.orElseGet(() -> new StepValue(text, true));
    }

    /** As in the REST API, a string yields its contents, and any other value is kept as written. */
    private static Optional<StepValue> json(String text) {
        try (JsonParser parser = JSON.createParser(text)) {
            JsonToken first = parser.nextToken();
            StepValue parsed = first == JsonToken.VALUE_STRING
                    ? new StepValue(parser.getText(), true)
                    : new StepValue(text.strip(), false);
            parser.skipChildren();
            return first != null && parser.nextToken() == null ? Optional.of(parsed) : Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private static String load(String file, Terminal terminal) {
        try {
            if (file.equals(JobFile.STDIN)) {
                if (terminal.answering()) {
                    terminal.say("Reading the value from standard input; finish with Ctrl-D.");
                }
                return text(terminal.in(), file);
            }
            if (Files.isDirectory(Path.of(file))) {
                throw new UsageException("--file: " + file + " (expected: a file, not a directory)");
            }
            try (InputStream in = Files.newInputStream(Path.of(file))) {
                return text(in, file);
            }
        } catch (CharacterCodingException e) {
            throw new UsageException("--file: " + file + " (expected: text in UTF-8)");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String text(InputStream in, String file) throws IOException {
        byte[] bytes = InputText.of(in, notice -> {}).readNBytes(FILE_BYTES_MAX + 1);
        if (bytes.length > FILE_BYTES_MAX) {
            throw new UsageException(
                    "--file: " + file + " (expected: at most " + StepLimits.VALUE_BYTES_MAX + " bytes)");
        }
        return StandardCharsets.UTF_8
                .newDecoder()
                .decode(ByteBuffer.wrap(bytes))
                .toString()
                .replaceFirst("\\r?\\n\\z", "");
    }
}
