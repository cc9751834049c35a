package io.gq.simulation.workload.backups;

import com.google.protobuf.ByteString;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatches;
import io.gq.proto.v1.TopicRecord;
import io.gq.simulation.workload.client.StoredRecord;
import java.util.List;

/** Everything that a restore point has of a topic. */
public record CapturedTopic(TopicRecord definition, List<Partition> partitions) {

    /**
     * @param batches pages of consecutive batches, from the start offset to the end offset
     * @param rows pages of the partition's tables
     */
    record Partition(long startOffset, long endOffset, List<ByteString> batches, List<ByteString> rows) {

        List<StoredRecord> records() {
            return batches.stream()
                    .flatMap(page -> StoredRecord.in(page, 0, Long.MAX_VALUE).stream())
                    .toList();
        }
    }

    static long endOffsetOf(ByteString page) {
        long endOffset = 0;
        for (RecordBatch batch : RecordBatches.in(page.asReadOnlyByteBuffer())) {
            endOffset = batch.nextOffset();
        }
        return endOffset;
    }
}
