package io.gq.kafka.fetch;

import io.gq.core.record.RecordBatch;
import io.gq.core.service.ClusterService;
import io.gq.core.service.TopicSpec;
import io.gq.kafka.api.RequestContext;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;

/** Compares the leader epoch in a client's metadata with the partition's Raft term. */
final class LeaderEpochs {
    private LeaderEpochs() {}

    /** @throws ApiException FENCED_LEADER_EPOCH if the client's metadata is stale, UNKNOWN_LEADER_EPOCH if this broker's is */
    static void check(ClusterService cluster, RequestContext context, TopicSpec topic, int partition, int clientEpoch) {
        if (clientEpoch == RecordBatch.NO_LEADER_EPOCH) {
            return;
        }
        Optional<ClusterService.Leader> leader =
                cluster.leader(context.principal(), context.listener(), topic, partition);
        if (leader.isPresent() && leader.get().term() != clientEpoch) {
            throw (clientEpoch < leader.get().term() ? Errors.FENCED_LEADER_EPOCH : Errors.UNKNOWN_LEADER_EPOCH)
                    .exception();
        }
    }
}
