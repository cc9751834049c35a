package io.gq.simulation.workload.transactions;

import io.gq.core.TopicPartition;
import io.gq.proto.v1.GroupHeartbeatRequest;
import io.gq.simulation.workload.Stage;
import io.gq.simulation.workload.client.Batch;
import io.gq.simulation.workload.client.CallFailure;
import io.gq.simulation.workload.client.GroupConsumer;
import io.gq.simulation.workload.client.NewRecord;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.workload.client.StoredRecord;
import io.gq.simulation.workload.client.Topic;
import io.gq.simulation.workload.client.TransactionalProducer;
import io.gq.simulation.world.Draw;
import io.gq.testing.history.TransactionHistory;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** A consume-transform-produce loop that copies each input record, and commits the input offsets in the same transaction. */
final class Copier implements Runnable {

    private static final Duration HEARTBEAT_WAIT = Duration.ofSeconds(1);

    private final Stage stage;
    private final Topic output;
    private final Duration session;
    private final GroupConsumer consumer;
    private final TransactionalProducer producer;

    /** @param join its client id is also the transactional id */
    Copier(Router router, GroupHeartbeatRequest.Builder join, Topic output, Duration transactionTimeout) {
        this.stage = router.stage();
        this.output = output;
        this.session = Duration.ofMillis(join.getSessionMs());
        this.consumer = new GroupConsumer(router, join, new GroupConsumer.Listener() {});
        this.producer = new TransactionalProducer(router, join.getClientId(), transactionTimeout);
    }

    @Override
    public void run() {
        try (producer) {
            while (stage.running()) {
                copy(Draw.oneIn(stage.random(), 10));
                stage.think(Duration.ofMillis(500));
            }
        }
    }

    /** @param stalls whether it stalls within the transaction, for so long that its partitions move to another member */
    void copy(boolean stalls) {
        try {
            consumer.heartbeat(HEARTBEAT_WAIT);
            // The committed offsets are final only once the previous transaction is decided.
            if (producer.begin() && !transact(consumer.poll(), stalls)) {
                consumer.rewind();
            }
        } catch (CallFailure e) {
            e.expect();
        }
    }

    private boolean transact(Map<TopicPartition, List<StoredRecord>> polled, boolean stalls) {
        if (polled.isEmpty()) {
            return true;
        }
        List<NewRecord> copies = polled.values().stream()
                .flatMap(List::stream)
                .map(record -> NewRecord.of(record.value()))
                .toList();
        boolean stallsBeforeStaging = stage.random().nextBoolean();
        producer.send(output, output.anyPartition(stage.random()).partition(), Batch.of(copies));
        stallIf(stalls && stallsBeforeStaging);
        if (!producer.incomplete()) {
            producer.stage(consumer.commitRequest().build());
        }
        stallIf(stalls && !stallsBeforeStaging);
        boolean committed = producer.commit() == TransactionHistory.Outcome.COMMITTED;
        if (!committed) {
            stage.reached("transaction: input is processed again");
        }
        return committed;
    }

    private void stallIf(boolean stalls) {
        if (stalls) {
            stage.pause(session.plus(Draw.millis(stage.random(), 1_000, 4_000)));
        }
    }
}
