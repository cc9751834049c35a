package io.gq.kafka.api;

import io.gq.core.NodeId;
import io.gq.core.activity.ClientConnections;
import io.gq.core.quota.Quotas;
import io.gq.core.security.SecurityServices;
import io.gq.core.service.BrokerDescription;
import io.gq.core.service.KafkaAdminService;
import io.gq.core.service.Services;
import io.gq.core.time.Scheduler;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * What the broker provides to the handlers.
 *
 * @param nanoTime monotonic, in nanoseconds
 * @param random thread-safe
 * @param workers runs handlers; tasks may read from disk but must not wait for each other
 */
public record KafkaEnvironment(
        LongSupplier nanoTime,
        InstantSource clock,
        RandomGenerator random,
        Scheduler scheduler,
        Executor workers,
        Services services,
        KafkaAdminService admin,
        SecurityServices security,
        DryRuns dryRuns,
        ClientConnections connections,
        Quotas quotas,
        Supplier<KafkaConfig> settings,
        KafkaMetrics metrics) {

    /** Services that cannot change anything. */
    public record DryRuns(Services services, KafkaAdminService admin, SecurityServices security) {}

    /** Returns the environment of the handlers for requests that set {@code validateOnly}. */
    public KafkaEnvironment forDryRuns() {
        return new KafkaEnvironment(
                nanoTime,
                clock,
                random,
                scheduler,
                workers,
                dryRuns.services(),
                dryRuns.admin(),
                dryRuns.security(),
                dryRuns,
                connections,
                quotas,
                settings,
                metrics);
    }

    /** Returns the settings in force, which may change while the broker runs. */
    public KafkaConfig config() {
        return settings.get();
    }

    public AuthorizedOperations authorizedOperations() {
        return new AuthorizedOperations(security.authorizer());
    }

    public List<NodeId> liveBrokers(RequestContext context) {
        // The service reads an empty list as "all topics"; no topic has the empty name.
        return services.cluster().metadata(context.principal(), context.listener(), List.of("")).brokers().stream()
                .filter(BrokerDescription::alive)
                .map(BrokerDescription::node)
                .toList();
    }

    public TopicLookup topics() {
        return new TopicLookup(services.topics());
    }
}
