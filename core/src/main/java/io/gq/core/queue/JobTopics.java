package io.gq.core.queue;

import io.gq.core.BrokerException;
import java.util.Map;
import java.util.function.Function;

/** What a job queue requires of its topic. The SDK and the REST API share these rules. */
public final class JobTopics {

    private static final String DEDUPLICATION = "deduplication_enabled";
    private static final String WINDOW = "deduplication_window_ms";

    private JobTopics() {}

    /** Returns the settings that a topic needs for jobs. A longer deduplication window in its {@code current} settings is kept. */
    public static Map<String, String> config(Map<String, String> current) {
        return config(Math.max(JobEncoding.WINDOW_MS, Long.parseLong(current.getOrDefault(WINDOW, "0"))));
    }

    static Map<String, String> config(long windowMs) {
        return Map.of(DEDUPLICATION, "true", WINDOW, Long.toString(windowMs));
    }

    /** @param failure creates the exception to throw from its message */
    public static void checkName(String queue, String topic, Function<String, BrokerException> failure) {
        if (!queue.equals(topic)) {
            throw failure.apply(
                    "A job queue must have the same name as its topic, but " + queue + " reads " + topic + ".");
        }
    }

    public static boolean deduplicates(Map<String, String> config) {
        return "true".equals(config.get(DEDUPLICATION));
    }

    /** The error message for a topic that {@linkplain #deduplicates does not deduplicate}. */
    public static String withoutDeduplication(String topic) {
        return "Topic " + topic
                + " exists without deduplication, which jobs need. Enable it with: gq-admin alter-topic " + topic
                + " --config " + DEDUPLICATION + "=true --config " + WINDOW + "=" + JobEncoding.WINDOW_MS;
    }
}
