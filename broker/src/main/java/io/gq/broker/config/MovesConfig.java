package io.gq.broker.config;

import io.gq.core.ByteSize;

/**
 * Limits on replica moves.
 *
 * @param bytesPerSecond at which this broker sends existing data to new replicas, across all partitions; 0 means unlimited
 * @param concurrentMax copies that a broker sends or receives at a time; the controller leader's value applies
 */
public record MovesConfig(ByteSize bytesPerSecond, int concurrentMax) {

    public MovesConfig {
        new Checks("moves.")
                .that(
                        bytesPerSecond.bytes() == 0 || bytesPerSecond.bytes() >= 4096,
                        "bytes_per_second",
                        bytesPerSecond,
                        "0 for no limit, or at least 4KB")
                .range("concurrent_max", concurrentMax, 1, 256)
                .done();
    }
}
