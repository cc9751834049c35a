package io.gq.simulation.workload.queues;

import io.gq.core.TopicPartition;
import io.gq.proto.v1.LeasedRecords;
import io.gq.simulation.workload.client.StoredRecord;
import io.gq.testing.history.QueueRecorder;

/** A record that a worker has received. */
record Delivery(TopicPartition partition, StoredRecord record, LeasedRecords lease, QueueRecorder.Held held) {

    String name() {
        return QueueModel.nameOf(record, record.offset());
    }

    /** Differs between the attempts at a job. */
    String result() {
        return "result " + lease.getToken();
    }
}
