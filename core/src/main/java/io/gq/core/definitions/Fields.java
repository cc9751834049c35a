package io.gq.core.definitions;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gq.core.BrokerException;
import io.gq.core.Durations;
import io.gq.core.NearestName;
import io.gq.core.security.KafkaCoded;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads the fields of a mapping. Every method throws an {@link InvalidDefinitionsException} for what it cannot read. */
final class Fields {

    static final String BASE64 = "_base64";

    private static final Pattern COUNT = Pattern.compile("0|[1-9][0-9]{0,8}");

    /** An upper-case M could be meant as months. */
    private static final Pattern DURATION = Pattern.compile("[0-9]+ ?(ms|s|m|h|d)");

    private static final int SHOWN_MAX = 64;

    private final Map<String, Map.Entry<Node.Scalar, Node>> entries = new LinkedHashMap<>();
    private final String what;
    private final int line;

    /** @param what names the mapping in messages, such as "a topic" */
    Fields(Node node, String what) {
        this.what = what;
        this.line = node.line();
        if (!(node instanceof Node.Mapping mapping)) {
            throw unexpected(what, node, "fields, written as name: value");
        }
        for (Map.Entry<Node.Scalar, Node> entry : mapping.entries()) {
            Node.Scalar key = entry.getKey();
            Map.Entry<Node.Scalar, Node> first = entries.putIfAbsent(key.text(), entry);
            if (first != null) {
                throw new InvalidDefinitionsException(
                        key.line(),
                        "The field " + quote(key.text()) + " is already set on line "
                                + first.getKey().line() + ".");
            }
        }
    }

    /** Rejects any other field. */
    Fields only(List<String> known) {
        entries.forEach((name, entry) -> {
            if (!known.contains(name)) {
                throw new InvalidDefinitionsException(
                        entry.getKey().line(),
                        "Unknown field " + quote(name) + " in " + what + "; the closest is "
                                + NearestName.of(name, known).orElseThrow() + ". The fields are "
                                + String.join(", ", known) + ".");
            }
        });
        return this;
    }

    List<String> names() {
        return List.copyOf(entries.keySet());
    }

    boolean has(String name) {
        return entries.containsKey(name);
    }

    @Nullable
    Node node(String name) {
        Map.Entry<Node.Scalar, Node> entry = entries.get(name);
        return entry == null ? null : entry.getValue();
    }

    InvalidDefinitionsException invalid(String problem) {
        return new InvalidDefinitionsException(line, problem);
    }

    /** Runs a constructor or check, and adds this mapping's line to its error. */
    <T> T checked(Supplier<T> value) {
        return at(line, "", value);
    }

    <T> T required(String name, Function<String, T> parse) {
        Node node = node(name);
        if (node == null) {
            throw invalid("The field " + name + " is missing from " + what + ".");
        }
        return scalar(name, node, parse);
    }

    <T> T optional(String name, Function<String, T> parse, T otherwise) {
        return has(name) ? required(name, parse) : otherwise;
    }

    String text(String name) {
        return required(name, text -> text);
    }

    String text(String name, String otherwise) {
        return has(name) ? text(name) : otherwise;
    }

    int count(String name, int min, int otherwise) {
        return optional(
                name,
                text -> {
                    if (!COUNT.matcher(text).matches() || Integer.parseInt(text) < min) {
                        throw rejected(text, "a whole number of at least " + min + ", without leading zeros");
                    }
                    return Integer.parseInt(text);
                },
                otherwise);
    }

    boolean flag(String name, boolean otherwise) {
        return optional(name, Fields::truth, otherwise);
    }

    @Nullable
    Boolean flagIfSet(String name) {
        return has(name) ? flag(name, false) : null;
    }

