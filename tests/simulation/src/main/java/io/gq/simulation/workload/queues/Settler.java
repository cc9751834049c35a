package io.gq.simulation.workload.queues;

import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.proto.v1.Error;
import io.gq.proto.v1.Settlement;
import io.gq.proto.v1.SettlementKind;
import io.gq.simulation.workload.Stage;
import io.gq.simulation.workload.client.CallFailure;
import io.gq.testing.history.QueueLease;
import io.gq.testing.history.QueueRecorder;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Sends a worker's settlements, and enters them in the queue's history. */
final class Settler {

    private record Sent(Delivery delivery, Settlement settlement, QueueRecorder.Saying saying) {}

    private final Stage stage;
    private final QueueModel queue;
    private final Connection connection;
    private final String worker;

    Settler(Stage stage, QueueModel queue, Connection connection, String worker) {
        this.stage = stage;
        this.queue = queue;
        this.connection = connection;
        this.worker = worker;
    }

    void settle(List<Delivery> deliveries, Function<Delivery, SettlementKind> kinds) {
        for (TopicPartition partition : queue.topic.partitions()) {
            List<Sent> sent = deliveries.stream()
                    .filter(delivery -> delivery.partition().equals(partition))
                    .map(delivery -> begin(delivery, kinds.apply(delivery)))
                    .toList();
            if (!sent.isEmpty()) {
                send(partition, sent);
            }
        }
    }

    private static Sent begin(Delivery delivery, SettlementKind kind) {
        QueueLease.Kind recorded = switch (kind) {
            case SETTLEMENT_KIND_ACKNOWLEDGE -> QueueLease.Kind.ACKNOWLEDGE;
            case SETTLEMENT_KIND_RELEASE -> QueueLease.Kind.RELEASE;
            case SETTLEMENT_KIND_RETRY -> QueueLease.Kind.RETRY;
            case SETTLEMENT_KIND_REJECT -> QueueLease.Kind.REJECT;
            case SETTLEMENT_KIND_EXTEND, SETTLEMENT_KIND_START -> QueueLease.Kind.EXTEND;
            default -> throw new IllegalArgumentException("kind: " + kind + " (expected: one that settles a lease)");
        };
        Settlement settlement = Settlement.newBuilder()
                .setKind(kind)
                .setPartition(delivery.partition().partition())
                .setFromOffset(delivery.record().offset())
                .setToOffset(delivery.record().offset() + 1)
                .setToken(delivery.lease().getToken())
                .setCause(recorded == QueueLease.Kind.ACKNOWLEDGE ? delivery.result() : recorded.name())
                .build();
        return new Sent(delivery, settlement, delivery.held().says(recorded));
    }

    private void send(TopicPartition partition, List<Sent> sent) {
        try {
            List<Error> errors = connection
                    .settle(partition, sent.stream().map(Sent::settlement).toList())
                    .getErrorsList();
            for (int i = 0; i < sent.size(); i++) {
                complete(sent.get(i), errors.get(i).getName().isEmpty() ? null : CallFailure.of(errors.get(i)));
            }
        } catch (CallFailure e) {
            sent.forEach(one -> complete(one, e));
        }
    }

    private void complete(Sent sent, @Nullable CallFailure failure) {
        QueueLease.Result result = QueueLease.Result.DONE;
        if (failure != null) {
            failure.expect(ErrorCode.LEASE_LOST);
            result = failure.outcomeUnknown() ? QueueLease.Result.UNKNOWN : QueueLease.Result.REFUSED;
            if (failure.is(ErrorCode.LEASE_LOST)) {
                stage.reached("queue: lease lost");
            }
        }
        sent.saying().answered(result);
        SettlementKind kind = sent.settlement().getKind();
        if (kind == SettlementKind.SETTLEMENT_KIND_ACKNOWLEDGE && result != QueueLease.Result.REFUSED) {
            queue.results
                    .computeIfAbsent(sent.delivery().name(), any -> new TreeSet<>())
                    .add(sent.delivery().result());
        }
        stage.note(worker + ": " + kind.name().replace("SETTLEMENT_KIND_", "") + " "
                + sent.delivery().name() + " -> " + (failure == null ? "done" : failure.code()));
    }
}
