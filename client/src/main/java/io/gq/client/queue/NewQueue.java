package io.gq.client.queue;

import io.gq.core.QueueLimits;
import io.gq.core.QueueRange;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The specification of a queue to create; see {@link #builder}. Partitions cannot be added to a topic while one of its
 * queues has key ordering, holds jobs or has limits.
 *
 * @param fromStart whether the queue also delivers the records that the topic already holds
 * @param lease how long a worker holds a record unless it renews the lease; zero for 30 s
 * @param attemptsMax failed attempts after which a record becomes a dead letter; 0 for 5
 * @param retryFirst the backoff after the first failure, which doubles with each further one; zero for 1 s
 * @param retryMax the maximum of the doubling backoff; zero for 10 min
 * @param deadLetterTopic created if it does not exist; empty for the queue's name followed by "-dead"
 * @param byKey whether records with the same key are delivered one at a time, in order
 * @param priorities whether records with a higher {@link io.gq.client.producer.ProducerRecord#priority} are delivered first
 * @param retries the backoff after each failure, of which the last repeats; empty for a doubling backoff
 * @param hold the age at which an unacknowledged record becomes a dead letter; zero for no limit
 * @param jobs whether the queue holds jobs
 * @param limits concurrency and rate limits
 * @param range the history that a backfill queue delivers; unless it is {@link QueueRange#NONE}, {@code fromStart} is ignored
 * @param config further settings by name; see {@link io.gq.core.queue.QueueConfig}
 */
public record NewQueue(
        String name,
        String topic,
        boolean fromStart,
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
        QueueRange range,
        Map<String, String> config) {

    public NewQueue {
        retries = List.copyOf(retries);
        config = Map.copyOf(config);
    }

    /** Specifies a queue with the default config. */
    public NewQueue(
            String name,
            String topic,
            boolean fromStart,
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
            QueueRange range) {
        this(
                name,
                topic,
                fromStart,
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
                range,
                Map.of());
    }

    /** Specifies a queue without a time range. */
    public NewQueue(
            String name,
            String topic,
            boolean fromStart,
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
                fromStart,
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
                QueueRange.NONE);
    }

    /** Specifies a queue without ordering, priorities or limits. */
    public NewQueue(
            String name,
            String topic,
            boolean fromStart,
            Duration lease,
            int attemptsMax,
            Duration retryFirst,
            Duration retryMax,
            String deadLetterTopic) {
        this(
                name,
                topic,
                fromStart,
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

    /** Specifies a queue with default settings, which delivers the records written after its creation. */
    public static NewQueue over(String topic, String name) {
        return new NewQueue(name, topic, false, Duration.ZERO, 0, Duration.ZERO, Duration.ZERO, "");
    }

    /** Returns a copy with key ordering. */
    public NewQueue inOrderOfKeys() {
        return with(true, priorities, retries, hold, limits);
    }

    /** Returns a copy with priorities. */
    public NewQueue byPriority() {
        return with(byKey, true, retries, hold, limits);
    }

    /** Returns a copy with an explicit backoff after each failure. The last value repeats. */
    public NewQueue retryAfter(Duration... times) {
        return with(byKey, priorities, List.of(times), hold, limits);
    }

    /** Returns a copy that turns unacknowledged records into dead letters at the given age. */
    public NewQueue holdFor(Duration limit) {
        return with(byKey, priorities, retries, limit, limits);
    }

    /** Returns a copy with concurrency and rate limits. */
    public NewQueue limited(QueueLimits most) {
        return with(byKey, priorities, retries, hold, most);
    }

    private NewQueue with(boolean keys, boolean highestFirst, List<Duration> times, Duration limit, QueueLimits most) {
        return new NewQueue(
                name,
                topic,
                fromStart,
                lease,
                attemptsMax,
                retryFirst,
                retryMax,
                deadLetterTopic,
                keys,
                highestFirst,
                times,
                limit,
                jobs,
                most,
                range,
                config);
    }

    /** Returns a builder with default settings for a queue over the topic of the same name. */
    public static Builder builder(String name) {
        return new Builder(name);
    }

    /** Builds a {@link NewQueue}, which documents the defaults. */
    public static final class Builder {
        private final String name;
        private String topic;
        private boolean fromStart;
        private Duration lease = Duration.ZERO;
        private int attemptsMax;
        private Duration retryFirst = Duration.ZERO;
        private Duration retryMax = Duration.ZERO;
        private String deadLetterTopic = "";
        private boolean byKey;
        private boolean priorities;
        private List<Duration> retries = List.of();
        private Duration hold = Duration.ZERO;
        private boolean jobs;
        private QueueLimits limits = QueueLimits.NONE;
        private QueueRange range = QueueRange.NONE;
        private final Map<String, String> config = new HashMap<>();

        private Builder(String name) {
            this.name = name;
            this.topic = name;
        }

        /** Sets the topic to read. The default is the queue's name. */
        public Builder topic(String text) {
            topic = text;
            return this;
        }

        /** Sets whether the queue also delivers the records that the topic already holds. */
        public Builder fromStart(boolean enabled) {
            fromStart = enabled;
            return this;
        }

        /** Sets how long a worker holds a record unless it renews the lease. */
        public Builder lease(Duration time) {
            lease = time;
            return this;
        }

        /** Sets the number of failed attempts after which a record becomes a dead letter. */
        public Builder attemptsMax(int attempts) {
            attemptsMax = attempts;
            return this;
        }

        /** Sets the backoff after the first failure, which doubles with each further one. */
        public Builder retryFirst(Duration time) {
            retryFirst = time;
            return this;
        }

        /** Sets the maximum of the doubling backoff. */
        public Builder retryMax(Duration time) {
            retryMax = time;
            return this;
        }

        /** Sets the topic that receives dead letters. */
        public Builder deadLetterTopic(String text) {
            deadLetterTopic = text;
            return this;
        }

        /** Sets whether records with the same key are delivered one at a time, in order. */
        public Builder byKey(boolean enabled) {
            byKey = enabled;
            return this;
        }

        /** Sets whether records with a higher priority are delivered first. */
        public Builder priorities(boolean enabled) {
            priorities = enabled;
            return this;
        }

        /** Sets the backoff after each failure, instead of doubling it. The last value repeats. */
        public Builder retries(List<Duration> times) {
            retries = times;
            return this;
        }

        /** Sets the age at which an unacknowledged record becomes a dead letter; zero for no limit. */
        public Builder hold(Duration time) {
            hold = time;
            return this;
        }

        /** Sets whether the queue holds jobs. A job queue always has priorities. */
        public Builder jobs(boolean enabled) {
            jobs = enabled;
            return this;
        }

        /** Sets concurrency and rate limits. */
        public Builder limits(QueueLimits maximums) {
            limits = maximums;
            return this;
        }

        /** Sets the history to deliver, which makes it a backfill queue. Neither time may be in the future. Not for job queues. */
        public Builder range(QueueRange times) {
            range = times;
            return this;
        }

        /** Sets one of the {@linkplain io.gq.core.queue.QueueConfig settings by name}. Requires feature level 5. */
        public Builder config(String setting, String value) {
            config.put(setting, value);
            return this;
        }

        public NewQueue build() {
            return new NewQueue(
                    name,
                    topic,
                    fromStart,
                    lease,
                    attemptsMax,
                    retryFirst,
                    retryMax,
                    deadLetterTopic,
                    byKey,
                    priorities || jobs,
                    retries,
                    hold,
                    jobs,
                    limits,
                    range,
                    config);
        }
    }
}
