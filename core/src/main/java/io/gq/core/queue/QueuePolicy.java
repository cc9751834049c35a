package io.gq.core.queue;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.QueueLimits;
import io.gq.core.QueueRange;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * How a queue delivers its records. The constructor checks nothing, because the controller has to read whatever an earlier version stored;
 * call {@link #validated} on what a user supplies.
 *
 * @param lease how long a worker holds a record unless it extends the lease
 * @param attemptsMax failed attempts after which a record becomes a dead letter
 * @param retryFirst the backoff after the first failure; it doubles with each further one
 * @param retryMax the maximum backoff
 * @param byKey whether the records of a key are delivered one at a time, in order
 * @param priorities whether records with a higher priority are delivered first
 * @param retries the backoff after each failure, of which the last repeats; if empty, the backoff doubles
 * @param hold the age at which an unacknowledged record becomes a dead letter; zero for no limit
 * @param jobs whether the queue holds jobs
 * @param paused whether delivery is suspended
 * @param range the history that a backfill queue delivers; fixed when the queue is created
 * @param config the settings of {@link QueueConfig} that differ from their defaults
 */
public record QueuePolicy(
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

    /** The longest backoff or delay. */
    public static final Duration DELAY_MAX = Duration.ofDays(365);

    public static final QueuePolicy DEFAULT = new QueuePolicy(
            Duration.ofSeconds(30),
            5,
            Duration.ofSeconds(1),
            Duration.ofMinutes(10),
            "",
            false,
            false,
            List.of(),
            Duration.ZERO,
            false,
            QueueLimits.NONE,
            false,
            QueueRange.NONE);

    private static final int ATTEMPTS_MAX = 1_000;
    private static final int RETRIES_MAX = 100;

    public QueuePolicy {
        retries = List.copyOf(retries);
        config = QueueConfig.withoutDefaults(config);
    }

    /** Describes a queue with the default config. */
    public QueuePolicy(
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
    public QueuePolicy(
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

    /** @throws BrokerException INVALID_REQUEST if a value is out of range */
    public QueuePolicy validated() {
        check("lease", lease, Duration.ofMillis(100), Duration.ofDays(1));
        check("retry_first", retryFirst, Duration.ofMillis(1), DELAY_MAX);
        if (retryMax.compareTo(retryFirst) < 0) {
            throw invalid(
                    "retry_max",
                    retryMax.toMillis() + " ms",
                    "at least the first backoff, " + retryFirst.toMillis() + " ms; raise it with --retry-max");
        }
        check("retry_max", retryMax, retryFirst, DELAY_MAX);
        if (retries.size() > RETRIES_MAX) {
            throw invalid("retry_ms", retries.size() + " values", "at most " + RETRIES_MAX);
        }
        retries.forEach(retry -> check("retry_ms", retry, Duration.ofMillis(1), DELAY_MAX));
        check("hold", hold, Duration.ZERO, Duration.ofDays(10_000));
        if (attemptsMax < 1 || attemptsMax > ATTEMPTS_MAX) {
            throw invalid("attempts_max", Integer.toString(attemptsMax), "1 to " + ATTEMPTS_MAX);
        }
        config.forEach(QueueConfig::check);
        if (byKey && limits.keys()) {
            throw new BrokerException(
                    ErrorCode.INVALID_REQUEST,
                    "key_running_max and key_rate cannot be combined with by_key, which already delivers one record per key at a time.");
        }
        if (jobs && range.any()) {
            throw new BrokerException(
                    ErrorCode.INVALID_REQUEST,
                    "A job queue cannot have a time range, because it must run every job. Replay its topic with an ordinary queue of another name.");
        }
        return this;
    }

    private static void check(String name, Duration value, Duration min, Duration max) {
        if (value.compareTo(min) < 0 || value.compareTo(max) > 0) {
            throw invalid(name, value.toMillis() + " ms", min.toMillis() + " to " + max.toMillis() + " ms");
        }
    }

    private static BrokerException invalid(String name, String value, String expected) {
        return new BrokerException(ErrorCode.INVALID_REQUEST, name + ": " + value + " (expected: " + expected + ")");
    }

    public QueuePolicy withAttempts(Duration newLease, int newAttemptsMax) {
        return copy(draft -> {
            draft.lease = newLease;
            draft.attemptsMax = newAttemptsMax;
        });
    }

    public QueuePolicy withBackoff(Duration first, Duration max, List<Duration> each) {
        return copy(draft -> {
            draft.retryFirst = first;
            draft.retryMax = max;
            draft.retries = each;
        });
    }

    public QueuePolicy withOrder(boolean newByKey, boolean newPriorities) {
        return copy(draft -> {
            draft.byKey = newByKey;
            draft.priorities = newPriorities;
        });
    }

    public QueuePolicy withDeadLetterTopic(String topic) {
        return copy(draft -> draft.deadLetterTopic = topic);
    }

    public QueuePolicy withJobs(boolean newJobs) {
        return copy(draft -> draft.jobs = newJobs);
    }

    public QueuePolicy withHold(Duration newHold) {
        return copy(draft -> draft.hold = newHold);
    }

    public QueuePolicy withLimits(QueueLimits newLimits) {
        return copy(draft -> draft.limits = newLimits);
    }

    public QueuePolicy withPaused(boolean newPaused) {
        return copy(draft -> draft.paused = newPaused);
    }

    public QueuePolicy withRange(QueueRange newRange) {
        return copy(draft -> draft.range = newRange);
    }

    /** Changes the named settings of the config, and keeps the others. */
    public QueuePolicy withConfig(Map<String, String> changes) {
        return copy(draft -> draft.config.putAll(changes));
    }

    private QueuePolicy copy(Consumer<Draft> change) {
        Draft draft = new Draft();
        change.accept(draft);
        return new QueuePolicy(
                draft.lease,
                draft.attemptsMax,
                draft.retryFirst,
                draft.retryMax,
                draft.deadLetterTopic,
                draft.byKey,
                draft.priorities,
                draft.retries,
                draft.hold,
                draft.jobs,
                draft.limits,
                draft.paused,
                draft.range,
                draft.config);
    }

    /** The components of a copy, which start with the values of the original. */
    private final class Draft {
        Duration lease = lease();
        int attemptsMax = attemptsMax();
        Duration retryFirst = retryFirst();
        Duration retryMax = retryMax();
        String deadLetterTopic = deadLetterTopic();
        boolean byKey = byKey();
        boolean priorities = priorities();
        List<Duration> retries = retries();
        Duration hold = hold();
        boolean jobs = jobs();
        QueueLimits limits = limits();
        boolean paused = paused();
        QueueRange range = range();
        Map<String, String> config = new HashMap<>(config());
    }
}
