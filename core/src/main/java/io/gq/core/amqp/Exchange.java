package io.gq.core.amqp;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.TopicName;
import java.util.List;
import java.util.Optional;

/**
 * Routes AMQP's messages to the queues and exchanges that are bound to it. Names are those in gq, with the prefix of a virtual host.
 *
 * @param type one of {@link #TYPES}
 * @param durable only compared with the declarations of clients; every exchange survives a restart
 * @param autoDelete whether it is deleted with the last binding of which it is the source
 * @param internal whether clients cannot publish to it
 * @param alternate the exchange for messages that match no binding; empty if there is none
 * @param delayed whether it honours the header {@code x-delay}
 */
public record Exchange(
        String name,
        String type,
        boolean durable,
        boolean autoDelete,
        boolean internal,
        String alternate,
        boolean delayed) {

    public static final List<String> TYPES = List.of("direct", "fanout", "topic", "headers");

    /** Describes a durable exchange without further options. */
    public static Exchange of(String name, String type) {
        return new Exchange(name, type, true, false, false, "", false);
    }

    /** Returns the type of an exchange that every virtual host has, such as {@code amq.topic}. */
    public static Optional<String> predeclaredType(String name) {
        int start = name.lastIndexOf("amq.");
        if (start < 0 || (start > 0 && name.charAt(start - 1) != '.')) {
            return Optional.empty();
        }
        String type = name.substring(start + "amq.".length());
        return type.equals("match") ? Optional.of("headers") : Optional.of(type).filter(TYPES::contains);
    }

    /** @throws BrokerException for an invalid name or type */
    public Exchange validated() {
        TopicName.check(name);
        if (!alternate.isEmpty()) {
            TopicName.check(alternate);
        }
        if (!TYPES.contains(type)) {
            throw new BrokerException(
                    ErrorCode.INVALID_REQUEST,
                    "type: '" + type + "' (expected: one of " + String.join(", ", TYPES) + ")");
        }
        return this;
    }
}
