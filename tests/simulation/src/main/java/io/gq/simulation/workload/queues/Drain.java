package io.gq.simulation.workload.queues;

import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.proto.v1.QueueDepthRequest;
import io.gq.proto.v1.QueuePartitionDepth;
import io.gq.proto.v1.QueuesGrpc;
import io.gq.simulation.workload.client.CallFailure;
import io.gq.simulation.workload.client.Checks;
import io.gq.simulation.workload.client.Log;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.workload.client.StoredRecord;
import io.gq.testing.history.DeadLetter;
import java.util.List;

/** Finishes a queue's work once the faults are over. */
final class Drain {

    private final Router router;
    private final QueueModel queue;

    Drain(Router router, QueueModel queue) {
        this.router = router;
        this.queue = queue;
    }

    /** Works until every record is acknowledged or in the dead-letter topic. */
    void run() {
        Worker worker = Worker.reliable(router, queue, 50);
        List<TopicPartition> partitions = queue.topic.partitions();
        Checks.eventually(
                router.stage(),
                () -> queue.name() + " is empty; it has "
                        + partitions.stream().map(this::depth).toList(),
                () -> {
                    while (partitions.stream().anyMatch(partition -> left(depth(partition)) > 0)) {
                        if (worker.work().isEmpty()) {
                            return false;
                        }
                    }
                    return true;
                });
        partitions.forEach(partition -> queue.leases.left(partition, left(depth(partition))));
    }

    private static long left(QueuePartitionDepth depth) {
        return depth.getReady() + depth.getLeased() + depth.getWaiting() + depth.getDead() + depth.getDelayed();
    }

    QueuePartitionDepth depth(TopicPartition partition) {
        QueueDepthRequest request =
                QueueDepthRequest.newBuilder().setQueue(queue.name()).build();
        return router.atLeader(
                partition,
                node -> router.call(node, QueuesGrpc.getDepthMethod(), request).getPartitionsList().stream()
                        .filter(depth -> depth.getPartition() == partition.partition())
                        .findFirst()
                        .orElseThrow(() -> CallFailure.of(
                                ErrorCode.NOT_LEADER, "Broker " + node + " does not lead " + partition + ".")));
    }

    /** Reads the dead-letter topic, and enters its letters in the queue's history. */
    List<StoredRecord> readDeadLetters() {
        List<StoredRecord> letters = Log.read(router, queue.deadLetters()).records();
        for (StoredRecord letter : letters) {
            router.stage().reached("queue: dead letter");
            long offset = Long.parseLong(letter.header("gq-dead-offset"));
            queue.leases.dead(new DeadLetter(
                    queue.topic.partition(Integer.parseInt(letter.header("gq-dead-partition"))),
                    offset,
                    QueueModel.nameOf(letter, offset),
                    Integer.parseInt(letter.header("gq-dead-attempts"))));
        }
        return letters;
    }
}
