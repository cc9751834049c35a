package io.gq.partition.leader.half;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.DecodeGate;
import io.gq.core.record.Record;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatches;
import io.gq.partition.machine.config.PartitionConfig;
import java.nio.ByteBuffer;

/** Rejects at the prepare whatever could fail later: once the local transaction has committed, the commit must succeed. */
final class HalfMessageRules {

    private HalfMessageRules() {}

    /** Decodes every record, because checks and lists have to. */
    static RecordBatch checkBatch(ByteBuffer bytes) {
        RecordBatch batch = RecordBatches.checkProduced(bytes, Integer.MAX_VALUE);
        if (batch.hasProducerId() || batch.transactional()) {
            throw invalid("A half message cannot have a producer id or be part of a transaction.");
        }
        DecodeGate.run(() -> checkRecords(batch));
        return batch;
    }

    private static void checkRecords(RecordBatch batch) {
        for (Record record : batch.records()) {
            if (BrokerHeaders.delay(record.headers())) {
                throw invalid("A half message cannot be delayed or recurring; remove the delay or the schedule.");
            }
            try {
                BrokerHeaders unused = BrokerHeaders.of(record.headers());
            } catch (IllegalArgumentException e) {
                throw invalid("record " + (record.offset() - batch.baseOffset()) + ", " + e.getMessage());
            }
        }
    }

    static void checkTopic(PartitionConfig config, RecordBatch batch) {
        if (config.deduplicationMs() > 0) {
            throw invalid("Topics with deduplication, including job queues, do not accept half messages;"
                    + " use another topic or an outbox table.");
        }
        if (batch.sizeInBytes() > config.batchBytesMax()) {
            throw new BrokerException(
                    ErrorCode.MESSAGE_TOO_LARGE,
                    "batchBytes: " + batch.sizeInBytes() + " (expected: <= " + config.batchBytesMax() + ")");
        }
    }

    private static BrokerException invalid(String message) {
        return new BrokerException(ErrorCode.INVALID_REQUEST, message);
    }
}
