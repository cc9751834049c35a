package io.gq.amqp.model;

import io.gq.core.amqp.Arguments;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Keeps the header {@code x-death}, which lists the queues that have dead-lettered a message, the most recent first. */
public final class DeathHistory {

    /** Why a queue gave up on a message. */
    public enum Reason {
        REJECTED,
        EXPIRED,
        MAXLEN,
        DELIVERY_LIMIT;

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private static final String DEATHS = "x-death";

    private DeathHistory() {}

    /**
     * Returns the message as it is published to a dead-letter exchange.
     *
     * @param routingKey replaces all of the message's keys; null to keep them
     */
    public static Message deadLetter(
            Message message, String queue, Reason reason, Instant time, String exchange, @Nullable String routingKey) {
        Map<String, Object> headers = new HashMap<>();
        headers.put(DEATHS, withDeath(message, queue, reason, time));
        for (String prefix : List.of("x-first-death-", "x-last-death-")) {
            if (prefix.contains("last") || !message.properties().hasHeader(prefix + "reason")) {
                headers.put(prefix + "reason", reason.label());
                headers.put(prefix + "queue", queue);
                headers.put(prefix + "exchange", message.exchange());
            }
        }
        MessageProperties properties = message.properties()
                .withoutExpiration()
                .withHeaders(headers, routingKey == null ? Set.of() : Set.of(Message.CC));
        return routingKey == null
                ? new Message(exchange, message.routingKey(), message.hiddenKeys(), properties, message.body())
                : new Message(exchange, routingKey, List.of(), properties, message.body());
    }

    @SuppressWarnings("JavaUtilDate") // the library's type for a timestamp
    private static List<Map<?, ?>> withDeath(Message message, String queue, Reason reason, Instant time) {
        Map<Object, Object> latest = new HashMap<>(Map.of(
                "queue", queue,
                "reason", reason.label(),
                "time", Date.from(time),
                "exchange", message.exchange(),
                "routing-keys", message.visibleKeys()));
        String expiration = message.properties().expiration();
        if (expiration != null) {
            latest.put("original-expiration", expiration);
        }
        List<Map<?, ?>> deaths = new ArrayList<>(List.of(latest));
        long count = 1;
        for (Map<?, ?> death : deaths(message)) {
            if (has(death, "queue", queue) && has(death, "reason", reason.label())) {
                count += Objects.requireNonNullElse(Arguments.integer(death.get("count")), 1L);
                latest.putAll(death);
            } else {
                deaths.add(death);
            }
        }
        latest.put("count", count);
        return deaths;
    }

    /** Whether a dead letter has been in the queue before, and no consumer has rejected it since. It would then circulate forever. */
    public static boolean isCycle(Message letter, String queue) {
        for (Map<?, ?> death : deaths(letter)) {
            if (has(death, "reason", Reason.REJECTED.label())) {
                return false;
            }
            if (has(death, "queue", queue)) {
                return true;
            }
        }
        return false;
    }

    private static List<Map<?, ?>> deaths(Message message) {
        List<Map<?, ?>> deaths = new ArrayList<>();
        if (message.properties().header(DEATHS) instanceof List<?> entries) {
            for (Object entry : entries) {
                if (entry instanceof Map<?, ?> death) {
                    deaths.add(death);
                }
            }
        }
        return deaths;
    }

    private static boolean has(Map<?, ?> death, String field, String value) {
        return value.equals(Tables.text(death.get(field)));
    }
}
