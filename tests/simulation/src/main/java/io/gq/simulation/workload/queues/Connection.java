package io.gq.simulation.workload.queues;

import io.gq.core.TopicPartition;
import io.gq.proto.v1.LeaseRequest;
import io.gq.proto.v1.LeaseResponse;
import io.gq.proto.v1.SettleResponse;
import io.gq.proto.v1.Settlement;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.workload.client.Topic;
import java.util.List;

/** A way in which a worker leases and settles records. Failures are {@link CallFailure}s, and nothing is retried. */
public interface Connection extends AutoCloseable {

    /** @param askedNs the leases began no earlier */
    record Leases(LeaseResponse response, long askedNs) {}

    /** @param streams whether it uses a {@code Work} stream instead of separate calls */
    static Connection of(Router router, Topic topic, LeaseRequest request, boolean streams) {
        return streams ? new StreamConnection(router, topic, request) : new UnaryConnection(router, topic, request);
    }

    /** Waits a second or two for records. */
    Leases lease();

    SettleResponse settle(TopicPartition partition, List<Settlement> settlements);

    @Override
    void close();
}
