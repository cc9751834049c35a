package io.gq.partition.machine.config;

import io.gq.partition.log.LogConfig;
import io.gq.partition.log.RetentionPolicy;
import org.jspecify.annotations.Nullable;

/**
 * Settings of one partition; all may be changed while it runs ({@link PartitionStateMachine#reconfigure}).
 *
 * @param log how segments lie on this node's disk
 * @param retention what the leader proposes to trim
 * @param batchBytesMax largest record batch a producer may send
 * @param producerExpiryMs a producer that appended nothing for so long is forgotten at the next trim
 * @param producersMax producers remembered; the one longest silent goes first
 * @param timestampType whose clock labels the records
 * @param deduplicationMs a batch whose content was taken within that time is not taken again; 0: it is
 * @param compaction null unless the partition is compacted
 * @param loading whether the topic is being restored, imported or mirrored
 * @param localRetention what the leader keeps on the disks once it is uploaded; null unless the partition is tiered
 */
public record PartitionConfig(
        LogConfig log,
        RetentionPolicy retention,
        int batchBytesMax,
        long producerExpiryMs,
        int producersMax,
        TimestampType timestampType,
        long deduplicationMs,
        @Nullable CompactionPolicy compaction,
        boolean loading,
        @Nullable RetentionPolicy localRetention) {

    /** The defaults of every setting. */
    public static final PartitionConfig DEFAULT = new PartitionConfig(
            new LogConfig(256L << 20, 7L * 24 * 3600 * 1000, 4 << 20, 8L << 20, true),
            new RetentionPolicy(7L * 24 * 3600 * 1000, RetentionPolicy.UNLIMITED),
            1 << 20,
            24L * 3600 * 1000,
            10_000,
            TimestampType.CREATE,
            0,
            null,
            false,
            null);

    public PartitionConfig {
        atLeastOne("batchBytesMax", batchBytesMax);
        atLeastOne("producerExpiryMs", producerExpiryMs);
        atLeastOne("producersMax", producersMax);
    }

    /** How old the first record of a segment may get before the next record starts another one. */
    public long segmentMsMax() {
        return Math.min(
                retention.segmentMsMax(), localRetention == null ? Long.MAX_VALUE : localRetention.segmentMsMax());
    }

    private static void atLeastOne(String name, long value) {
        if (value < 1) {
            throw new IllegalArgumentException(name + ": " + value + " (expected: >= 1)");
        }
    }
}
