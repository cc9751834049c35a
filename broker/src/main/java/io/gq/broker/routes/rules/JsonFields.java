package io.gq.broker.routes.rules;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.util.ByteBufferBackedInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Extracts the values at some JSON pointers in one streaming pass, without building a tree. Thread-safe once constructed. */
final class JsonFields {
    /**
     * Field names come from producers, so they must not fill the JVM's table of interned strings. Only the numbers that a condition
     * tests are converted, so the others may have any length.
     */
    private static final JsonFactory JSON = JsonFactory.builder()
            .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNestingDepth(1_000)
                    .maxNameLength(50_000)
                    .maxStringLength(20_000_000)
                    .maxNumberLength(Integer.MAX_VALUE)
                    .build())
            .build();

    private final Node root = new Node();

    /** A step of the wanted pointers. */
    private static final class Node {
        final Map<String, Node> children = new HashMap<>();

        @Nullable
        String pointer;
    }

    JsonFields(Collection<String> pointers) {
        for (String pointer : pointers) {
            Node node = root;
            for (JsonPointer rest = JsonPointer.compile(pointer); !rest.matches(); rest = rest.tail()) {
                node = node.children.computeIfAbsent(rest.getMatchingProperty(), name -> new Node());
            }
            node.pointer = pointer;
        }
    }

    /** Returns the values by pointer, or empty unless the bytes are exactly one JSON document. */
    Optional<Map<String, Value>> read(ByteBuffer document) {
        Map<String, Value> found = new HashMap<>();
        try (JsonParser parser = document.hasArray()
                ? JSON.createParser(
                        document.array(), document.arrayOffset() + document.position(), document.remaining())
                : JSON.createParser(new ByteBufferBackedInputStream(document.duplicate()))) {
            if (parser.nextToken() == null) {
                return Optional.empty();
            }
            visit(parser, root, found);
            return parser.nextToken() == null ? Optional.of(found) : Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** Consumes the value at which the parser stands. */
    private static void visit(JsonParser parser, @Nullable Node node, Map<String, Value> found) throws IOException {
        JsonToken token = parser.currentToken();
        if (node != null && node.pointer != null) {
            found.put(node.pointer, value(parser));
        }
        if (node == null || node.children.isEmpty()) {
            parser.skipChildren();
        } else if (token == JsonToken.START_OBJECT) {
            for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
                parser.nextToken();
                visit(parser, node.children.get(name), found);
            }
        } else if (token == JsonToken.START_ARRAY) {
            for (int index = 0; parser.nextToken() != JsonToken.END_ARRAY; index++) {
                visit(parser, node.children.get(Integer.toString(index)), found);
            }
        }
    }

    private static Value value(JsonParser parser) throws IOException {
        JsonToken token = parser.currentToken();
        if (token.isStructStart()) {
            return Value.STRUCTURE;
        }
        if (token == JsonToken.VALUE_STRING) {
            return Value.of(Value.Type.STRING, parser.getText());
        }
        String text = parser.getText();
        if (token.isNumeric() && !Value.isNumber(text)) {
            // Otherwise it would fail every comparison, and so match their negations.
            throw new JsonParseException(parser, "The number is too long to compare.");
        }
        return Value.of(token.isNumeric() ? Value.Type.NUMBER : Value.Type.KEYWORD, text);
    }
}
