package io.gq.cli.queue;

import io.gq.cli.support.UsageException;
import io.gq.client.queue.NewQueue;
import io.gq.client.queue.QueueChanges;
import io.gq.core.queue.QueueConfig;
import io.gq.core.queue.QueuePolicy;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The lease and retry options that create-queue and alter-queue share. */
final class DeliveryOptions {

    @Option(
            names = "--lease",
            paramLabel = "TIME",
            description = "How long an unresponsive worker keeps a record. Default for a new queue: 30s.")
    @Nullable
    Duration lease;

    @Option(
            names = "--max-attempts",
            paramLabel = "N",
            description = "Failed attempts after which a record becomes a dead letter. Default for a new queue: 5.")
    @Nullable
    Integer attemptsMax;

    @Option(
            names = "--retry",
            paramLabel = "TIME",
            split = ",",
            description =
                    "Retry backoff. A single value doubles with each failure; a list gives each backoff, and its last value repeats. Default for a new queue: 1s.")
    List<Duration> retry = List.of();

    @Option(
            names = "--retry-max",
            paramLabel = "TIME",
            description = "Maximum of the doubling retry backoff. Default for a new queue: 10m.")
    @Nullable
    Duration retryMax;

    @Option(
            names = "--hold",
            paramLabel = "TIME",
            description =
                    "Age at which an unacknowledged record becomes a dead letter. Default for a new queue: 0s, no limit.")
    @Nullable
    Duration hold;

    @Option(
            names = "--config",
            paramLabel = "KEY=VALUE",
            description = "A queue setting. May be repeated. " + QueueConfig.HELP)
    Map<String, String> config = Map.of();

    void addTo(NewQueue.Builder queue) {
        config.forEach(queue::config);
        Optional.ofNullable(lease).ifPresent(queue::lease);
        Optional.ofNullable(attemptsMax).ifPresent(queue::attemptsMax);
        Optional.ofNullable(retryMax).ifPresent(queue::retryMax);
        Optional.ofNullable(hold).ifPresent(queue::hold);
        backoff(queue::retryFirst, queue::retries);
    }

    void addTo(QueueChanges changes) {
        config.forEach(changes::config);
        Optional.ofNullable(lease).ifPresent(changes::lease);
        Optional.ofNullable(attemptsMax).ifPresent(changes::attemptsMax);
        Optional.ofNullable(retryMax).ifPresent(changes::retryMax);
        Optional.ofNullable(hold).ifPresent(changes::hold);
        backoff(changes::retryFirst, changes::retries);
    }

    /** Returns the policy with the specified options applied. */
    QueuePolicy over(QueuePolicy base) {
        return base.withAttempts(
                        Objects.requireNonNullElse(lease, base.lease()),
                        Objects.requireNonNullElse(attemptsMax, base.attemptsMax()))
                .withBackoff(
                        retry.size() == 1 ? retry.get(0) : base.retryFirst(),
                        Objects.requireNonNullElse(retryMax, base.retryMax()),
                        retry.size() > 1 ? retry : retry.isEmpty() && retryMax == null ? base.retries() : List.of())
                .withHold(Objects.requireNonNullElse(hold, base.hold()))
                .withConfig(config);
    }

    private void backoff(Consumer<Duration> doubling, Consumer<List<Duration>> explicit) {
        if (retry.size() == 1) {
            doubling.accept(retry.get(0));
        } else if (retry.size() > 1) {
            if (retryMax != null && Collections.max(retry).compareTo(retryMax) > 0) {
                throw new UsageException("--retry lists a backoff above --retry-max. Shorten it, or omit --retry-max.");
            }
            explicit.accept(retry);
        }
    }
}
