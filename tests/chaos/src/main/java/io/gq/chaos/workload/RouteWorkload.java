package io.gq.chaos.workload;

import io.gq.chaos.check.BackupCheck.Write;
import io.gq.client.GqClient;
import io.gq.client.admin.NewRoute;
import io.gq.client.admin.RouteRules;
import io.gq.client.admin.RouteStatus;
import io.gq.client.admin.Routes;
import io.gq.client.consumer.ConsumedRecord;
import io.gq.client.producer.Producer;
import io.gq.client.producer.ProducerRecord;
import io.gq.core.TopicPartition;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.Topics;
import io.gq.it.load.FinalRead;
import io.gq.it.load.Pace;
import io.gq.testing.history.CheckResult;
import io.gq.testing.history.HistoryChecker;
import io.gq.testing.history.HistoryConfig;
import io.gq.testing.history.HistoryRecorder;
import io.gq.testing.history.RouteCheck;
import io.gq.testing.history.RouteHistory;
import io.gq.testing.history.RouteHistory.Copy;
import io.gq.testing.history.RouteHistory.Original;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Writes to the source of a route with two targets, while the route is paused, resumed and altered. */
public final class RouteWorkload implements Workload, BackedUp {

    private static final String ROUTE = "fan-out";
    private static final String SOURCE = "route-source";
    private static final String LEFT = "route-left";
    private static final String RIGHT = "route-right";
    private static final int PARTITIONS = 2;
    private static final int KEYS = 7;
    private static final List<Set<String>> TARGETS =
            List.of(Set.of(LEFT), Set.of(RIGHT), Set.of(LEFT, RIGHT), Set.of());
    private static final Duration SEND_INTERVAL = Duration.ofMillis(50);
    private static final Duration CHANGE_INTERVAL = Duration.ofSeconds(2);

    private final ClusterFixture cluster;
    private final GqClient client;
    private final Producer producer;
    private final HistoryRecorder recorder = new HistoryRecorder(System::nanoTime);
    private final Workers workers = new Workers();

    public RouteWorkload(ClusterFixture cluster, Map<String, String> topicConfig, Pace pace) {
        this.cluster = cluster;
        Topics topics = new Topics(cluster);
        topics.create(SOURCE, PARTITIONS, 3, topicConfig);
        topics.create(LEFT, PARTITIONS, 3, topicConfig);
        topics.create(RIGHT, 1, 3, topicConfig);
        client = cluster.connect();
        client.admin().routes().create(new NewRoute(ROUTE, SOURCE, rules(LEFT, RIGHT)));
        producer = client.producer().deliveryTimeout(Workers.PATIENCE).build();
        workers.repeat("route-producer", pace, SEND_INTERVAL, this::send);
        workers.repeat("route-changer", pace, CHANGE_INTERVAL, this::change);
    }

    private static RouteRules rules(String first, String second) {
        return RouteRules.allMatches()
                .when("header:" + first + " exists", first)
                .when("header:" + second + " exists", second);
    }

    private static Set<String> targets(long number) {
        return TARGETS.get((int) (number % TARGETS.size()));
    }

    private void send(long number) {
        int partition = (int) (number / TARGETS.size() % PARTITIONS);
        String value = Long.toString(number);
        ProducerRecord record =
                ProducerRecord.ofText(SOURCE, "key-" + number % KEYS, value).toPartition(partition);
        for (String target : targets(number)) {
            record = record.header(target, "yes");
        }
        var append = recorder.append(0, new TopicPartition(SOURCE, partition), value);
        var unused = producer.send(record).whenComplete((written, failure) -> {
            if (written == null) {
                append.unknown();
            } else {
                append.ok(written.offset(), -1);
            }
        });
    }

    /** Both sets of rules select the same targets, so the expected copies do not depend on when a change takes effect. */
    private void change(long number) {
        Routes routes = client.admin().routes();
        switch ((int) (number % 4)) {
            case 0 -> routes.alter(ROUTE, rules(RIGHT, LEFT));
            case 1 -> routes.pause(ROUTE);
            case 2 -> routes.resume(ROUTE);
            default -> routes.alter(ROUTE, rules(LEFT, RIGHT));
        }
    }

    @Override
    public List<Write> writes() {
        return BackedUp.writes(recorder.history().appends());
    }

    /** A restored route must continue from its cursor, and complete the restored targets without a gap or a second copy. */
    @Override
    public CheckResult checkRestored(GqClient restored) {
        return RouteCheck.run(readCaughtUp(restored));
    }

    @Override
    public void stop() {
        workers.stop();
    }

    @Override
    public Report finish() {
        workers.join();
        producer.close(Workers.PATIENCE);
        RouteHistory history = readCaughtUp(client);
        new Topics(cluster).awaitReplicasEqual(SOURCE);
        new FinalRead(cluster, SOURCE, PARTITIONS, recorder).run();
        CheckResult source = CheckResult.of(new HistoryChecker(HistoryConfig.strict()).check(recorder.history()));
        return new Report(
                RouteCheck.run(history).and(source).and(workers.doubts()),
                "routes: " + history.originals().size() + " records, "
                        + history.copies().size() + " copies",
                Stream.of(history.originals(), history.copies())
                        .flatMap(List::stream)
                        .toList());
    }

    /** If the route does not catch up, the check reports the copies that are missing. */
    private static RouteHistory readCaughtUp(GqClient client) {
        Routes routes = client.admin().routes();
        routes.resume(ROUTE);
        var unused = Workers.await(() -> {
            RouteStatus status = routes.describe(ROUTE);
            return status.state().equals("RUNNING") && status.lag().orElse(-1) == 0;
        });
        return new RouteHistory(
                TopicRead.all(client, SOURCE).stream()
                        .map(RouteWorkload::original)
                        .toList(),
                Stream.of(LEFT, RIGHT)
                        .flatMap(target -> TopicRead.all(client, target).stream())
                        .map(RouteWorkload::copy)
                        .toList());
    }

    private static Original original(ConsumedRecord record) {
        String value = record.valueText();
        return new Original(record.topicPartition(), record.offset(), value, targets(Long.parseLong(value)));
    }

    private static Copy copy(ConsumedRecord record) {
        String origin = record.header("gq-route-origin").orElse("");
        return new Copy(record.topicPartition(), record.offset(), record.valueText(), origin);
    }

    @Override
    public void close() {
        workers.close();
        client.close();
    }
}
