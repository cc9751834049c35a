package io.gq.partition.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.TopicPartition;
import io.gq.core.backup.PauseGate;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.Record;
import io.gq.core.record.RecordBatches;
import io.gq.core.route.Route;
import io.gq.core.route.RouteDefinition;
import io.gq.core.route.RouteId;
import io.gq.core.route.RouteProgress;
import io.gq.partition.leader.LeaderContext;
import io.gq.partition.leader.route.Forward;
import io.gq.partition.leader.route.RouteCounters;
import io.gq.partition.leader.route.RouteLedger;
import io.gq.partition.leader.route.RouteMatcher;
import io.gq.partition.leader.route.RouteMemory;
import io.gq.partition.leader.route.RoutePump;
import io.gq.partition.log.Slice;
import io.gq.partition.machine.config.PartitionConfig;
import io.gq.partition.state.route.RouteVersion;
import io.gq.testing.ManualScheduler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;

/** One source partition with a route, and the target partitions that it writes to. The test runs every task and timer. */
final class RoutedPartitions {
    static final RouteId ID = new RouteId(new UUID(5, -1));
    static final TopicPartition SOURCE = new TopicPartition("source", 0);

    final CompactedPartition source = plain();
    final Map<TopicPartition, CompactedPartition> targets = new TreeMap<>();
    final ManualScheduler scheduler = new ManualScheduler();
    final Deque<Runnable> tasks = new ArrayDeque<>();
    final PauseGate gate = new PauseGate();
    final RouteCounters counters = new RouteCounters();
    final Map<CompactedPartition, RouteLedger> ledgers = new HashMap<>();
    RouteMemory memory = new RouteMemory(32 << 20);
    Function<Forward, CompletableFuture<Forward.Result>> network = this::deliver;
    RoutePump.Wanted wanted = wanted(1, 1, rule("", "a"));
    RoutePump pump;

    static CompactedPartition plain() {
        CompactedPartition partition = new CompactedPartition();
        partition.group.config = PartitionConfig.DEFAULT;
        partition.machine().reconfigure(PartitionConfig.DEFAULT);
        return partition;
    }

    /** In these tests, a condition is a prefix of the record's value. */
    static RouteDefinition.Rule rule(String prefix, String target) {
        return new RouteDefinition.Rule(prefix, target);
    }

    static RouteMatcher matcher(RouteDefinition definition) {
        return record -> new RouteMatcher.Match(
                definition.rules().stream()
                        .filter(rule -> BrokerHeaders.text(record.value()).startsWith(rule.condition()))
                        .map(RouteDefinition.Rule::target)
                        .distinct()
                        .toList(),
                false);
    }

    /** The topic {@code table} is compacted, {@code small} accepts batches of 200 bytes, and names that start with {@code large} the largest. */
    static RoutePump.Wanted wanted(long revision, int partitions, RouteDefinition.Rule... rules) {
        RouteDefinition definition = new RouteDefinition(List.of(rules), true, "", "dead");
        Map<String, RouteVersion.Destination> destinations = new HashMap<>();
        definition
                .destinations()
                .forEach(topic -> destinations.put(
                        topic,
                        new RouteVersion.Destination(
                                partitions,
                                topic.equals("small") ? 200 : topic.startsWith("large") ? 16 << 20 : 1 << 20,
                                topic.equals("table"))));
        return new RoutePump.Wanted(
                new Route(ID, "r", SOURCE.topic(), definition, true, 1, revision, false),
                new RouteVersion(revision, definition, destinations));
    }

    static RouteLedger newLedger(CompactedPartition partition) {
        return new RouteLedger(
                new LeaderContext(partition.machine(), partition.group, partition.clock), partition.appender);
    }

    static List<Record> records(PartitionView log) {
        List<Record> records = new ArrayList<>();
        for (long offset = log.logStartOffset(); offset < log.lastStableOffset(); ) {
            Slice slice = log.readCommitted(offset, 1 << 20);
            RecordBatches.in(slice.batches()).forEach(batch -> batch.records().forEach(records::add));
            offset = slice.nextOffset();
        }
        return records;
    }

    static String header(Record record, String key) {
        return record.headers().stream()
                .filter(header -> header.key().equals(key))
                .map(header -> BrokerHeaders.text(header.value()))
                .collect(Collectors.joining("|"));
    }

    CompactedPartition target(String topic, int partition) {
        return targets.computeIfAbsent(new TopicPartition(topic, partition), name -> plain());
    }

    List<String> values(String topic, int partition) {
        return records(target(topic, partition).machine()).stream()
                .map(record -> BrokerHeaders.text(record.value()))
                .toList();
    }

    CompletableFuture<Forward.Result> deliver(Forward forward) {
        return ledgers.computeIfAbsent(
                        target(forward.target().topic(), forward.target().partition()), RoutedPartitions::newLedger)
                .receive(forward);
    }

    /** Starts the pump of a new leader, which knows only what the source has logged. */
    void lead() {
        if (pump != null) {
            pump.close();
        }
        pump = new RoutePump(
                new RoutePump.Environment(
                        tasks::add,
                        scheduler,
                        memory,
                        gate,
                        (forward, version) -> network.apply(forward),
                        RoutedPartitions::matcher),
                newLedger(source),
                SOURCE,
                wanted,
                counters);
        configure(wanted);
    }

    void configure(RoutePump.Wanted changed) {
        wanted = changed;
        pump.configure(changed);
        run();
    }

    void append(String... records) {
        source.append(records);
        run();
    }

    void run() {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
    }

    /** Lets backoffs end and the cursor be saved. */
    void passTime(int seconds) {
        for (int i = 0; i < 10 * seconds; i++) {
            scheduler.advance(Duration.ofMillis(100));
            run();
        }
        assertThat(scheduler.failures()).isEmpty();
    }

    RouteProgress progress() {
        return pump.progress().orElseThrow();
    }
}
