package io.gq.core.quota;

/**
 * What counts towards the limits of a tenant.
 *
 * @param bytes of the records on disk, counting one replica of each partition
 */
public record TenantUsage(int topics, int partitions, long bytes) {
    public static final TenantUsage NONE = new TenantUsage(0, 0, 0);

    public TenantUsage plus(TenantUsage other) {
        return new TenantUsage(topics + other.topics, partitions + other.partitions, bytes + other.bytes);
    }
}
