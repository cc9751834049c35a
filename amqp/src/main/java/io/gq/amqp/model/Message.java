package io.gq.amqp.model;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A message as it was published.
 *
 * @param exchange its name within the virtual host; empty for the default exchange
 * @param hiddenKeys the further routing keys of its BCC header, which consumers do not see
 * @param body must not be modified or consumed
 */
public record Message(
        String exchange, String routingKey, List<String> hiddenKeys, MessageProperties properties, ByteBuffer body) {

    static final String CC = "CC";
    private static final String BCC = "BCC";
    private static final int KEY_BYTES_MAX = 255;
    private static final Pattern MILLISECONDS = Pattern.compile("\\+?\\d{1,15}");

    /** @throws AmqpException PRECONDITION_FAILED if a property that the broker acts on is invalid */
    public static Message published(String exchange, String routingKey, MessageProperties properties, ByteBuffer body) {
        String expiration = properties.expiration();
        if (expiration != null && !MILLISECONDS.matcher(expiration).matches()) {
            throw ReplyCode.PRECONDITION_FAILED.because(
                    "invalid expiration '" + expiration + "' (expected: a number of milliseconds)");
        }
        for (String header : List.of(CC, BCC)) {
            if (properties.hasHeader(header) && !(properties.header(header) instanceof List)) {
                throw ReplyCode.PRECONDITION_FAILED.because(
                        "invalid message: the header " + header + " must be an array of routing keys");
            }
        }
        return properties.hasHeader(BCC)
                ? new Message(
                        exchange,
                        routingKey,
                        keys(properties, BCC),
                        properties.withHeaders(Map.of(), Set.of(BCC)),
                        body)
                : new Message(exchange, routingKey, List.of(), properties, body);
    }

    /** Returns the keys by which exchanges route it. */
    public List<String> routingKeys() {
        return hiddenKeys.isEmpty()
                ? visibleKeys()
                : Stream.concat(visibleKeys().stream(), hiddenKeys.stream()).toList();
    }

    List<String> visibleKeys() {
        return properties.hasHeader(CC)
                ? Stream.concat(Stream.of(routingKey), keys(properties, CC).stream())
                        .toList()
                : List.of(routingKey);
    }

    private static List<String> keys(MessageProperties properties, String header) {
        return properties.header(header) instanceof List<?> values
                ? values.stream()
                        .map(Tables::text)
                        .filter(key -> key != null && isShort(key))
                        .toList()
                : List.of();
    }

    /** Whether the text fits the protocol's short strings, such as names and routing keys. */
    public static boolean isShort(String text) {
        return text.length() <= KEY_BYTES_MAX / 3 || text.getBytes(UTF_8).length <= KEY_BYTES_MAX;
    }

    public OptionalLong expirationMs() {
        String text = properties.expiration();
        return text != null && MILLISECONDS.matcher(text).matches()
                ? OptionalLong.of(Long.parseLong(text))
                : OptionalLong.empty();
    }

    public int bytes() {
        return properties.bytes().remaining() + body.remaining();
    }
}
