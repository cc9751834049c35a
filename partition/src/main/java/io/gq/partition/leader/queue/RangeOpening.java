package io.gq.partition.leader.queue;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.QueueRange;
import io.gq.partition.log.TimestampOffset;
import io.gq.partition.machine.PartitionStateMachine;
import io.gq.partition.state.queue.QueueStep;
import java.util.function.LongUnaryOperator;

/** Resolves the times of a backfill queue to the offsets of one partition. */
final class RangeOpening {

    private RangeOpening() {}

    /**
     * Returns the step that opens the queue. May read the disk.
     *
     * @param added whether the partition is newer than the queue, so that all of its records were written after both times
     * @throws NotLocalException if a time falls among evicted records
     */
    static QueueStep step(PartitionStateMachine machine, QueueRange range, boolean added, long metadataVersion) {
        if (!machine.features().has(Feature.QUEUE_RANGES)) {
            throw new BrokerException(
                    ErrorCode.NOT_READY, "The partition has not reached the cluster's feature level yet.");
        }
        long logStart = machine.logStartOffset();
        // Read first: a record that is appended during a lookup may be on either side of its time.
        long logEnd = machine.highWatermark();
        LongUnaryOperator offset = timeMs -> added
                ? logStart
                : machine.offsetForTimestamp(timeMs)
                        .map(TimestampOffset::offset)
                        .orElse(logEnd);
        long start = range.fromMs().map(offset::applyAsLong).orElse(logStart);
        return range.toMs().isEmpty()
                ? new QueueStep.Open(start, metadataVersion)
                : new QueueStep.OpenRange(start, offset.applyAsLong(range.toMs().get()), metadataVersion);
    }
}
