package io.gq.simulation.workload.client;

import io.gq.core.TopicPartition;
import io.gq.proto.v1.AdminGrpc;
import io.gq.proto.v1.TransferLeaderRequest;
import io.gq.simulation.workload.Stage;
import io.gq.simulation.world.Draw;
import java.time.Duration;
import java.util.List;

/**
 * Transfers a partition's leadership just as a request reaches it. A request is in flight for a few milliseconds, so faults at random times
 * rarely fall between the steps that it causes, such as a route's copy and its cursor, or a transaction's decision and its markers.
 */
final class Handovers {

    private static final long DELAY_NS_MAX = Duration.ofMillis(16).toNanos();

    private final Router router;
    private final int oneIn;

    /** @param oneIn one of this many requests is disturbed; 0 for none */
    Handovers(Router router, int oneIn) {
        this.router = router;
        this.oneIn = oneIn;
    }

    void maybeRace(TopicPartition partition, int leader) {
        Stage stage = router.stage();
        if (oneIn == 0 || !stage.running() || !Draw.oneIn(stage.random(), oneIn)) {
            return;
        }
        Duration delay = Duration.ofNanos(
                stage.random().nextLong(DELAY_NS_MAX) >> stage.random().nextInt(5));
        stage.spawn("handover", () -> {
            stage.pause(delay);
            try {
                transfer(partition, leader);
            } catch (CallFailure e) {
                // A move or a deletion can invalidate the request at any time, and no check depends on it.
                stage.note("hand over " + partition + " -> " + e.getMessage());
            }
        });
    }

    private void transfer(TopicPartition partition, int leader) {
        List<Integer> others = router.replicas(partition).stream()
                .filter(node -> node != leader)
                .toList();
        if (!others.isEmpty()) {
            transfer(partition, leader, Draw.oneOf(router.stage().random(), others));
        }
    }

    void transfer(TopicPartition partition, int leader, int successor) {
        TransferLeaderRequest request = TransferLeaderRequest.newBuilder()
                .setTopic(partition.topic())
                .setPartition(partition.partition())
                .setToNode(successor)
                .build();
        router.stage().note("hand over " + partition + " from broker " + leader + " to " + request.getToNode());
        router.call(leader, AdminGrpc.getTransferLeaderMethod(), request);
        router.stage().reached("leader transferred during a request");
    }
}
