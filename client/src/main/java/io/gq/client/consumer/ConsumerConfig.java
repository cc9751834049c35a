package io.gq.client.consumer;

import io.gq.core.service.ReadLevel;
import java.time.Duration;

/**
 * The settings of a consumer.
 *
 * @param start the start position for newly assigned partitions; in a group, FAIL requires a committed offset
 * @param reset the policy for a position that retention has already deleted
 * @param level the consistency level of reads
 * @param followerReads whether to prefer followers to leaders if the read level allows it
 * @param pollRecordsMax the maximum number of records per poll
 * @param fetchBytes the maximum size of a fetch response, capped at 60 MB; a single larger batch is still returned
 * @param partitionBytes the maximum bytes per partition in a response; the consumer prefetches twice this amount
 * @param fetchBytesMin the minimum bytes that a fetch waits for
 * @param fetchWait how long a broker waits for {@code fetchBytesMin}
 * @param blockMax how long a call may block to look up metadata, offsets or a position
 */
public record ConsumerConfig(
        OffsetReset start,
        OffsetReset reset,
        ReadLevel level,
        boolean followerReads,
        int pollRecordsMax,
        int fetchBytes,
        int partitionBytes,
        int fetchBytesMin,
        Duration fetchWait,
        Duration blockMax) {

    public static final ConsumerConfig DEFAULT = new ConsumerConfig(
            OffsetReset.EARLIEST,
            OffsetReset.EARLIEST,
            ReadLevel.COMMITTED,
            false,
            1000,
            8 << 20,
            1 << 20,
            1,
            Duration.ofMillis(500),
            Duration.ofSeconds(10));

    public ConsumerConfig {
        atLeastOne("pollRecordsMax", pollRecordsMax);
        atLeastOne("fetchBytes", fetchBytes);
        atLeastOne("partitionBytes", partitionBytes);
        atLeastOne("fetchBytesMin", fetchBytesMin);
        if (fetchWait.isNegative()) {
            throw new IllegalArgumentException("fetchWait: " + fetchWait + " (expected: >= 0)");
        }
        if (blockMax.isNegative() || blockMax.isZero()) {
            throw new IllegalArgumentException("blockMax: " + blockMax + " (expected: > 0)");
        }
    }

    private static void atLeastOne(String name, int value) {
        if (value < 1) {
            throw new IllegalArgumentException(name + ": " + value + " (expected: >= 1)");
        }
    }
}
