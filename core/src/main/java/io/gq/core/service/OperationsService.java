package io.gq.core.service;

import io.gq.core.NodeId;
import io.gq.core.quota.TenantUsage;
import io.gq.core.security.Tenant;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The status of this broker and of replicas, and leader transfers. Thread-safe; no method blocks, and all are safe to retry. */
public interface OperationsService {

    Duration SAMPLE_INTERVAL = Duration.ofSeconds(5);

    /**
     * @param growthBytesPerS the growth of the stored bytes over the period of {@link #rates}
     * @param lastScrubMs 0 if no scrub has completed since the start
     */
    record Status(long startedMs, long diskFreeBytes, long storedBytes, double growthBytesPerS, long lastScrubMs) {}

    /** Rates per second. {@code timeMs} is a multiple of {@link #SAMPLE_INTERVAL}, so that brokers' samples can be added. */
    record Rates(
            long timeMs,
            double produceBytes,
            double produceBatches,
            double fetchBytes,
            double queueDeliveries,
            double rejected) {}

    /**
     * The committed offsets and the size of a local replica.
     *
     * @param stableOffset the first offset of the oldest open transaction, or {@code endOffset} if none is open
     * @param bytes counts each record once, whether it is on the disk, in the object store or in both
     * @param transactionalId of that transaction; null if there is none, or the caller may not describe it
     */
    record Log(
            int partition,
            long startOffset,
            long stableOffset,
            long endOffset,
            long bytes,
            long localBytes,
            long remoteBytes,
            @Nullable String transactionalId) {

        /** Describes a replica without an open transaction, whose records are all on its disk. */
        public Log(int partition, long startOffset, long endOffset, long bytes) {
            this(partition, startOffset, endOffset, endOffset, bytes, bytes, 0, null);
        }
    }

    /** The setting {@code cluster_name}, which is public like the metrics that carry it. */
    String clusterName();

    /** The time of the newest restore point that a backup has stored, or 0 if there is none. */
    long lastBackupMs(Principal principal);

    /** What counts towards a tenant's limits. The caller must have obtained the tenant from an authorized call. */
    TenantUsage usage(Tenant tenant);

    Status status(Principal principal);

    /** This broker's rates of the last 15 minutes, oldest first. */
    List<Rates> rates(Principal principal);

    /** The topic's replicas that this broker serves. Needs no quorum; empty for an unknown topic. */
    List<Log> logs(Principal principal, String topic);

    /** The number of delayed records and schedules in the partitions that this broker leads, by topic. */
    Map<String, Long> delayedRecords(Principal principal);

    /** Queries every replica of a partition. Brokers that are known to be down are reported without waiting for them. */
    CompletableFuture<List<ReplicaState>> replicas(Principal principal, String topic, int partition);

    /** @param to null for the preferred leader */
    CompletableFuture<Void> transferLeader(Principal principal, String topic, int partition, @Nullable NodeId to);
}
