package io.gq.core.queue;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The settings of a queue that travel by name, in {@link QueuePolicy#config}. Only this class and the code that acts on a setting know it.
 * A stored map has only the values that differ from the default, so a queue without any is the same at every feature level.
 */
public final class QueueConfig {

    /** Whether a failed record waits for the queue's backoff, and an expired one becomes a suspect. */
    public static final String REDELIVERY = "redelivery";

    /** Whether {@link QueuePolicy#attemptsMax} applies. */
    public static final String ATTEMPTS = "attempts";

    /** Whether a dead record is copied to the dead-letter topic, or discarded. */
    public static final String DEAD_LETTERS = "dead_letters";

    /** Starts the settings that record an AMQP client's declaration. They have no defaults, and are fixed when the queue is created. */
    public static final String AMQP_PREFIX = "amqp.";

    /** Completes the help of a command's option. */
    public static final String HELP =
            "redelivery=backoff (the default) waits before retrying a failed record, and redelivery=immediate does not."
                    + " attempts=limited (the default) applies the maximum number of attempts, and attempts=unlimited does not."
                    + " dead_letters=topic (the default) keeps dead records in the dead-letter topic, and dead_letters=discard does not.";

    private static final String IMMEDIATE = "immediate";
    private static final String UNLIMITED = "unlimited";
    private static final String DISCARD = "discard";
    private static final int SHOWN_MAX = 64;

    /** The values of each setting, starting with its default. */
    private static final Map<String, List<String>> VALUES = Map.of(
            REDELIVERY, List.of("backoff", IMMEDIATE),
            ATTEMPTS, List.of("limited", UNLIMITED),
            DEAD_LETTERS, List.of("topic", DISCARD));

    private static final Map<String, Pattern> AMQP_VALUES = Stream.of(
                    Map.entry("(?s).{0,255}", "name vhost x-dead-letter-exchange x-dead-letter-routing-key"),
                    Map.entry("true|false", "durable owns-topic x-single-active-consumer"),
                    Map.entry("\\d{1,18}", "x-message-ttl x-expires x-max-length x-max-priority x-delivery-limit"),
                    Map.entry("drop-head|reject-publish", "x-overflow"))
            .flatMap(names -> Stream.of(names.getValue().split(" "))
                    .map(name -> Map.entry(AMQP_PREFIX + name, Pattern.compile(names.getKey()))))
            .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));

    private QueueConfig() {}

    public static boolean redeliversImmediately(Map<String, String> config) {
        return IMMEDIATE.equals(config.get(REDELIVERY));
    }

    public static boolean hasUnlimitedAttempts(Map<String, String> config) {
        return UNLIMITED.equals(config.get(ATTEMPTS));
    }

    public static boolean discardsDeadLetters(Map<String, String> config) {
        return DISCARD.equals(config.get(DEAD_LETTERS));
    }

    /** Returns the settings that start with {@link #AMQP_PREFIX}. */
    public static Map<String, String> ofAmqp(Map<String, String> config) {
        Map<String, String> declared = new TreeMap<>(config);
        declared.keySet().removeIf(name -> !name.startsWith(AMQP_PREFIX));
        return Collections.unmodifiableMap(declared);
    }

    /** Returns the map as it is stored. It keeps what it does not know, which a newer broker may. */
    public static Map<String, String> withoutDefaults(Map<String, String> config) {
        Map<String, String> stored = new TreeMap<>(config);
        VALUES.forEach((name, values) -> stored.remove(name, values.get(0)));
        return Collections.unmodifiableMap(stored);
    }

    /** Returns every setting. As a change, the result also restores the defaults of those that the map lacks. */
    public static Map<String, String> withDefaults(Map<String, String> config) {
        Map<String, String> all = new TreeMap<>(config);
        VALUES.forEach((name, values) -> all.putIfAbsent(name, values.get(0)));
        return Collections.unmodifiableMap(all);
    }

    /**
     * Returns the value if the setting allows it.
     *
     * @throws BrokerException INVALID_REQUEST
     */
    public static String check(String name, String value) {
        Pattern pattern = AMQP_VALUES.get(name);
        if (pattern != null) {
            if (!pattern.matcher(value).matches()) {
                throw invalid(name, value, List.of("a value that matches " + pattern));
            }
            return value;
        }
        List<String> values = VALUES.get(name);
        if (values == null) {
            throw invalid("config", name, List.copyOf(withDefaults(Map.of()).keySet()));
        }
        if (!values.contains(value)) {
            throw invalid(name, value, values);
        }
        return value;
    }

    private static BrokerException invalid(String name, String value, List<String> expected) {
        String shown = value.length() > SHOWN_MAX ? value.substring(0, SHOWN_MAX) + "..." : value;
        return new BrokerException(
                ErrorCode.INVALID_REQUEST,
                name + ": '" + shown + "' (expected: " + String.join(" or ", expected) + ")");
    }
}
