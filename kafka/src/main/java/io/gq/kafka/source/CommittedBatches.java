package io.gq.kafka.source;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.core.source.SourceReader.Fetched;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.PriorityQueue;
import java.util.Set;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.FetchResponse;

/**
 * Reduces one partition of a {@code read_committed} response to the batches that a consumer would see. The response lists
 * every aborted transaction that overlaps it, so no state is carried from one fetch to the next.
 */
final class CommittedBatches {

    private final PriorityQueue<AbortedTransaction> upcoming =
            new PriorityQueue<>(Comparator.comparingLong(AbortedTransaction::firstOffset));
    private final Set<Long> abortingProducers = new HashSet<>();

    private CommittedBatches(PartitionData data) {
        if (data.abortedTransactions() != null) {
            upcoming.addAll(data.abortedTransactions());
        }
    }

    /** @throws BrokerException CORRUPT_BATCH or MESSAGE_TOO_LARGE, naming the offset */
    static Fetched of(TopicPartition partition, long offset, PartitionData data) {
        CommittedBatches filter = new CommittedBatches(data);
        MemoryRecords records = (MemoryRecords) FetchResponse.recordsOrFail(data);
        ByteBuffer bytes = records.buffer();
        BatchConverter converter = new BatchConverter(partition);
        int position = bytes.position();
        long nextOffset = offset;
        int leaderEpoch = RecordBatch.NO_PARTITION_LEADER_EPOCH;
        try {
            for (RecordBatch batch : records.batches()) {
                batch.ensureValid();
                boolean visible = filter.visible(batch);
                if (batch.nextOffset() > nextOffset) {
                    if (visible) {
                        converter.add(batch, bytes.slice(position, batch.sizeInBytes()), nextOffset);
                    }
                    nextOffset = batch.nextOffset();
                    leaderEpoch = batch.partitionLeaderEpoch();
                }
                position += batch.sizeInBytes();
            }
            return new Fetched(
                    partition, offset, nextOffset, converter.finish(), leaderEpoch, data.highWatermark(), null);
        } catch (KafkaException e) {
            throw new BrokerException(
                    ErrorCode.CORRUPT_BATCH,
                    "The source's batch at offset " + nextOffset + " of " + partition + " is corrupt: "
                            + SourceErrors.reason(e),
                    e);
        }
    }

    private boolean visible(RecordBatch batch) {
        while (!upcoming.isEmpty() && upcoming.peek().firstOffset() <= batch.lastOffset()) {
            abortingProducers.add(upcoming.remove().producerId());
        }
        if (batch.isControlBatch()) {
            // Compaction can leave a control batch without its record.
            Iterator<Record> marker = batch.iterator();
            if (marker.hasNext() && ControlRecordType.parse(marker.next().key()) == ControlRecordType.ABORT) {
                abortingProducers.remove(batch.producerId());
            }
            return false;
        }
        boolean aborted = batch.isTransactional() && abortingProducers.contains(batch.producerId());
        return !aborted && !Integer.valueOf(0).equals(batch.countOrNull());
    }
}
