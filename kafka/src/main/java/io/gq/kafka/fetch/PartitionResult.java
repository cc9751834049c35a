package io.gq.kafka.fetch;

import io.gq.core.service.FetchService.IdlePartition;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.jspecify.annotations.Nullable;

/**
 * One partition of a Fetch response.
 *
 * @param idle set if the consumer is at the partition's end
 */
record PartitionResult(
        WantedPartition.Key key,
        PartitionData data,
        @Nullable IdlePartition idle) {

    boolean hasRecords() {
        return data.records().sizeInBytes() > 0;
    }
}
