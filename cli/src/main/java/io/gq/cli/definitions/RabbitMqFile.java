package io.gq.cli.definitions;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.gq.cli.support.UsageException;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;

/** Reads the JSON that RabbitMQ exports. */
final class RabbitMqFile {

    private static final int BYTES_MAX = 32 << 20;

    private static final List<String> SECTIONS = List.of("queues", "exchanges", "bindings");

    private RabbitMqFile() {}

    /**
     * @param source names the input in messages
     * @throws UsageException unless it is such an export
     */
    static JsonNode read(InputStream in, String source) throws IOException {
        byte[] bytes = in.readNBytes(BYTES_MAX + 1);
        if (bytes.length > BYTES_MAX) {
            throw new UsageException(
                    source + " is larger than " + (BYTES_MAX >> 20) + " MB. Export one virtual host at a time.");
        }
        JsonNode export;
        try {
            export = new ObjectMapper()
                    .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                    .readTree(bytes);
        } catch (JsonProcessingException e) {
            throw new UsageException(source
                    + (e.getLocation() == null
                            ? ""
                            : ": line " + e.getLocation().getLineNr()) + ": This is not valid JSON: "
                    + e.getOriginalMessage());
        } catch (CharConversionException e) {
            throw new UsageException(source + " is not valid text. Save it as UTF-8.");
        }
        if (SECTIONS.stream().noneMatch(export::has)
                || SECTIONS.stream()
                        .anyMatch(name -> export.has(name) && !export.get(name).isArray())) {
            throw new UsageException(
                    source
                            + " has no lists of queues, exchanges and bindings. Create it with rabbitmqctl export_definitions.");
        }
        return export;
    }
}
