package io.gq.core.queue;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The settings of a queue that travel by name, in {@link QueuePolicy#config}. Only this class and the code that acts on a setting know it.
 * A stored map has only the values that differ from the default, so a queue without any is the same at every feature level.
 */
public final class QueueConfig {

    /** Whether a failed record waits for the queue's backoff, and an expired one becomes a suspect. */
    public static final String REDELIVERY = "redelivery";

    /** Completes the help of a command's option. */
    public static final String HELP =
            "redelivery=backoff (the default) waits before retrying a failed record, and redelivery=immediate does not.";

    private static final String IMMEDIATE = "immediate";
    private static final int SHOWN_MAX = 64;

    /** The values of each setting, starting with its default. */
    private static final Map<String, List<String>> VALUES = Map.of(REDELIVERY, List.of("backoff", IMMEDIATE));

    private QueueConfig() {}

    public static boolean redeliversImmediately(Map<String, String> config) {
        return IMMEDIATE.equals(config.get(REDELIVERY));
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
