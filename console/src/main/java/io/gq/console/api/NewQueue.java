package io.gq.console.api;

import static java.util.Objects.requireNonNullElse;

import io.gq.console.http.Inputs;
import io.gq.core.QueueRange;
import io.gq.core.queue.QueuePolicy;
import io.gq.core.service.Principal;
import io.gq.gateway.cluster.Cluster;
import io.gq.gateway.cluster.Failures;
import io.gq.gateway.queues.QueueCreation;
import org.jspecify.annotations.Nullable;

/** The body of a request that creates a queue. */
record NewQueue(
        boolean jobs,
        @Nullable String topic,
        int partitions,
        boolean fromBeginning,
        @Nullable Long fromTimeMs,
        @Nullable Long toTimeMs,
        @Nullable Boolean byKey,
        @Nullable Boolean priorities,
        @Nullable String deadLetterTopic,
        @Nullable QueueSettings settings) {

    QueuePolicy applyTo(QueuePolicy base) {
        QueuePolicy policy = base.withJobs(jobs || base.jobs())
                .withOrder(
                        requireNonNullElse(byKey, base.byKey()),
                        requireNonNullElse(priorities, jobs || base.priorities()))
                .withDeadLetterTopic(requireNonNullElse(deadLetterTopic, base.deadLetterTopic()))
                .withRange(Failures.parsed(() -> QueueRange.ofMillis(fromTimeMs, toTimeMs)));
        return settings == null ? policy : settings.applyTo(policy);
    }

    QueueCreation creation(Cluster cluster, Principal principal, String name) {
        Inputs.check(
                !applyTo(QueuePolicy.DEFAULT).paused(),
                "A queue cannot be created paused. Pause it with a PATCH request.");
        return new QueueCreation(
                cluster, principal, name, requireNonNullElse(topic, name), partitions, fromBeginning, this::applyTo);
    }
}
