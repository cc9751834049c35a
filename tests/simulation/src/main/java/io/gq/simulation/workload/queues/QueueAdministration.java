package io.gq.simulation.workload.queues;

import static io.gq.simulation.workload.client.Checks.require;

import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.core.record.BrokerHeaders;
import io.gq.proto.v1.AlterQueueRequest;
import io.gq.proto.v1.DeleteQueueRequest;
import io.gq.proto.v1.Isolation;
import io.gq.proto.v1.PurgeQueueRequest;
import io.gq.proto.v1.QueuePartitionDepth;
import io.gq.proto.v1.QueueWorkersRequest;
import io.gq.proto.v1.QueuesGrpc;
import io.gq.simulation.workload.Stage;
import io.gq.simulation.workload.client.Batch;
import io.gq.simulation.workload.client.CallFailure;
import io.gq.simulation.workload.client.Checks;
import io.gq.simulation.workload.client.Log;
import io.gq.simulation.workload.client.NewRecord;
import io.gq.simulation.workload.client.Producer;
import io.gq.simulation.workload.client.Router;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** Checks priorities, pausing, purging, expiry and deletion on a drained queue, once the faults are over. */
final class QueueAdministration {

    private static final int PROBES = 5;

    private final Router router;
    private final Stage stage;
    private final QueueModel queue;
    private final TopicPartition partition;
    private final Worker worker;
    private final Drain drain;

    QueueAdministration(Router router, QueueModel queue) {
        this.router = router;
        this.stage = router.stage();
        this.queue = queue;
        this.partition = queue.topic.partition(0);
        this.worker = Worker.reliable(router, queue, 1);
        this.drain = new Drain(router, queue);
    }

    void check() {
        try (var producer = new Producer(router, queue.name() + "-probe")) {
            checkPauseAndPurge(producer);
            checkPriorities(producer);
            checkExpiry(producer);
        }
        try {
            router.atAny(
                    QueuesGrpc.getDeleteMethod(),
                    DeleteQueueRequest.newBuilder().setName(queue.name()).build());
        } catch (CallFailure e) {
            e.expect(ErrorCode.UNKNOWN_QUEUE);
        }
        Checks.eventually(stage, () -> "the deleted queue is unknown", () -> {
            try {
                drain.depth(partition);
                return false;
            } catch (CallFailure e) {
                e.expect(ErrorCode.UNKNOWN_QUEUE);
                return e.is(ErrorCode.UNKNOWN_QUEUE);
            }
        });
    }

    private void alter(AlterQueueRequest.Builder change) {
        router.atAny(QueuesGrpc.getAlterMethod(), change.setName(queue.name()).build());
    }

    private void checkPauseAndPurge(Producer producer) {
        alter(AlterQueueRequest.newBuilder().setPaused(true).setPriorities(true));
        producer.send(partition, NewRecord.of("purged")).orThrow();
        List<Delivery> delivered = worker.work();
        require(delivered.isEmpty(), "The paused queue delivered %s.", delivered);
        router.atLeader(
                partition,
                QueuesGrpc.getPurgeMethod(),
                PurgeQueueRequest.newBuilder().setQueue(queue.name()).build());
        QueuePartitionDepth depth = drain.depth(partition);
        require(depth.getReady() == 0, "The purged queue still has %s", depth);
        alter(AlterQueueRequest.newBuilder().setPaused(false));
    }

    private void checkPriorities(Producer producer) {
        List<NewRecord> records = IntStream.range(0, PROBES)
                .mapToObj(i -> NewRecord.of("priority." + i)
                        .with(BrokerHeaders.PRIORITY, stage.random().nextInt(10)))
                .toList();
        producer.send(partition, Batch.of(records)).orThrow();
        Set<String> delivered = new TreeSet<>();
        List<Integer> priorities = new ArrayList<>();
        Checks.eventually(stage, () -> "the resumed queue delivers more than " + delivered, () -> {
            for (Delivery delivery : worker.work()) {
                require(
                        delivery.name().startsWith("priority."),
                        "The queue delivered %s, which it had finished.",
                        delivery);
                // A lease that was lost in a change of leader expires, so its record comes late.
                if (delivered.add(delivery.name()) && delivery.lease().getIsolation() == Isolation.ISOLATION_NONE) {
                    priorities.add(Integer.parseInt(delivery.record().header(BrokerHeaders.PRIORITY)));
                }
            }
            return delivered.size() == PROBES;
        });

        require(
                priorities.equals(
                        priorities.stream().sorted(Comparator.reverseOrder()).toList()),
                "The queue delivered its priorities in the order %s.",
                priorities);
        QueueWorkersRequest request =
                QueueWorkersRequest.newBuilder().setQueue(queue.name()).build();
        Checks.eventually(stage, () -> "the queue lists " + worker.name(), () -> {
            worker.work();
            drain.depth(partition); // finds the current leader
            return router.atLeader(partition, QueuesGrpc.getWorkersMethod(), request).getWorkersList().stream()
                    .anyMatch(listed -> listed.getName().equals(worker.name()));
        });
    }

    private void checkExpiry(Producer producer) {
        producer.send(partition, NewRecord.of("expired").with(BrokerHeaders.TIME_TO_LIVE, 1))
                .orThrow();
        stage.pause(Duration.ofSeconds(2));
        Checks.eventually(stage, () -> "an expired record is a dead letter", () -> {
            if (worker.work().stream().anyMatch(delivery -> delivery.name().equals("expired"))) {
                require(stage.clockHasJumped(), "The queue delivered an expired record.");
                stage.reached("queue: a leader without a trusted clock delivered an expired record");
                return true;
            }
            return Log.read(router, queue.deadLetters()).records().stream()
                    .anyMatch(letter -> letter.value().equals("expired"));
        });
    }
}
