package io.gq.simulation.workload.backups;

import static io.gq.simulation.workload.client.Checks.require;

import io.gq.proto.v1.CommitGroupOffsetsRequest;
import io.gq.proto.v1.GroupOffset;
import io.gq.simulation.workload.Stage;
import io.gq.simulation.workload.Workload;
import io.gq.simulation.workload.client.Batch;
import io.gq.simulation.workload.client.CallFailure;
import io.gq.simulation.workload.client.Checks;
import io.gq.simulation.workload.client.Log;
import io.gq.simulation.workload.client.NewRecord;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.workload.client.StoredRecord;
import io.gq.simulation.workload.client.Topic;
import io.gq.simulation.workload.client.TransactionalProducer;
import io.gq.simulation.world.Draw;
import io.gq.testing.history.TransactionHistory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks that a restore point is a consistent cut. Transaction n writes the value n to two topics and commits the offset n, so a point must
 * hold the same values in both, the offset of the last of them, and every transaction that was committed before it began.
 */
public final class BackupWorkload implements Workload {

    private static final String NAME = "backups";

    private record Point(List<Long> values, int committedBefore) {}

    private final Stage stage;
    private final Router router;
    private final List<Topic> topics = new ArrayList<>();
    private final List<Long> committed = new ArrayList<>();
    private final Set<Long> aborted = new HashSet<>();
    private final List<Point> points = new ArrayList<>();
    private long transactions;

    public BackupWorkload(Stage stage) {
        this.stage = stage;
        this.router = Router.patient(stage);
    }

    @Override
    public void prepare() {
        topics.add(Topic.create(router, NAME + "-a", 1, Map.of()));
        topics.add(Topic.create(router, NAME + "-b", 1, Map.of()));
    }

    @Override
    public void start() {
        stage.spawn(NAME + "-writer", () -> {
            try (var producer = new TransactionalProducer(new Router(stage), NAME + "-writer", Duration.ofSeconds(8))) {
                while (stage.running()) {
                    transact(producer);
                    stage.think(Duration.ofMillis(1_200));
                }
            }
        });
        stage.spawn(NAME + "-capture", () -> {
            Router own = new Router(stage);
            while (stage.running()) {
                capture(own);
                stage.think(Duration.ofSeconds(8));
            }
        });
    }

    private boolean transact(TransactionalProducer producer) {
        if (!producer.begin()) {
            return false;
        }
        long number = ++transactions;
        topics.forEach(topic -> producer.send(topic, 0, Batch.of(NewRecord.of(Long.toString(number)))));
        Topic first = topics.get(0);
        producer.stage(CommitGroupOffsetsRequest.newBuilder()
                .setGroup(NAME)
                .addOffsets(GroupOffset.newBuilder()
                        .setTopicId(first.id())
                        .setName(first.name())
                        .setOffset(number))
                .build());
        TransactionHistory.Outcome outcome = Draw.oneIn(stage.random(), 6) ? producer.abort() : producer.commit();
        if (outcome == TransactionHistory.Outcome.ABORTED) {
            aborted.add(number);
        }
        return outcome == TransactionHistory.Outcome.COMMITTED && committed.add(number);
    }

    private boolean capture(Router own) {
        int committedBefore = committed.size();
        try (Capture capture = new Capture(own)) {
            capture.take(topics);
            List<Long> values =
                    values(capture.read(topics.get(0)).partitions().get(0).records());
            List<Long> others =
                    values(capture.read(topics.get(1)).partitions().get(0).records());
            long offset = capture.committedOffset(NAME);
            stage.note(NAME + ": captured " + values.size() + " transactions, up to offset " + offset);
            require(values.equals(others), "A restore point has a part of a transaction: %s and %s", values, others);
            require(
                    offset == (values.isEmpty() ? 0 : values.get(values.size() - 1)),
                    "A restore point has offset %s for %s.",
                    offset,
                    values);
            points.add(new Point(values, committedBefore));
            stage.reached("backup: restore point captured");
            capture.requireFrozenRows();
            capture.complete();
            return true;
        } catch (CallFailure e) {
            e.expect();
            stage.note(NAME + ": capture -> " + e.getMessage());
            return false;
        }
    }

    private static List<Long> values(List<StoredRecord> records) {
        return records.stream().map(record -> Long.valueOf(record.value())).toList();
    }

    @Override
    public void verify() {
        try (var producer = new TransactionalProducer(router, NAME + "-writer", Duration.ofSeconds(8))) {
            Checks.eventually(stage, () -> "a transaction commits", () -> transact(producer));
        }
        Checks.eventually(stage, () -> "a restore point is captured", () -> capture(router));
        List<Long> all = values(Log.read(router, topics.get(0).partition(0)).records());
        for (Point point : points) {
            List<Long> values = point.values();
            require(
                    values.containsAll(committed.subList(0, point.committedBefore())),
                    "A restore point lacks one of the first %s of %s: %s",
                    point.committedBefore(),
                    committed,
                    values);
            require(
                    Collections.disjoint(values, aborted),
                    "A restore point has one of the aborted %s: %s",
                    aborted,
                    values);
            require(
                    values.size() <= all.size() && all.subList(0, values.size()).equals(values),
                    "A restore point has %s, with which the final log does not start: %s",
                    values,
                    all);
        }
    }
}
