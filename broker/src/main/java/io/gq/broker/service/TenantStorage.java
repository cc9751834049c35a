package io.gq.broker.service;

import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.PartitionImage;
import io.gq.controller.image.TopicImage;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.GroupId;
import io.gq.core.quota.TenantUsage;
import io.gq.core.security.Tenant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * What each tenant stores in the whole cluster, from the sizes that the brokers last reported. A leader decides alone whether to accept a
 * write, so a tenant can exceed its limit by what it writes between two reports. Thread-safe.
 */
public final class TenantStorage {
    private Map<GroupId, Long> sizes = Map.of();
    private volatile Map<String, TenantUsage> usage = Map.of();
    private volatile List<Tenant> full = List.of();

    /** @param reported a partition that is missing keeps its previous size, so that a broker's failure frees no space */
    public synchronized void update(ClusterImage image, Map<GroupId, Long> reported) {
        List<Tenant> tenants = image.security().tenants();
        Map<GroupId, Long> nextSizes = new HashMap<>();
        Map<String, TenantUsage> nextUsage = new HashMap<>();
        for (TopicImage topic : tenants.isEmpty() ? List.<TopicImage>of() : image.topics()) {
            image.security().tenantOf(topic.name()).ifPresent(tenant -> {
                long bytes = 0;
                for (PartitionImage partition : topic.partitions()) {
                    long size = reported.getOrDefault(partition.group(), sizes.getOrDefault(partition.group(), 0L));
                    nextSizes.put(partition.group(), size);
                    bytes += size;
                }
                nextUsage.merge(
                        tenant.name(), new TenantUsage(1, topic.partitions().size(), bytes), TenantUsage::plus);
            });
        }
        sizes = nextSizes;
        usage = nextUsage;
        full = tenants.stream()
                .filter(tenant -> tenant.bytesMax() > 0 && usage(tenant).bytes() >= tenant.bytesMax())
                .toList();
    }

    public TenantUsage usage(Tenant tenant) {
        return usage.getOrDefault(tenant.name(), TenantUsage.NONE);
    }

    /** @throws BrokerException TENANT_LIMIT_EXCEEDED if the topic's owner has no room for more records */
    public void checkRoom(String topic) {
        for (Tenant tenant : full) {
            if (tenant.owns(topic)) {
                throw new BrokerException(
                        ErrorCode.TENANT_LIMIT_EXCEEDED,
                        "Tenant '" + tenant.name() + "' stores " + usage(tenant).bytes() + " bytes, and its limit is "
                                + tenant.bytesMax() + ".");
            }
        }
    }
}
