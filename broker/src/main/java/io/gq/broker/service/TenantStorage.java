package io.gq.broker.service;

import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.PartitionImage;
import io.gq.controller.image.TopicImage;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.GroupId;
import io.gq.core.quota.TenantUsage;
import io.gq.core.record.DecodeGate;
import io.gq.core.record.Record;
import io.gq.core.record.RecordBatch;
import io.gq.core.security.Tenant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What each tenant stores in the whole cluster, from the sizes that the brokers last reported. A leader decides alone whether to accept a
 * write, so a tenant can exceed its limit by what it writes between two reports. Thread-safe.
 *
 * <p>Some writes free space later: a tombstone lets compaction remove a value, and a dead letter or a route's copy lets retention pass its
 * record. A tenant that is full therefore has a reserve for them, as large as what it stored when it became full.
 */
public final class TenantStorage {

    /** A tenant that is at or over its limit. */
    private record Full(Tenant tenant, long bytes, long reserveBytes) {}

    private Map<GroupId, Long> sizes = Map.of();
    private volatile Map<String, TenantUsage> usage = Map.of();
    private volatile List<Full> full = List.of();

    /** @param reported a partition that is missing keeps its previous size, so that a broker's failure frees no space */
    public synchronized void update(ClusterImage image, Map<GroupId, Long> reported) {
        List<Tenant> tenants = image.security().tenants();
        Map<GroupId, Long> nextSizes = new HashMap<>();
        Map<String, TenantUsage> nextUsage = new HashMap<>();
        Map<String, Long> firstReported = new HashMap<>();
        for (TopicImage topic : tenants.isEmpty() ? List.<TopicImage>of() : image.topics()) {
            image.security().tenantOf(topic.name()).ifPresent(tenant -> {
                long bytes = 0;
                for (PartitionImage partition : topic.partitions()) {
                    Long before = sizes.get(partition.group());
                    Long size = reported.getOrDefault(partition.group(), before);
                    if (size != null) {
                        nextSizes.put(partition.group(), size);
                        firstReported.merge(tenant.name(), before == null ? size : 0L, Long::sum);
                        bytes += size;
                    }
                }
                nextUsage.merge(
                        tenant.name(), new TenantUsage(1, topic.partitions().size(), bytes), TenantUsage::plus);
            });
        }
        sizes = nextSizes;
        usage = nextUsage;
        full = tenants.stream()
                .filter(tenant -> tenant.bytesMax() > 0 && usage(tenant).bytes() >= tenant.bytesMax())
                .map(tenant -> full(tenant, firstReported.getOrDefault(tenant.name(), 0L)))
                .toList();
    }

    /** @param firstReported bytes of partitions whose size was unknown until now, as after a start; they are not growth */
    private Full full(Tenant tenant, long firstReported) {
        long bytes = usage(tenant).bytes();
        Full before = fullOwner(tenant.prefix());
        boolean sameLimit = before != null && before.tenant().bytesMax() == tenant.bytesMax();
        return new Full(tenant, bytes, sameLimit ? before.reserveBytes() + firstReported : bytes);
    }

    public TenantUsage usage(Tenant tenant) {
        return usage.getOrDefault(tenant.name(), TenantUsage.NONE);
    }

    /** Whether the topic belongs to a tenant that is at or over its limit. */
    public boolean isFull(String topic) {
        return fullOwner(topic) != null;
    }

    /** Whether both topics belong to the same tenant, and it is at or over its limit. */
    public boolean shareFullTenant(String topic, String other) {
        Full owner = fullOwner(topic);
        return owner != null && owner.tenant().owns(other);
    }

    /** @throws BrokerException TENANT_LIMIT_EXCEEDED if the topic's tenant has no room for more records */
    public void checkRoom(String topic) {
        Full owner = fullOwner(topic);
        if (owner != null) {
            throw exceeded(owner, "");
        }
    }

    /** As {@link #checkRoom(String)}, except that a batch of tombstones for a compacted topic may use the reserve. */
    public void checkRoom(String topic, boolean compacted, RecordBatch batch) {
        if (compacted && isFull(topic) && DecodeGate.call(() -> onlyTombstones(batch))) {
            checkReserve(topic);
        } else {
            checkRoom(topic);
        }
    }

    /** @throws BrokerException TENANT_LIMIT_EXCEEDED if the topic's tenant has also used up its reserve */
    public void checkReserve(String topic) {
        Full owner = fullOwner(topic);
        if (owner != null && owner.bytes() - owner.reserveBytes() >= owner.reserveBytes()) {
            throw exceeded(owner, " It has also used up its reserve for tombstones, dead letters, signals and routes.");
        }
    }

    private @Nullable Full fullOwner(String name) {
        for (Full candidate : full) {
            if (candidate.tenant().owns(name)) {
                return candidate;
            }
        }
        return null;
    }

    private static boolean onlyTombstones(RecordBatch batch) {
        for (Record record : batch.records()) {
            if (record.key() == null || record.value() != null) {
                return false;
            }
        }
        return true;
    }

    private static BrokerException exceeded(Full owner, String more) {
        return new BrokerException(
                ErrorCode.TENANT_LIMIT_EXCEEDED,
                "Tenant '" + owner.tenant().name() + "' stores " + owner.bytes() + " bytes, and its limit is "
                        + owner.tenant().bytesMax() + "." + more);
    }
}
