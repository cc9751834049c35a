package io.gq.client.queue;

import io.gq.core.QueueLimits;
import io.gq.core.QueueRange;
import io.gq.core.queue.QueuePolicy;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * The settings of a queue, as described in {@link NewQueue}.
 *
 * @param paused whether delivery is suspended
 * @param config the settings by name that differ from their defaults
 */
public record QueueDescription(
        String name,
        String topic,
        int partitions,
        Duration lease,
        int attemptsMax,
        Duration retryFirst,
        Duration retryMax,
        String deadLetterTopic,
        boolean byKey,
        boolean priorities,
        List<Duration> retries,
        Duration hold,
        boolean jobs,
        QueueLimits limits,
        boolean paused,
        QueueRange range,
        Map<String, String> config) {

    public QueueDescription {
        retries = List.copyOf(retries);
        config = Map.copyOf(config);
    }

    /** Describes a queue with the default config. */
    public QueueDescription(
            String name,
            String topic,
            int partitions,
            Duration lease,
            int attemptsMax,
            Duration retryFirst,
            Duration retryMax,
            String deadLetterTopic,
            boolean byKey,
            boolean priorities,
            List<Duration> retries,
            Duration hold,
            boolean jobs,
            QueueLimits limits,
            boolean paused,
            QueueRange range) {
        this(
                name,
                topic,
                partitions,
                lease,
                attemptsMax,
                retryFirst,
                retryMax,
                deadLetterTopic,
                byKey,
                priorities,
                retries,
                hold,
                jobs,
                limits,
                paused,
                range,
                Map.of());
    }

    /** Describes a queue without a time range. */
    public QueueDescription(
            String name,
            String topic,
            int partitions,
            Duration lease,
            int attemptsMax,
            Duration retryFirst,
            Duration retryMax,
            String deadLetterTopic,
            boolean byKey,
            boolean priorities,
            List<Duration> retries,
            Duration hold,
            boolean jobs,
            QueueLimits limits,
            boolean paused) {
        this(
                name,
                topic,
                partitions,
                lease,
                attemptsMax,
                retryFirst,
                retryMax,
                deadLetterTopic,
                byKey,
                priorities,
                retries,
                hold,
                jobs,
                limits,
                paused,
                QueueRange.NONE);
    }

    /** Describes a queue that is not paused. */
    public QueueDescription(
            String name,
            String topic,
            int partitions,
            Duration lease,
            int attemptsMax,
            Duration retryFirst,
            Duration retryMax,
            String deadLetterTopic,
            boolean byKey,
            boolean priorities,
            List<Duration> retries,
            Duration hold,
            boolean jobs,
            QueueLimits limits) {
        this(
                name,
                topic,
                partitions,
                lease,
                attemptsMax,
                retryFirst,
                retryMax,
                deadLetterTopic,
                byKey,
                priorities,
                retries,
                hold,
                jobs,
                limits,
                false);
    }

    /** Describes a queue without ordering, priorities or limits. */
    public QueueDescription(
            String name,
            String topic,
            int partitions,
            Duration lease,
            int attemptsMax,
            Duration retryFirst,
            Duration retryMax,
            String deadLetterTopic) {
        this(
                name,
                topic,
                partitions,
                lease,
                attemptsMax,
                retryFirst,
                retryMax,
                deadLetterTopic,
                false,
                false,
                List.of(),
                Duration.ZERO,
                false,
                QueueLimits.NONE);
    }

    /** Returns all settings. */
    public QueuePolicy policy() {
        return new QueuePolicy(
                lease,
                attemptsMax,
                retryFirst,
                retryMax,
                deadLetterTopic,
                byKey,
                priorities,
                retries,
                hold,
                jobs,
                limits,
                paused,
                range,
                config);
    }
}
