package io.gq.spring;

import io.gq.client.GqClient;
import io.gq.client.GqException;
import java.time.Duration;
import java.util.Map;
import org.springframework.boot.actuate.health.Health;
import org.springframework.boot.actuate.health.HealthIndicator;

/** Is up if a broker responds and accepts the credentials, and every worker is running. */
final class GqHealthIndicator implements HealthIndicator {

    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final GqClient client;
    private final JobWorkers workers;
    private final String queue;

    GqHealthIndicator(GqClient client, JobWorkers workers, String queue) {
        this.client = client;
        this.workers = workers;
        this.queue = queue;
    }

    @Override
    public Health health() {
        Map<String, String> states = workers.states();
        Health.Builder health =
                states.values().stream().allMatch(QueueRunner.RUNNING::equals) ? Health.up() : Health.down();
        try {
            // Unlike describing the cluster, this needs no permission.
            var unused = client.queues().within(TIMEOUT).find(queue);
        } catch (GqException e) {
            health.down().withDetail("error", Problems.describe(e));
        }
        return health.withDetail("workers", states).build();
    }
}
