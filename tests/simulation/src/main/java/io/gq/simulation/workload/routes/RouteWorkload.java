package io.gq.simulation.workload.routes;

import static io.gq.simulation.workload.client.Checks.require;

import io.gq.core.TopicPartition;
import io.gq.proto.v1.ReadLevel;
import io.gq.proto.v1.RoutePartition;
import io.gq.proto.v1.TransactionIsolation;
import io.gq.simulation.workload.Stage;
import io.gq.simulation.workload.Workload;
import io.gq.simulation.workload.client.Batch;
import io.gq.simulation.workload.client.Checks;
import io.gq.simulation.workload.client.Log;
import io.gq.simulation.workload.client.LogReader;
import io.gq.simulation.workload.client.NewRecord;
import io.gq.simulation.workload.client.Produced;
import io.gq.simulation.workload.client.Producer;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.workload.client.StoredRecord;
import io.gq.simulation.workload.client.Topic;
import io.gq.simulation.workload.client.TransactionalProducer;
import io.gq.simulation.world.Draw;
import io.gq.testing.history.RouteCheck;
import io.gq.testing.history.RouteHistory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Checks that a route copies each committed record exactly once to each of its targets, in order, while it is paused and altered. */
public final class RouteWorkload implements Workload {

    private static final String NAME = Rules.SOURCE;
    private static final String ORIGIN = "gq-route-origin";

    /** The time within which a record was appended. */
    private record Span(long invokeNs, long completeNs) {}

    private final Stage stage;
    private final RandomGenerator random;
    private final Router router;
    private final RouteOperator operator;
    private final List<TopicPartition> targets = new ArrayList<>();
    private final Map<String, Span> spans = new HashMap<>();
    private Topic source;

    public RouteWorkload(Stage stage) {
        this.stage = stage;
        this.random = stage.random();
        this.router = Router.patient(stage);
        this.operator = new RouteOperator(stage);
    }

    @Override
    public void prepare() {
        source = Topic.create(router, NAME, Draw.between(random, 1, 2), Map.of());
        Map<String, String> limit = Map.of("max_message_size", Integer.toString(Rules.LARGE_BYTES_MAX));
        targets.addAll(Topic.create(router, Rules.URGENT, Draw.between(random, 1, 2), Map.of())
                .partitions());
        targets.addAll(Topic.create(router, Rules.LARGE, 1, limit).partitions());
        targets.addAll(Topic.create(router, Rules.DEAD, 1, Map.of()).partitions());
        operator.create(router);
    }

    @Override
    public void start() {
        stage.spawn(NAME + "-operator", operator);
        boolean transactions = random.nextBoolean();
        stage.spawn(NAME + "-producer", () -> {
            Router own = new Router(stage);
            try (var producer = new Producer(own, NAME + "-producer");
                    var transactional = new TransactionalProducer(own, NAME + "-producer", Duration.ofSeconds(5))) {
                while (stage.running()) {
                    if (transactions && Draw.oneIn(random, 4)) {
                        transact(transactional);
                    } else {
                        produce(batch -> producer.send(source.anyPartition(random), batch));
                    }
                    stage.think(Duration.ofMillis(700));
                }
            }
        });
    }

    private void transact(TransactionalProducer producer) {
        if (producer.begin()) {
            produce(batch -> producer.send(source, source.anyPartition(random).partition(), batch));
            if (random.nextBoolean()) {
                producer.commit();
            } else {
                producer.abort();
            }
        }
    }

    private void produce(Function<Batch, Produced> send) {
        int firstId = spans.size();
        produce(
                IntStream.range(0, Draw.between(random, 1, 4))
                        .mapToObj(i -> Rules.record(random, "r" + (firstId + i)))
                        .toList(),
                send);
    }

    private Produced produce(List<NewRecord> records, Function<Batch, Produced> send) {
        long invokeNs = stage.nanoTime();
        Produced result = send.apply(Batch.of(records));
        records.forEach(record -> spans.put(
                record.value(), new Span(invokeNs, result.acknowledged() ? stage.nanoTime() : Long.MAX_VALUE)));
        return result;
    }

    @Override
    public void verify() {
        try (var producer = new Producer(router, NAME + "-last")) {
            produce(
                            List.of(NewRecord.of("last").with("kind", "urgent")),
                            batch -> producer.send(source.partition(0), batch))
                    .orThrow();
        }
        Checks.eventually(stage, () -> "the route has no lag: " + operator.report(router), () -> {
            operator.setPaused(router, false);
            List<RoutePartition> progress = operator.report(router).getPartitionsList();
            return progress.size() == source.partitionsCount()
                    && progress.stream()
                            .allMatch(partition -> partition.getOffset() >= highWatermark(partition.getPartition()));
        });
        List<RouteHistory.Copy> copies = readCopies();
        List<Log> logs = source.partitions().stream()
                .map(partition -> Log.read(router, partition))
                .toList();
        Map<String, Set<String>> reached = copies.stream()
                .collect(Collectors.groupingBy(
                        RouteHistory.Copy::value,
                        Collectors.mapping(copy -> copy.partition().topic(), Collectors.toSet())));
        List<RouteHistory.Original> originals = logs.stream()
                .flatMap(log -> log.records().stream()
                        .map(record ->
                                original(log.partition(), record, reached.getOrDefault(record.value(), Set.of()))))
                .toList();
        Checks.passed(stage, NAME, RouteCheck.run(new RouteHistory(originals, copies)));
        operator.checkPreview(router, logs);
        operator.delete(router);
    }

    private long highWatermark(int partition) {
        return new LogReader(
                        router,
                        source.partition(partition),
                        ReadLevel.READ_LEVEL_LINEARIZABLE,
                        TransactionIsolation.TRANSACTION_ISOLATION_READ_UNCOMMITTED)
                .endOffset();
    }

    private List<RouteHistory.Copy> readCopies() {
        List<RouteHistory.Copy> copies = new ArrayList<>();
        Map<String, TopicPartition> keys = new HashMap<>();
        for (TopicPartition target : targets) {
            for (StoredRecord copy : Log.read(router, target).records()) {
                copies.add(new RouteHistory.Copy(target, copy.offset(), copy.value(), copy.header(ORIGIN)));
                require(
                        copy.key() == null
                                || keys.computeIfAbsent(target.topic() + " " + copy.key(), any -> target)
                                        .equals(target),
                        "The key of %s is in two partitions of %s.",
                        copy,
                        target.topic());
                if (target.topic().equals(Rules.DEAD)) {
                    stage.reached("route: dead letter");
                }
            }
        }
        return copies;
    }

    /** A record that was appended during the alteration may follow either definition, but only one. */
    private RouteHistory.Original original(TopicPartition partition, StoredRecord record, Set<String> reached) {
        Span span = spans.get(record.value());
        require(span != null, "%s holds %s, which was never produced.", partition, record);
        List<Set<String>> allowed = operator.rulesBetween(span.invokeNs(), span.completeNs()).stream()
                .map(rules -> rules.targets(record))
                .toList();
        return new RouteHistory.Original(
                partition, record.offset(), record.value(), allowed.contains(reached) ? reached : allowed.get(0));
    }
}
