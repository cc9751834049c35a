package io.gq.controller.topic;

import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.TopicImage;
import io.gq.core.security.Tenant;
import java.util.List;
import java.util.Optional;

/** A tenant's limits on topics and partitions. They are checked when a command is applied, so concurrent requests cannot exceed them. */
final class TenantLimits {
    private TenantLimits() {}

    /** Returns why the owner of the topic cannot have this many more topics and partitions. */
    static Optional<String> violation(ClusterImage image, String topic, int topics, int partitions) {
        Tenant tenant = image.security().tenantOf(topic).orElse(null);
        if (tenant == null) {
            return Optional.empty();
        }
        List<TopicImage> owned = image.topics().stream()
                .filter(other -> tenant.owns(other.name()))
                .toList();
        int ownedPartitions =
                owned.stream().mapToInt(other -> other.partitions().size()).sum();
        return violation(tenant, "topics", owned.size(), topics, tenant.topicsMax())
                .or(() -> violation(tenant, "partitions", ownedPartitions, partitions, tenant.partitionsMax()));
    }

    private static Optional<String> violation(Tenant tenant, String what, int used, int added, int max) {
        return max == 0 || added == 0 || used + added <= max
                ? Optional.empty()
                : Optional.of("Tenant '" + tenant.name() + "' has " + used + " of at most " + max + " " + what
                        + ", and cannot add " + added + ".");
    }
}
