package io.gq.simulation.workload.queues;

import io.gq.core.TopicPartition;
import io.gq.proto.v1.Error;
import io.gq.proto.v1.LeaseRequest;
import io.gq.proto.v1.LeaseResponse;
import io.gq.proto.v1.QueuesGrpc;
import io.gq.proto.v1.SettleRequest;
import io.gq.proto.v1.SettleResponse;
import io.gq.proto.v1.Settlement;
import io.gq.proto.v1.SettlementKind;
import io.gq.simulation.workload.client.CallFailure;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.workload.client.Topic;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;

/** Leases and settles with separate calls. */
final class UnaryConnection implements Connection {

    private static final Duration WAIT = Duration.ofMillis(1_500);

    private final Router router;
    private final Topic topic;
    private final LeaseRequest request;

    UnaryConnection(Router router, Topic topic, LeaseRequest request) {
        this.router = router;
        this.topic = topic;
        this.request = request;
    }

    @Override
    public Leases lease() {
        RandomGenerator random = router.stage().random();
        TopicPartition partition = topic.anyPartition(random);
        LeaseRequest call = request.toBuilder()
                .setCall(random.nextLong(1, Long.MAX_VALUE))
                .setWaitMs((int) WAIT.toMillis())
                .build();
        long askedNs = router.stage().nanoTime();
        try {
            LeaseResponse response = router.onceAtLeader(
                    partition, node -> router.call(node, QueuesGrpc.getLeaseMethod(), call, Router.ATTEMPT.plus(WAIT)));
            if (response.getRecordsCount() == 0) {
                // The request names no partition, so a broker that still leads another one reports no change of leader.
                router.invalidate(partition);
            }
            return new Leases(response, askedNs);
        } catch (CallFailure e) {
            if (e.outcomeUnknown()) {
                releaseUnreceived(partition, call.getCall());
            }
            throw e;
        }
    }

    private void releaseUnreceived(TopicPartition partition, long call) {
        settle(
                partition,
                List.of(Settlement.newBuilder()
                        .setKind(SettlementKind.SETTLEMENT_KIND_UNRECEIVED)
                        .setPartition(partition.partition())
                        .setToOffset(1)
                        .setToken(call)
                        .build()));
    }

    @Override
    public SettleResponse settle(TopicPartition partition, List<Settlement> settlements) {
        return settle(router, partition, settlements);
    }

    /** Sends settlements once, to the queue that has the name of the partition's topic. */
    static SettleResponse settle(Router router, TopicPartition partition, List<Settlement> settlements) {
        SettleRequest request = SettleRequest.newBuilder()
                .setQueue(partition.topic())
                .addAllSettlements(settlements)
                .build();
        SettleResponse response =
                router.onceAtLeader(partition, node -> router.call(node, QueuesGrpc.getSettleMethod(), request));
        if (response.getErrorsList().stream().anyMatch(Error::getRetriable)) {
            router.invalidate(partition);
        }
        return response;
    }

    @Override
    public void close() {
        // It holds nothing between calls.
    }
}
