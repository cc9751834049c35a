package io.gq.partition.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.record.Compression;
import io.gq.partition.leader.append.Appended;
import io.gq.partition.machine.config.ConfigBuilder;
import io.gq.partition.machine.config.PartitionConfig;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class DeadLetterIdentityTest {
    @Test
    void shouldDeduplicateABurstOfDeadLettersWithoutEvictingAProducer() {
        CompactedPartition partition = RoutedPartitions.plain();
        partition
                .machine()
                .reconfigure(new ConfigBuilder(PartitionConfig.DEFAULT)
                        .producers(3_600_000, 10)
                        .build());
        partition.appender.append(PartitionWorkload.batch(1, 1, 7, 0)).join();

        for (int i = 1; i <= 100; i++) {
            assertThat(appendLetter(partition, i).duplicate()).isFalse();
        }

        assertThat(appendLetter(partition, 1).duplicate()).isTrue();
        assertThat(partition.machine().producers().all()).containsOnlyKeys(7L);
    }

    private static Appended appendLetter(CompactedPartition partition, int number) {
        return partition
                .appender
                .appendDeadLetter(KeyedLog.batch(Compression.NONE, List.of("k=v")), new UUID(1, number), 1_000 + number)
                .join();
    }
}
