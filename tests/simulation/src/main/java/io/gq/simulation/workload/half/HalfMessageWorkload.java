package io.gq.simulation.workload.half;

import com.google.protobuf.ByteString;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.proto.v1.HalfMessageRef;
import io.gq.proto.v1.HalfMessagesGrpc;
import io.gq.proto.v1.PrepareHalfMessageRequest;
import io.gq.simulation.workload.Stage;
import io.gq.simulation.workload.Workload;
import io.gq.simulation.workload.client.Actors;
import io.gq.simulation.workload.client.Batch;
import io.gq.simulation.workload.client.CallFailure;
import io.gq.simulation.workload.client.Checks;
import io.gq.simulation.workload.client.Log;
import io.gq.simulation.workload.client.LogReader;
import io.gq.simulation.workload.client.NewRecord;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.workload.client.StoredRecord;
import io.gq.simulation.workload.client.Topic;
import io.gq.simulation.world.Draw;
import io.gq.testing.history.HalfMessageCheck;
import io.gq.testing.history.HalfMessageHistory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/** Checks that a half message is published exactly once if its local transaction commits, and otherwise never. */
public final class HalfMessageWorkload implements Workload {

    private static final String NAME = "half";

    private final Stage stage;
    private final RandomGenerator random;
    private final Router router;
    private final Duration checkAfter;
    private final int checksMax;
    private final Map<String, LocalTransaction> database = new LinkedHashMap<>();
    private final List<HalfMessageHistory.Seen> reads = new ArrayList<>();
    private Topic topic;

    public HalfMessageWorkload(Stage stage) {
        this.stage = stage;
        this.random = stage.random();
        this.router = Router.patient(stage);
        this.checkAfter = Draw.millis(random, 300, 3_000);
        this.checksMax = Draw.between(random, 1, 3);
    }

    @Override
    public void prepare() {
        topic = Topic.create(router, NAME, Draw.between(random, 1, 2), Map.of());
    }

    @Override
    public void start() {
        Router producing = new Router(stage);
        Actors.repeat(stage, NAME + "-producer", Duration.ofMillis(800), () -> send(producing));
        Checker checker = new Checker(new Router(stage), topic, NAME, database);
        Actors.repeat(stage, NAME + "-checker", Duration.ofMillis(300), () -> {
            checker.answerChecks(topic.anyPartition(random), Draw.oneIn(random, 3));
            if (Draw.oneIn(random, 10)) {
                checker.reviveDead(topic.anyPartition(random));
            }
        });
        TopicPartition partition = topic.anyPartition(random);
        LogReader reader = new LogReader(new Router(stage), partition);
        Actors.repeat(
                stage,
                NAME + "-reader",
                Duration.ofMillis(200),
                () -> reads.addAll(seen(partition, reader.poll(Duration.ofSeconds(4)))));
    }

    private void send(Router own) {
        Optional<LocalTransaction> prepared = prepareMessage(own, checkAfter);
        if (prepared.isEmpty()) {
            return;
        }
        LocalTransaction transaction = prepared.get();
        stage.pause(
                Draw.oneIn(random, 8)
                        ? checkAfter
                        : Draw.millis(random, 1, 200)); // a slow transaction races with its check
        if (transaction.decided()) {
            stage.reached("half message: a check rolled back a running transaction");
        }
        transaction.decide(stage, !Draw.oneIn(random, 4));
        if (Draw.oneIn(random, 4)) {
            return; // the application has crashed, so a check has to find the outcome
        }
        transaction.report(own);
        if (Draw.oneIn(random, 8)) {
            transaction.contradict(own);
            transaction.report(own);
        }
    }

    /** Returns empty if a check has rolled the message back before a retry of its prepare arrived. */
    private Optional<LocalTransaction> prepareMessage(Router own, Duration firstCheck) {
        String id = "m" + database.size();
        HalfMessageRef ref = HalfMessageRef.newBuilder()
                .setTopic(NAME)
                .setPartition(topic.anyPartition(random).partition())
                .setGroup(NAME)
                .setId(id)
                .build();
        List<String> values = IntStream.range(0, Draw.between(random, 1, 3))
                .mapToObj(index -> id + "." + index)
                .toList();
        LocalTransaction transaction = new LocalTransaction(ref, values);
        database.put(id, transaction);
        PrepareHalfMessageRequest request = PrepareHalfMessageRequest.newBuilder()
                .setMessage(ref)
                .setBatch(ByteString.copyFrom(
                        Batch.of(values.stream().map(NewRecord::of).toList()).encode(stage.wallMs())))
                .setCheckAfterMs(firstCheck.toMillis())
                .setCheckIntervalMs(checkAfter.toMillis())
                .setChecksMax(checksMax)
                .build();
        stage.note("half: prepare " + id + " in " + transaction.partition());
        try {
            own.atLeader(transaction.partition(), HalfMessagesGrpc.getPrepareMethod(), request);
            return Optional.of(transaction);
        } catch (CallFailure e) {
            if (e.is(ErrorCode.HALF_MESSAGE_DECIDED) && transaction.decided()) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private List<HalfMessageHistory.Seen> seen(TopicPartition partition, List<StoredRecord> records) {
        return records.stream()
                .map(record ->
                        new HalfMessageHistory.Seen(partition, record.offset(), record.value(), stage.nanoTime()))
                .toList();
    }

    @Override
    public void verify() {
        if (database.values().stream()
                .noneMatch(transaction -> transaction.message().committed())) {
            stage.reached("half message: none committed during the faults");
        }
        for (boolean commit : List.of(true, false)) {
            prepareMessage(router, Duration.ofMillis(100)).orElseThrow().decide(stage, commit);
        }
        Checker checker = new Checker(router, topic, NAME, database);
        List<HalfMessageHistory.Seen> finalRead = new ArrayList<>();
        for (TopicPartition partition : topic.partitions()) {
            Checks.eventually(stage, () -> "the checks have decided " + checker.reviveDead(partition), () -> {
                checker.answerChecks(partition, false);
                return checker.reviveDead(partition).isEmpty();
            });
            Log log = Log.read(router, partition).requireSameOnReplicas(router);
            finalRead.addAll(seen(partition, log.records()));
            database.values().stream()
                    .filter(one -> one.partition().equals(partition))
                    .forEach(one -> one.requireInLog(log));
        }
        List<HalfMessageHistory.Message> messages =
                database.values().stream().map(LocalTransaction::message).toList();
        Checks.passed(stage, NAME, HalfMessageCheck.run(new HalfMessageHistory(messages, reads, finalRead, List.of())));
    }
}
