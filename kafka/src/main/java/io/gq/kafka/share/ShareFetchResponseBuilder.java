package io.gq.kafka.share;

import io.gq.core.queue.Leased;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatches;
import io.gq.core.service.ShareGroupService;
import io.gq.core.service.ShareGroupService.Partition;
import io.gq.kafka.api.KafkaErrors;
import io.gq.kafka.api.TopicLookup;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData.AcquiredRecords;
import org.apache.kafka.common.message.ShareFetchResponseData.LeaderIdAndEpoch;
import org.apache.kafka.common.message.ShareFetchResponseData.PartitionData;
import org.apache.kafka.common.message.ShareFetchResponseData.ShareFetchableTopicResponse;
import org.apache.kafka.common.record.internal.MemoryRecords;

/** Assembles one ShareFetch response. Not thread-safe. */
final class ShareFetchResponseBuilder {

    private final ShareFetchResponseData response = new ShareFetchResponseData();
    private final Map<Partition, PartitionData> entries = new HashMap<>();

    ShareFetchResponseBuilder(Set<Partition> requested, Duration lock) {
        response.setAcquisitionLockTimeoutMs((int) lock.toMillis());
        requested.forEach(this::entry);
    }

    void acknowledged(List<Acknowledgements.Result> results) {
        results.forEach(result -> entry(result.partition())
                .setAcknowledgeErrorCode(result.error().code())
                .setAcknowledgeErrorMessage(result.message()));
    }

    ShareFetchResponseData build(ShareGroupService.Acquired acquired) {
        acquired.failures()
                .forEach((partition, failure) -> entry(partition)
                        .setErrorCode(KafkaErrors.ofPartition(failure).code())
                        .setErrorMessage(KafkaErrors.message(failure)));
        acquired.records()
                .forEach((partition, leased) ->
                        entry(partition).setRecords(records(leased)).setAcquiredRecords(ranges(leased)));
        return response;
    }

    /** The client walks the batches and the ranges together, and acknowledges as a gap any offset that it finds out of order. */
    private static MemoryRecords records(List<Leased> leased) {
        SortedMap<Long, ByteBuffer> batches = new TreeMap<>();
        for (Leased range : leased) {
            int position = range.batches().position();
            for (RecordBatch batch : RecordBatches.in(range.batches())) {
                if (batch.baseOffset() < range.to()
                        && batch.nextOffset() > range.from()
                        && !batch.control()
                        && batch.recordsCount() > 0) {
                    batches.put(batch.baseOffset(), range.batches().slice(position, batch.sizeInBytes()));
                }
                position += batch.sizeInBytes();
            }
        }
        ByteBuffer joined = ByteBuffer.allocate(
                batches.values().stream().mapToInt(ByteBuffer::remaining).sum());
        batches.values().forEach(joined::put);
        return MemoryRecords.readableRecords(joined.flip());
    }

    private static List<AcquiredRecords> ranges(List<Leased> leased) {
        return leased.stream()
                .sorted(Comparator.comparingLong(Leased::from))
                .map(range -> new AcquiredRecords()
                        .setFirstOffset(range.from())
                        .setLastOffset(range.to() - 1)
                        .setDeliveryCount(deliveryCount(range)))
                .toList();
    }

    /** A suspect was delivered before, even if that did not count as an attempt. */
    private static short deliveryCount(Leased range) {
        return (short) Math.max(range.attempts() + 1, range.isolation() == Leased.Isolation.NONE ? 1 : 2);
    }

    private PartitionData entry(Partition partition) {
        return entries.computeIfAbsent(partition, this::addEntry);
    }

    private PartitionData addEntry(Partition partition) {
        Uuid topic = TopicLookup.uuid(partition.topic());
        if (response.responses().find(topic) == null) {
            response.responses().add(new ShareFetchableTopicResponse().setTopicId(topic));
        }
        PartitionData entry = new PartitionData()
                .setPartitionIndex(partition.index())
                .setRecords(MemoryRecords.EMPTY)
                .setCurrentLeader(new LeaderIdAndEpoch().setLeaderId(-1).setLeaderEpoch(-1));
        response.responses().find(topic).partitions().add(entry);
        return entry;
    }
}
