package io.gq.simulation.workload.delays;

import com.google.protobuf.ByteString;
import io.gq.core.ErrorCode;
import io.gq.proto.v1.CancelByKeyRequest;
import io.gq.proto.v1.CancelScheduledRequest;
import io.gq.proto.v1.DeliverNowRequest;
import io.gq.proto.v1.SchedulesGrpc;
import io.gq.simulation.workload.Stage;
import io.gq.simulation.workload.client.CallFailure;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.world.Draw;
import java.time.Duration;
import java.util.List;

/** Cancels delayed records, by offset or by key, and delivers them early. */
final class DelayOperator implements Runnable {

    private static final int RECENT = 12;

    private final Stage stage;
    private final Router router;
    private final List<DelayedRecord> records;

    DelayOperator(Stage stage, List<DelayedRecord> records) {
        this.stage = stage;
        this.router = new Router(stage);
        this.records = records;
    }

    @Override
    public void run() {
        while (stage.running()) {
            List<DelayedRecord> acknowledged =
                    records.subList(Math.max(0, records.size() - RECENT), records.size()).stream()
                            .filter(record -> record.offset() >= 0)
                            .toList();
            if (!acknowledged.isEmpty()) {
                DelayedRecord record = Draw.oneOf(stage.random(), acknowledged);
                if (Draw.oneIn(stage.random(), 3)) {
                    deliverNow(record);
                } else {
                    cancel(record);
                }
            }
            stage.think(Duration.ofSeconds(3));
        }
    }

    private void deliverNow(DelayedRecord record) {
        stage.note("delays: deliver " + record.value + " now");
        record.hurry(stage.nanoTime());
        DeliverNowRequest request = DeliverNowRequest.newBuilder()
                .setTopic(record.partition.topic())
                .setPartition(record.partition.partition())
                .setOffset(record.offset())
                .build();
        try {
            router.atLeader(record.partition, SchedulesGrpc.getDeliverNowMethod(), request);
            stage.reached("delay: delivered on request");
        } catch (CallFailure e) {
            e.expect(ErrorCode.UNKNOWN_SCHEDULE);
        }
    }

    private void cancel(DelayedRecord record) {
        try {
            boolean cancelled = router.atLeader(record.partition, node -> attemptCancel(node, record));
            stage.note("delays: cancel " + record.value + " -> " + cancelled);
            if (cancelled) {
                record.cancelled();
                stage.reached("delay: cancelled");
            }
        } catch (CallFailure e) {
            e.expect(ErrorCode.UNKNOWN_SCHEDULE);
            stage.note("delays: cancel " + record.value + " -> " + e.code());
        }
    }

    private boolean attemptCancel(int node, DelayedRecord record) {
        String topic = record.partition.topic();
        int partition = record.partition.partition();
        try {
            if (stage.random().nextBoolean()) {
                router.call(
                        node,
                        SchedulesGrpc.getCancelMethod(),
                        CancelScheduledRequest.newBuilder()
                                .setTopic(topic)
                                .setPartition(partition)
                                .setOffset(record.offset())
                                .build());
                return true;
            }
            CancelByKeyRequest request = CancelByKeyRequest.newBuilder()
                    .setTopic(topic)
                    .setPartition(partition)
                    .setKey(ByteString.copyFromUtf8(record.value))
                    .build();
            return router.call(node, SchedulesGrpc.getCancelByKeyMethod(), request)
                            .getCancelled()
                    > 0;
        } catch (CallFailure e) {
            if (e.outcomeUnknown()) {
                record.maybeCancelled();
            }
            throw e;
        }
    }
}
