package io.gq.cli.records;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.io.JsonEOFException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.gq.cli.support.DataOutput;
import io.gq.cli.support.JsonText;
import io.gq.cli.support.UsageException;
import io.gq.client.consumer.ConsumedRecord;
import io.gq.client.producer.ProducerRecord;
import io.gq.core.record.RecordHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A record as one line of JSON, both ways: what {@code gq consume -o json} writes, {@code gq produce --input json} reads. Bytes that are
 * UTF-8 are text; others stand in base64 under a name that says so; what a record does not have is left out.
 */
final class JsonRecords {

    private static final String TOPIC = "topic";
    private static final String PARTITION = "partition";
    private static final String OFFSET = "offset";
    private static final String TIMESTAMP = "timestamp_ms";
    private static final String KEY = "key";
    private static final String VALUE = "value";
    private static final String HEADERS = "headers";
    private static final String NAME = "name";
    private static final String BASE64 = "_base64";

    private static final Set<String> OF_RECORD =
            Set.of(TOPIC, PARTITION, OFFSET, TIMESTAMP, KEY, KEY + BASE64, VALUE, VALUE + BASE64, HEADERS);
    private static final Set<String> OF_HEADER = Set.of(NAME, VALUE, VALUE + BASE64);

    private static final ObjectReader READER = JsonMapper.builder()
            .enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build()
            .reader();

    private final boolean topics;

    /** @param topics whether lines name the topic: where several are read */
    JsonRecords(boolean topics) {
        this.topics = topics;
    }

    void write(ConsumedRecord record, DataOutput out) throws IOException {
        Map<String, Object> json = new LinkedHashMap<>();
        if (topics) {
            json.put(TOPIC, record.topic());
        }
        json.put(PARTITION, record.partition());
        json.put(OFFSET, record.offset());
        json.put(TIMESTAMP, record.timestampMs());
        put(json, KEY, record.key());
        put(json, VALUE, record.value());
        if (!record.headers().isEmpty()) {
            List<Map<String, Object>> headers = new ArrayList<>();
            for (RecordHeader header : record.headers()) {
                Map<String, Object> one = new LinkedHashMap<>();
                one.put(NAME, header.key());
                put(one, VALUE, header.value());
                headers.add(one);
            }
            json.put(HEADERS, headers);
        }
        out.text(JsonText.of(json) + "\n");
    }

    private static void put(Map<String, Object> json, String name, @Nullable ByteBuffer bytes) {
        if (bytes == null) {
            return;
        }
        try {
            json.put(
                    name,
                    StandardCharsets.UTF_8
                            .newDecoder()
                            .decode(bytes.duplicate())
                            .toString());
        } catch (CharacterCodingException e) {
            byte[] copy = new byte[bytes.remaining()];
            bytes.duplicate().get(copy);
            json.put(name + BASE64, Base64.getEncoder().encodeToString(copy));
        }
    }

    /** Reads records for this topic. Where they stood before, their topic, partition and offset, does not matter. Blank lines hold none. */
    static RecordParser parser(String topic) {
        return line -> {
            JsonNode json = json(line);
            if (json.isMissingNode()) {
                return null;
            }
            if (!json.isObject()) {
                throw new UsageException("not a JSON object; use the format of gq consume -o"
                        + " json, such as {\"key\":\"k\",\"value\":\"v\"}");
            }
            check(json, OF_RECORD);
            List<RecordHeader> headers = new ArrayList<>();
            JsonNode named = json.path(HEADERS);
            if (!named.isMissingNode() && !named.isArray()) {
                throw unexpected(HEADERS, named, "[{\"name\":\"n\",\"value\":\"v\"}]");
            }
            for (JsonNode header : named) {
                check(header, OF_HEADER);
                if (!header.path(NAME).isTextual()) {
                    throw unexpected(NAME, header.path(NAME), "the header's name");
                }
                headers.add(new RecordHeader(header.path(NAME).textValue(), bytes(header, VALUE)));
            }
            return new ProducerRecord(
                    topic,
                    OptionalInt.empty(),
                    timestamp(json.path(TIMESTAMP)),
                    bytes(json, KEY),
                    bytes(json, VALUE),
                    headers,
                    Optional.empty());
        };
    }

    private static JsonNode json(ByteBuffer line) {
        try {
            return READER.readTree(line.array(), line.arrayOffset(), line.remaining());
        } catch (JsonEOFException e) {
            throw new UsageException("not JSON: the line ends too early; each object must be on a single line");
        } catch (MismatchedInputException e) {
            throw new UsageException("not JSON: more than one value; put each object on its own line");
        } catch (JsonProcessingException e) {
            throw new UsageException("not JSON: " + e.getOriginalMessage());
        } catch (IOException e) {
            throw new UsageException("not JSON: " + e.getMessage());
        }
    }

    private static void check(JsonNode json, Set<String> known) {
        json.fieldNames().forEachRemaining(name -> {
            if (!known.contains(name)) {
                throw new UsageException("field '" + name + "' (expected: one of "
                        + String.join(", ", known.stream().sorted().toList()) + ")");
            }
        });
    }

    private static OptionalLong timestamp(JsonNode json) {
        if (json.isMissingNode() || json.isNull()) {
            return OptionalLong.empty();
        }
        if (!json.canConvertToLong() || !json.isIntegralNumber() || json.longValue() < 0) {
            throw unexpected(TIMESTAMP, json, "milliseconds since 1970");
        }
        return OptionalLong.of(json.longValue());
    }

    private static @Nullable ByteBuffer bytes(JsonNode json, String name) {
        JsonNode text = json.path(name);
        JsonNode packed = json.path(name + BASE64);
        if (packed.isMissingNode()) {
            if (text.isMissingNode() || text.isNull()) {
                return null;
            }
            if (!text.isTextual()) {
                throw unexpected(name, text, "a string or null");
            }
            try {
                return StandardCharsets.UTF_8.newEncoder().encode(CharBuffer.wrap(text.textValue()));
            } catch (CharacterCodingException e) {
                throw unexpected(name, text, "valid Unicode; use " + name + BASE64 + " for binary data");
            }
        }
        if (!text.isMissingNode()) {
            throw unexpected(name, text, "no value when " + name + BASE64 + " is set");
        }
        try {
            return ByteBuffer.wrap(Base64.getDecoder().decode(packed.asText()));
        } catch (IllegalArgumentException e) {
            throw unexpected(name + BASE64, packed, "base64");
        }
    }

    private static UsageException unexpected(String name, JsonNode found, String expected) {
        return new UsageException(name + ": " + found + " (expected: " + expected + ")");
    }
}
