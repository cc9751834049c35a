package io.gq.console.api;

import static java.util.Objects.requireNonNullElse;

import io.gq.core.QueueLimits;
import io.gq.core.Rate;
import io.gq.core.queue.QueueConfig;
import io.gq.core.queue.QueuePolicy;
import io.gq.gateway.cluster.Failures;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The settings of a queue that can be changed. In a request, null keeps a value. */
record QueueSettings(
        @Nullable Long leaseMs,
        @Nullable Integer maxAttempts,
        @Nullable Long retryFirstMs,
        @Nullable Long retryMaxMs,
        @Nullable List<Long> retryMs,
        @Nullable Long holdMs,
        @Nullable Integer runningMax,
        @Nullable String rate,
        @Nullable Integer keyRunningMax,
        @Nullable String keyRate,
        @Nullable Boolean paused,
        @Nullable Map<String, String> config) {

    static QueueSettings of(QueuePolicy policy) {
        QueueLimits limits = policy.limits();
        return new QueueSettings(
                policy.lease().toMillis(),
                policy.attemptsMax(),
                policy.retryFirst().toMillis(),
                policy.retryMax().toMillis(),
                policy.retries().stream().map(Duration::toMillis).toList(),
                policy.hold().toMillis(),
                limits.running(),
                limits.rate().toString(),
                limits.keyRunning(),
                limits.keyRate().toString(),
                policy.paused(),
                QueueConfig.withDefaults(policy.config()));
    }

    QueuePolicy applyTo(QueuePolicy policy) {
        QueueLimits before = policy.limits();
        QueueLimits limits = Failures.parsed(() -> new QueueLimits(
                requireNonNullElse(runningMax, before.running()),
                rate == null ? before.rate() : Rate.of(rate),
                requireNonNullElse(keyRunningMax, before.keyRunning()),
                keyRate == null ? before.keyRate() : Rate.of(keyRate)));
        // A list of backoffs would override a new exponential backoff.
        List<Duration> kept = retryFirstMs == null && retryMaxMs == null ? policy.retries() : List.of();
        return policy.withAttempts(
                        duration(leaseMs, policy.lease()), requireNonNullElse(maxAttempts, policy.attemptsMax()))
                .withBackoff(
                        duration(retryFirstMs, policy.retryFirst()),
                        duration(retryMaxMs, policy.retryMax()),
                        retryMs == null
                                ? kept
                                : retryMs.stream().map(Duration::ofMillis).toList())
                .withHold(duration(holdMs, policy.hold()))
                .withLimits(limits)
                .withPaused(requireNonNullElse(paused, policy.paused()))
                .withConfig(requireNonNullElse(config, Map.of()));
    }

    private static Duration duration(@Nullable Long ms, Duration fallback) {
        return ms == null ? fallback : Duration.ofMillis(ms);
    }
}
