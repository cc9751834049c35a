package io.gq.cli.transaction;

import io.gq.cli.support.UsageException;
import io.gq.core.TopicPartition;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Selects a partition whose leader is asked instead of the transaction coordinators. */
final class PartitionOptions {

    @Option(names = "--topic", paramLabel = "TOPIC", description = "Topic of the partition. Requires --partition.")
    @Nullable
    String topic;

    @Option(names = "--partition", paramLabel = "N", description = "Partition in which the transaction is open.")
    @Nullable
    Integer partition;

    Optional<TopicPartition> selected() {
        if (topic == null && partition == null) {
            return Optional.empty();
        }
        if (topic == null || partition == null) {
            throw new UsageException("specify both --topic and --partition, or neither");
        }
        if (partition < 0) {
            throw new UsageException("--partition: " + partition + " (expected: >= 0)");
        }
        return Optional.of(new TopicPartition(topic, partition));
    }
}
