package io.gq.core;

import java.util.Set;
import java.util.regex.Pattern;

/** The rule for topic names: 1 to 249 letters, digits, dots, underscores and dashes; not "." or "..". */
public final class TopicName {

    private static final int LENGTH_MAX = 249;
    private static final Pattern LEGAL = Pattern.compile("[a-zA-Z0-9._-]+");

    private static final Set<String> KAFKA_INTERNAL =
            Set.of("__consumer_offsets", "__transaction_state", "__share_group_state");

    private TopicName() {}

    /**
     * Returns the name unchanged.
     *
     * @throws BrokerException with {@link ErrorCode#INVALID_TOPIC} where the name breaks the rule
     */
    public static String check(String name) {
        if (!isLegal(name)) {
            throw new BrokerException(
                    ErrorCode.INVALID_TOPIC,
                    "topic name: '" + abbreviate(name) + "' (expected: 1 to " + LENGTH_MAX
                            + " characters of [a-zA-Z0-9._-], not '.' or '..')");
        }
        return name;
    }

    public static boolean isLegal(String name) {
        return name.length() <= LENGTH_MAX
                && !name.equals(".")
                && !name.equals("..")
                && LEGAL.matcher(name).matches();
    }

    /** As {@link #check}, but the names of topics that brokers make for themselves pass as well. */
    public static String checkAny(String name) {
        return isInternal(name) ? name : check(name);
    }

    /** Whether it is a topic that brokers made for themselves: only they write to it or change it. */
    public static boolean isInternal(String name) {
        return name.equals(CoordinatorTopic.NAME);
    }

    /** False for the names of Kafka's internal topics, because tools would take an empty one for a cluster without groups or transactions. */
    public static boolean allowsAutoCreation(String name) {
        return !KAFKA_INTERNAL.contains(name);
    }

    /** @throws BrokerException with {@link ErrorCode#INVALID_TOPIC} unless the name {@link #allowsAutoCreation} */
    public static void checkAutoCreation(String name) {
        if (!allowsAutoCreation(name)) {
            throw new BrokerException(
                    ErrorCode.INVALID_TOPIC,
                    "Topic '" + name
                            + "' has the name of one of Kafka's internal topics, and is never created automatically."
                            + " Choose another name.");
        }
    }

    private static String abbreviate(String name) {
        return name.length() <= 64 ? name : name.substring(0, 64) + "...";
    }
}
