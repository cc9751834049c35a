package io.gq.client.producer;

import io.gq.core.record.Compression;
import java.time.Duration;
import java.util.Optional;

/**
 * The settings of a producer.
 *
 * @param linger how long a partly filled batch waits for more records
 * @param batchBytes the maximum batch size before compression; a larger record is sent in its own batch
 * @param inFlightMax the maximum batches in flight per partition; at most 16, the number a partition tracks per
 *     producer
 * @param bufferBytes the buffer size for unacknowledged records across all partitions
 * @param blockMax how long {@link Producer#send} may block for buffer space or metadata
 * @param deliveryTimeout the time limit from send to acknowledgement, including retries
 * @param compression the codec; if empty, each topic's {@code compression_type} applies, or else none
 * @param idempotent whether brokers deduplicate retries and keep them in order
 */
public record ProducerConfig(
        Duration linger,
        int batchBytes,
        int inFlightMax,
        long bufferBytes,
        Duration blockMax,
        Duration deliveryTimeout,
        Optional<Compression> compression,
        boolean idempotent) {

    public static final ProducerConfig DEFAULT = new ProducerConfig(
            Duration.ofMillis(1),
            64 << 10,
            16,
            32L << 20,
            Duration.ofSeconds(10),
            Duration.ofSeconds(30),
            Optional.empty(),
            true);

    public ProducerConfig {
        if (linger.isNegative()) {
            throw new IllegalArgumentException("linger: " + linger + " (expected: >= 0)");
        }
        atLeast("batchBytes", batchBytes, 128);
        atLeast("bufferBytes", bufferBytes, batchBytes);
        if (inFlightMax < 1 || inFlightMax > 16) {
            throw new IllegalArgumentException("inFlightMax: " + inFlightMax + " (expected: 1 to 16)");
        }
        if (blockMax.isNegative()) {
            throw new IllegalArgumentException("blockMax: " + blockMax + " (expected: >= 0)");
        }
        if (deliveryTimeout.isNegative() || deliveryTimeout.isZero()) {
            throw new IllegalArgumentException("deliveryTimeout: " + deliveryTimeout + " (expected: > 0)");
        }
    }

    private static void atLeast(String name, long value, long least) {
        if (value < least) {
            throw new IllegalArgumentException(name + ": " + value + " (expected: >= " + least + ")");
        }
    }
}
