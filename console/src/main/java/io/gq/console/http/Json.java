package io.gq.console.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import com.fasterxml.jackson.databind.module.SimpleModule;
import io.gq.core.BrokerException;
import io.gq.gateway.cluster.Failures;
import io.gq.gateway.cluster.PeerJson;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The bodies of requests and responses. They have the format of {@link PeerJson}, but are read strictly. */
public final class Json {

    private static final ObjectMapper REQUESTS = PeerJson.format()
            .addModule(new SimpleModule()
                    .addDeserializer(Payload.class, new PayloadReader())
                    .addDeserializer(String.class, new TextReader()))
            .build();

    private Json() {}

    public static byte[] write(@Nullable Object value) {
        return PeerJson.write(value);
    }

    static <T> T readRequest(byte[] body, Class<T> type) {
        String source = text(body);
        try (JsonParser parser = REQUESTS.createParser(source.toCharArray())) {
            parser.nextToken();
            Inputs.check(parser.isExpectedStartObjectToken(), "The body must be a JSON object.");
            T value = REQUESTS.readerFor(type)
                    .withAttribute(Payload.class, source)
                    .readValue(parser);
            Inputs.check(parser.nextToken() == null, "The body must contain only one JSON object.");
            return value;
        } catch (JsonProcessingException e) {
            throw explain(e);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String text(byte[] body) {
        try {
            String text = UTF_8.newDecoder().decode(ByteBuffer.wrap(body)).toString();
            return text.isBlank() ? "{}" : text.substring(text.startsWith("\uFEFF") ? 1 : 0);
        } catch (CharacterCodingException e) {
            throw Failures.invalid("The body is not valid UTF-8.");
        }
    }

    private static BrokerException explain(JsonProcessingException error) {
        if (error.getCause() instanceof BrokerException known) {
            return known;
        }
        if (error instanceof StreamConstraintsException || error.getCause() instanceof StreamConstraintsException) {
            return Failures.invalid("The body is nested more than " + PeerJson.NESTING_MAX
                    + " levels deep, or has an overlong number or field name. Send such a payload as a string.");
        }
        if (error instanceof UnrecognizedPropertyException unknown) {
            return Failures.invalid("field", path(unknown), "one of " + new TreeSet<>(unknown.getKnownPropertyIds()));
        }
        if (error instanceof MismatchedInputException mismatch) {
            return Failures.invalid(
                    "The field " + Failures.quote(path(mismatch)) + " has the wrong type; see /api/v1/openapi.yaml.");
        }
        String place =
                error.getLocation() == null ? "" : " at " + error.getLocation().offsetDescription();
        return Failures.invalid(
                "Invalid JSON" + place + ": " + error.getOriginalMessage().replaceFirst(" \\(start marker.*", ""));
    }

    private static String path(JsonMappingException error) {
        return error.getPath().stream()
                .map(step -> requireNonNullElse(step.getFieldName(), Integer.toString(step.getIndex())))
                .collect(Collectors.joining("."));
    }

    /** Rejects unpaired surrogates, which would be stored as question marks and make different ids equal. */
    private static final class TextReader extends JsonDeserializer<String> {
        @Override
        public String deserialize(JsonParser parser, DeserializationContext context) throws IOException {
            if (!parser.currentToken().isScalarValue()) {
                return (String) context.handleUnexpectedToken(String.class, parser);
            }
            String text = parser.getText();
            Inputs.check(UTF_8.newEncoder().canEncode(text), "A string contains an unpaired surrogate.");
            return text;
        }
    }

    /** For a payload whose default differs from null, which any other field takes for absent. */
    public static final class NullablePayloadReader extends PayloadReader {
        @Override
        public Payload getNullValue(DeserializationContext context) {
            return new Payload("null", false);
        }

        @Override
        public @Nullable Object getAbsentValue(DeserializationContext context) {
            return null;
        }
    }

    private static class PayloadReader extends JsonDeserializer<Payload> {
        @Override
        public Payload deserialize(JsonParser parser, DeserializationContext context) throws IOException {
            if (parser.currentToken().isScalarValue()) {
                boolean isString = parser.hasToken(JsonToken.VALUE_STRING);
                return new Payload(context.readValue(parser, String.class), isString);
            }
            int start = (int) parser.currentTokenLocation().getCharOffset();
            int end = (int) parser.skipChildren().currentLocation().getCharOffset();
            return new Payload(((String) context.getAttribute(Payload.class)).substring(start, end), false);
        }
    }
}
