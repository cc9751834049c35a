package io.gq.simulation.workload.queues;

import io.gq.core.TopicPartition;
import io.gq.proto.v1.LeaseResponse;
import io.gq.proto.v1.SettleResponse;
import io.gq.proto.v1.Settlement;
import java.util.List;

/** A way in which a worker leases and settles records. Failures are {@link CallFailure}s, and nothing is retried. */
interface Connection extends AutoCloseable {

    /** @param askedNs the leases began no earlier */
    record Leases(LeaseResponse response, long askedNs) {}

    /** Waits a second or two for records. */
    Leases lease();

    SettleResponse settle(TopicPartition partition, List<Settlement> settlements);

    @Override
    void close();
}
