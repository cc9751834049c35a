package io.gq.kafka.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.TopicId;
import io.gq.core.queue.Leased;
import io.gq.core.service.ShareGroupService;
import io.gq.core.service.ShareGroupService.Partition;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ShareFetchResponseData.AcquiredRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

class ShareFetchResponseBuilderTest {

    private static final Partition PARTITION = new Partition(new TopicId(new UUID(1, 1)), 0);

    @Test
    void shouldSendBatchesOnceAndInOffsetOrderWhenLeasedByPriority() {
        ByteBuffer log = ByteBuffer.allocate(1024);
        for (int base = 0; base < 6; base += 2) {
            log.put(MemoryRecords.withRecords(
                            (long) base, Compression.NONE, new SimpleRecord(new byte[1]), new SimpleRecord(new byte[1]))
                    .buffer());
        }
        log.flip();
        List<Leased> leased = Stream.of(5, 0, 4)
                .map(offset -> new Leased(0, offset, offset + 1L, 1, 0, Leased.Isolation.NONE, log))
                .toList();

        var partition = new ShareFetchResponseBuilder(Set.of(), Duration.ZERO)
                .build(new ShareGroupService.Acquired(Map.of(PARTITION, leased), Map.of()))
                .responses()
                .iterator()
                .next()
                .partitions()
                .get(0);

        assertThat(partition.acquiredRecords())
                .extracting(AcquiredRecords::firstOffset)
                .containsExactly(0L, 4L, 5L);
        assertThat(((MemoryRecords) partition.records()).records())
                .extracting(record -> record.offset())
                .containsExactly(0L, 1L, 4L, 5L);
    }
}