    private static boolean truth(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "true" -> true;
            case "false" -> false;
            default -> throw rejected(text, "true or false");
        };
    }

    static Duration duration(String text) {
        if (!DURATION.matcher(text).matches()) {
            throw rejected(text, Durations.EXPECTED);
        }
        return Durations.parse(text);
    }

    /** Requires a zone, so that a file means the same on every machine. Empty text stands for no time. */
    static Optional<Instant> time(String text) {
        try {
            return text.isEmpty()
                    ? Optional.empty()
                    : Optional.of(OffsetDateTime.parse(text).toInstant());
        } catch (DateTimeParseException e) {
            throw rejected(text, "a time with its zone, such as 2026-01-31T12:00:00Z");
        }
    }

    /** Accepts the spellings of the CLI and of Kafka, such as describe-configs and DESCRIBE_CONFIGS. */
    static <E extends KafkaCoded> Function<String, E> oneOf(List<E> constants) {
        return text -> constants.stream()
                .filter(constant -> constant.label().equalsIgnoreCase(text.replace('_', '-')))
                .findFirst()
                .orElseThrow(() -> rejected(
                        text,
                        "one of "
                                + String.join(
                                        ", ", constants.stream().map(E::label).toList())));
    }

    /** Reads the text in a field, or the Base64 in the field with that suffix. Returns null if there is neither. */
    @Nullable
    ByteBuffer bytes(String name) {
        if (has(name) && has(name + BASE64)) {
            throw invalid("Set either " + name + " or " + name + BASE64 + ", not both.");
        }
        if (has(name + BASE64)) {
            return required(name + BASE64, Fields::base64);
        }
        return has(name) ? UTF_8.encode(text(name)) : null;
    }

    private static ByteBuffer base64(String text) {
        try {
            return ByteBuffer.wrap(Base64.getDecoder().decode(text.replaceAll("\\s", "")));
        } catch (IllegalArgumentException e) {
            throw rejected(text, "Base64");
        }
    }

    /** Returns null if the field is absent. */
    <T> @Nullable List<T> list(String name, Function<Node, T> read) {
        Node node = node(name);
        if (node == null) {
            return null;
        }
        if (!(node instanceof Node.Sequence sequence)) {
            throw unexpected(name, node, "a list whose items start with '- ', or [] for none");
        }
        List<T> items = new ArrayList<>();
        sequence.items().forEach(item -> items.add(read.apply(item)));
        return List.copyOf(items);
    }

    static <T> T scalar(String name, Node node, Function<String, T> parse) {
        if (!(node instanceof Node.Scalar scalar)) {
            throw unexpected(name, node, "a single value; put it in quotes if it is text");
        }
        if (!UTF_8.newEncoder().canEncode(scalar.text())) {
            throw new InvalidDefinitionsException(node.line(), name + " contains an unpaired surrogate.");
        }
        return at(node.line(), name + ": ", () -> parse.apply(scalar.text()));
    }

    private static <T> T at(int line, String prefix, Supplier<T> value) {
        try {
            return value.get();
        } catch (InvalidDefinitionsException e) {
            throw e;
        } catch (BrokerException | IllegalArgumentException e) {
            String message = String.valueOf(e.getMessage());
            throw new InvalidDefinitionsException(line, message.startsWith(prefix) ? message : prefix + message);
        }
    }

    static IllegalArgumentException rejected(String text, String expected) {
        return new IllegalArgumentException(quote(text) + " (expected: " + expected + ")");
    }

    private static InvalidDefinitionsException unexpected(String name, Node found, String expected) {
        String shown = found instanceof Node.Scalar scalar
                ? quote(scalar.text())
                : found instanceof Node.Null ? "no value" : found instanceof Node.Sequence ? "a list" : "a mapping";
        return new InvalidDefinitionsException(found.line(), name + ": " + shown + " (expected: " + expected + ")");
    }

    private static String quote(String text) {
        return "'" + (text.length() > SHOWN_MAX ? text.substring(0, SHOWN_MAX) + "..." : text) + "'";
    }
}
