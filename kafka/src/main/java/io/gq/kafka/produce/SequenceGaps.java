package io.gq.kafka.produce;

import io.gq.core.TopicName;
import io.gq.core.record.RecordBatch;
import io.gq.kafka.api.CloseConnectionException;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;

/**
 * Hides the sequence errors that a retriable rejection causes in the batches pipelined behind it.
 *
 * <p>A client that receives a sequence error starts a new producer epoch and resends everything in flight, including batches that were
 * written, which duplicates them. So a batch that directly follows a rejected one gets the same retriable error. If the client resends it
 * without its predecessor, it gets the real error, and cannot be stuck.
 *
 * <p>One instance serves one connection, and sees its results one at a time in request order.
 */
final class SequenceGaps {
    /** More than one request can name; a client could otherwise grow the map with partitions that do not exist. */
    static final int PARTITIONS_MAX = 50_000;

    private final Map<Partition, Gap> gaps = new HashMap<>();

    /** @param topic its name or id, as the request has it */
    record Partition(String topic, int index) {}

    private record Gap(long producerId, short epoch, int nextSequence, Errors error) {}

    /**
     * Returns the error to report for a batch.
     *
     * @throws CloseConnectionException if too many partitions have a gap; the client then resends its batches in order
     */
    Errors report(Partition partition, RecordBatch batch, Errors result) {
        if (!batch.hasProducerId()) {
            return result;
        }
        Errors reported = result;
        Gap gap = gaps.get(partition);
        if (gap != null
                && gap.producerId() == batch.producerId()
                && gap.epoch() == batch.producerEpoch()
                && gap.nextSequence() == batch.baseSequence()) {
            gaps.remove(partition);
            if (result == Errors.OUT_OF_ORDER_SEQUENCE_NUMBER || result == Errors.UNKNOWN_PRODUCER_ID) {
                reported = gap.error();
            }
        }
        if (reported.exception() instanceof RetriableException && TopicName.isLegal(partition.topic())) {
            if (gaps.size() >= PARTITIONS_MAX) {
                throw new CloseConnectionException("writes to more than " + PARTITIONS_MAX + " partitions have failed");
            }
            int nextSequence = (batch.baseSequence() + batch.recordsCount()) & Integer.MAX_VALUE;
            gaps.put(partition, new Gap(batch.producerId(), batch.producerEpoch(), nextSequence, reported));
        }
        return reported;
    }
}
