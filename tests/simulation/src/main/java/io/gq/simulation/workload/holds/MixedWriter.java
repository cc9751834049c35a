package io.gq.simulation.workload.holds;

import com.google.protobuf.ByteString;
import io.gq.core.record.BrokerHeaders;
import io.gq.proto.v1.HalfMessageRef;
import io.gq.proto.v1.HalfMessagesGrpc;
import io.gq.proto.v1.PrepareHalfMessageRequest;
import io.gq.simulation.workload.Stage;
import io.gq.simulation.workload.client.Batch;
import io.gq.simulation.workload.client.CallFailure;
import io.gq.simulation.workload.client.NewRecord;
import io.gq.simulation.workload.client.Producer;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.workload.client.Topic;
import io.gq.simulation.workload.client.TransactionalProducer;
import io.gq.simulation.world.Draw;
import io.gq.testing.history.Append;
import io.gq.testing.history.TransactionHistory;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Publishes records in every way that a topic offers: plainly, delayed, as half messages and in transactions. */
final class MixedWriter implements AutoCloseable {

    private final Router router;
    private final Stage stage;
    private final Topic topic;
    private final Producer producer;
    private final TransactionalProducer transactional;
    private final Deque<HalfMessageRef> prepared = new ArrayDeque<>();
    private final List<String> owed = new ArrayList<>();
    private final Set<String> forbidden = new HashSet<>();
    private int values;

    MixedWriter(Router router, Topic topic) {
        this.router = router;
        this.stage = router.stage();
        this.topic = topic;
        this.producer = new Producer(router, topic.name() + "-writer");
        this.transactional = new TransactionalProducer(router, topic.name() + "-writer", Duration.ofSeconds(6));
    }

    /** The values that must become visible. */
    List<String> owed() {
        return owed;
    }

    /** The values that must never become visible. */
    Set<String> forbidden() {
        return forbidden;
    }

    void write() {
        String value = topic.name() + "." + values++;
        try {
            switch (stage.random().nextInt(8)) {
                case 0, 1 ->
                    produce(NewRecord.of(value)
                            .with(BrokerHeaders.DELIVER_AFTER, Draw.between(stage.random(), 1_000, 30_000)));
                case 2 -> prepare(value);
                case 3 -> transact(value);
                case 4, 5 -> commitOldest(router);
                default -> produce(NewRecord.of(value));
            }
        } catch (CallFailure e) {
            e.expect();
        }
    }

    private void produce(NewRecord record) {
        Append.Result result = producer.send(topic.partition(0), record).result();
        if (result != Append.Result.UNKNOWN) {
            (result == Append.Result.OK ? owed : forbidden).add(record.value());
        }
    }

    private void transact(String value) {
        if (transactional.begin()) {
            transactional.send(topic, 0, Batch.of(NewRecord.of(value)));
            stage.pause(Draw.millis(stage.random(), 0, 3_000));
            TransactionHistory.Outcome outcome =
                    stage.random().nextBoolean() ? transactional.commit() : transactional.abort();
            if (outcome != TransactionHistory.Outcome.UNKNOWN) {
                (outcome == TransactionHistory.Outcome.COMMITTED ? owed : forbidden).add(value);
            }
        }
    }

    private void prepare(String value) {
        HalfMessageRef ref = HalfMessageRef.newBuilder()
                .setTopic(topic.name())
                .setGroup(topic.name())
                .setId(value)
                .build();
        PrepareHalfMessageRequest request = PrepareHalfMessageRequest.newBuilder()
                .setMessage(ref)
                .setBatch(ByteString.copyFrom(Batch.of(NewRecord.of(value)).encode(stage.wallMs())))
                .setCheckAfterMs(Duration.ofHours(1).toMillis())
                .setCheckIntervalMs(Duration.ofHours(1).toMillis())
                .setChecksMax(1)
                .build();
        forbidden.add(value);
        router.atLeader(topic.partition(0), HalfMessagesGrpc.getPrepareMethod(), request);
        stage.note(topic.name() + ": prepared " + value);
        prepared.add(ref);
    }

    /** Commits the oldest prepared half message, and returns false if there is none. */
    boolean commitOldest(Router through) {
        HalfMessageRef ref = prepared.peek();
        if (ref == null) {
            return false;
        }
        forbidden.remove(ref.getId());
        through.atLeader(topic.partition(0), HalfMessagesGrpc.getCommitMethod(), ref);
        stage.note(topic.name() + ": committed " + ref.getId());
        owed.add(prepared.remove().getId());
        return true;
    }

    @Override
    public void close() {
        producer.close();
        transactional.close();
    }
}
