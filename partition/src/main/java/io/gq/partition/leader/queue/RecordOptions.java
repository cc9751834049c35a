package io.gq.partition.leader.queue;

import io.gq.core.queue.QueueConfig;
import io.gq.core.queue.QueuePolicy;
import io.gq.core.record.BrokerHeaders;
import java.util.List;
import java.util.OptionalLong;
import java.util.random.RandomGenerator;

/** The options in a record's headers, which take precedence over the queue's policy. */
record RecordOptions(long timestampMs, BrokerHeaders headers) {

    static final RecordOptions NONE = new RecordOptions(0, BrokerHeaders.NONE);

    /** Keeps records that failed together from returning together. */
    private static final double JITTER = 0.1;

    private static final int DOUBLINGS_MAX = 40;

    /** Keeps a record's counters from overflowing. */
    private static final int UNLIMITED_ATTEMPTS = 1_000_000_000;

    /** Whether the time to live has passed; never while the brokers do not agree on the time. */
    boolean isExpired(OptionalLong wallMs) {
        return wallMs.isPresent()
                && headers.timeToLiveMs().isPresent()
                && wallMs.getAsLong() - timestampMs > headers.timeToLiveMs().getAsLong();
    }

    boolean isLastAttempt(int attempt, QueuePolicy policy) {
        int max = QueueConfig.hasUnlimitedAttempts(policy.config()) ? UNLIMITED_ATTEMPTS : policy.attemptsMax();
        return attempt >= headers.attemptsMax().orElse(max);
    }

    long backoffMs(int failures, QueuePolicy policy, RandomGenerator random) {
        if (!headers.retryMs().isEmpty()) {
            return nth(headers.retryMs(), failures);
        }
        if (QueueConfig.redeliversImmediately(policy.config())) {
            return 0;
        }
        double doubledMs = policy.retryFirst().toMillis() * Math.pow(2, Math.min(DOUBLINGS_MAX, failures - 1));
        double backoffMs = policy.retries().isEmpty()
                ? Math.min(doubledMs, (double) policy.retryMax().toMillis())
                : (double) nth(policy.retries(), failures).toMillis();
        return (long) (backoffMs * (1 + JITTER * (2 * random.nextDouble() - 1)));
    }

    private static <T> T nth(List<T> values, int n) {
        return values.get(Math.min(n, values.size()) - 1);
    }
}
