package io.gq.core.amqp;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Passes the messages of an exchange that match it on to a queue or to another exchange. It is identified by all of its components.
 *
 * @param arguments by which a headers exchange matches, in the form of {@link Arguments}
 */
public record Binding(
        String source, String routingKey, String destination, boolean toQueue, Map<String, String> arguments) {

    /** The argument that says how many of the others must match. */
    public static final String MATCH = "x-match";

    public static final List<String> MATCHES = List.of("all", "any", "all-with-x", "any-with-x");

    public Binding {
        arguments = Collections.unmodifiableMap(new TreeMap<>(arguments));
    }

    public static Binding toQueue(String source, String routingKey, String queue) {
        return new Binding(source, routingKey, queue, true, Map.of());
    }

    /**
     * Describes a binding to whichever of the queue and the exchange is not empty.
     *
     * @throws BrokerException INVALID_REQUEST unless exactly one is
     */
    public static Binding toEither(
            String source, String routingKey, String queue, String exchange, Map<String, String> arguments) {
        require(queue.isEmpty() != exchange.isEmpty(), "A binding leads to either a queue or an exchange.");
        return new Binding(source, routingKey, queue + exchange, exchange.isEmpty(), arguments);
    }

    /** @throws BrokerException INVALID_REQUEST for a routing key or an argument that no message could match */
    public Binding validated() {
        require(Arguments.isShort(routingKey), "A routing key has at most 255 bytes.");
        arguments.forEach((name, value) -> {
            require(Arguments.isShort(name), "The name of an argument has at most 255 bytes.");
            require(
                    Arguments.isValue(value),
                    "argument " + name + ": '" + value
                            + "' (expected: text, or a form such as '(integer) 5', '(boolean) true', '(void)' or '(text) (in parentheses)')");
        });
        return this;
    }

    /** Whether the exchange is one of its ends and the queue its destination. An empty name stands for any. */
    public boolean touches(String exchange, String queue) {
        return (exchange.isEmpty() || source.equals(exchange) || (!toQueue && destination.equals(exchange)))
                && (queue.isEmpty() || (toQueue && destination.equals(queue)));
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new BrokerException(ErrorCode.INVALID_REQUEST, message);
        }
    }

    /** Such as {@code events -> queue orders with key 'order.*'}. */
    @Override
    public String toString() {
        return source + " -> " + (toQueue ? "queue " : "exchange ") + destination
                + (routingKey.isEmpty() ? "" : " with key '" + routingKey + "'")
                + (arguments.isEmpty() ? "" : " " + arguments);
    }
}
