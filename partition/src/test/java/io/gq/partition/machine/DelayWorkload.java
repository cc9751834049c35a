package io.gq.partition.machine;

import static io.gq.partition.machine.DelayedPartition.record;
import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.Compression;
import io.gq.core.record.Record;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatches;
import io.gq.core.replication.ReplicatedGroup;
import io.gq.core.replication.StateMachine;
import io.gq.core.service.ScheduleService;
import io.gq.partition.leader.append.PartitionAppender;
import io.gq.partition.leader.delay.DelayedDispatcher;
import io.gq.partition.leader.delay.SchedulePage;
import io.gq.partition.leader.delay.WaitingRecords;
import io.gq.partition.log.RetentionPolicy;
import io.gq.partition.machine.config.ConfigBuilder;
import io.gq.partition.state.delay.TimedBatch;
import io.gq.testing.ManualClock;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/** Adds delayed records, schedules and cancellations to the clients of a log, and reads every delivery before retention deletes it. */
final class DelayWorkload extends PartitionWorkload {

    private static final String DELAYED = "later-";
    private static final String SCHEDULE = "every-";
    private static final int UPGRADE_AFTER_RECORDS = 30;

    enum Level {
        TWO,
        THREE,
        UPGRADE
    }

    /** Shows that a run exercised what it checks. */
    record Totals(int delivered, int cancelled, int firings, long outlivedRetention) {}

    private record Replica(PartitionStateMachine machine, PartitionAppender appender, DelayedDispatcher dispatcher) {}

    private final Level level;
    private final ManualClock clock = new ManualClock();
    private final Map<Integer, Replica> replicas = new HashMap<>();
    private final Map<String, Long> dues = new HashMap<>();
    private final NavigableMap<Long, String> acknowledged = new TreeMap<>();
    private final Set<String> cancelling = new HashSet<>();
    private final Set<String> cancelled = new HashSet<>();
    private final Set<String> delivered = new HashSet<>();
    private final Set<String> firings = new HashSet<>();
    private long readOffset;
    private long outlivedRetention;

    DelayWorkload(Level level) {
        super(new ConfigBuilder(CONFIG)
                .retention(new RetentionPolicy(1_500, RetentionPolicy.UNLIMITED))
                .build());
        this.level = level;
    }

    Totals totals() {
        return new Totals(delivered.size(), cancelled.size(), firings.size(), outlivedRetention);
    }

    @Override
    boolean trims() {
        return false;
    }

    @Override
    void pinned(int replica, long offset) {
        replicas.get(replica).dispatcher.relocateBelow(offset);
    }

    @Override
    public void opened(int replica, StateMachine machine, ReplicatedGroup group) {
        super.opened(replica, machine, group);
        PartitionStateMachine partition = partition(machine);
        // Brokers learn of the upgrade at different times.
        partition.observe(() ->
                level == Level.THREE || (level == Level.UPGRADE && dues.size() > UPGRADE_AFTER_RECORDS + 10 * replica)
                        ? 3
                        : 2);
        PartitionAppender appender = appender(replica);
        replicas.put(
                replica,
                new Replica(
                        partition,
                        appender,
                        new DelayedDispatcher(
                                partition,
                                group,
                                appender,
                                new DelayedDispatcher.Outside(
                                        this::now,
                                        DelayedPartition.NO_CALENDAR,
                                        Runnable::run,
                                        DelayedPartition.UNREACHABLE,
                                        any -> false),
                                PartitionMetrics.NONE)));
    }

    @Override
    public void crashed(int replica) {
        super.crashed(replica);
        replicas.remove(replica);
    }

    private OptionalLong now() {
        return OptionalLong.of(clock.millis());
    }

    @Override
    public void act(RandomGenerator random) {
        replicas.values().forEach(replica -> read(replica.machine));
        super.act(random);
        clock.advance(Duration.ofMillis(random.nextInt(20)));
        for (Replica replica : List.copyOf(replicas.values())) {
            if (replica.dispatcher.due(clock.millis())) {
                replica.dispatcher.deliverDue();
            }
            if (replica.machine.leaderTerm() != PartitionStateMachine.NOT_LEADING) {
                int dice = random.nextInt(20);
                if (dice < 6) {
                    send(replica.appender, random);
                } else if (dice == 6 && !acknowledged.isEmpty()) {
                    cancel(replica.dispatcher, acknowledged.ceilingEntry(acknowledged.lastKey() - random.nextInt(30)));
                }
            }
        }
    }

    /** Sends once, without a producer id: a record that is not acknowledged may still be stored. */
    private void send(PartitionAppender appender, RandomGenerator random) {
        List<Record> records = new ArrayList<>();
        boolean uniform = random.nextBoolean();
        long sharedDelayMs = delayMs(random);
        for (int i = random.nextInt(random.nextInt(10) == 0 ? 30 : 3); i >= 0; i--) {
            boolean schedule = random.nextInt(30) == 0;
            String value = (schedule ? SCHEDULE : DELAYED) + dues.size();
            long delayMs = Math.max(schedule ? 1_000 : 0, uniform ? sharedDelayMs : delayMs(random));
            dues.put(value, clock.millis() + delayMs);
            records.add(record(value, schedule ? BrokerHeaders.EVERY : BrokerHeaders.DELIVER_AFTER, delayMs));
        }
        ByteBuffer batch = DelayedPartition.batch(random.nextBoolean() ? Compression.NONE : Compression.GZIP, records);
        var unused = TimedBatch.of(batch, now(), DelayedPartition.NO_CALENDAR)
                .map(timed -> appender.append(timed, batch))
                .orElseGet(() -> appender.append(batch))
                .thenAccept(appended -> {
                    for (int i = 0; i < records.size(); i++) {
                        acknowledged.put(
                                appended.baseOffset() + i,
                                BrokerHeaders.text(records.get(i).value()));
                    }
                });
    }

    private static long delayMs(RandomGenerator random) {
        return random.nextInt(random.nextInt(4) == 0 ? 6_000 : 300);
    }

    private void cancel(DelayedDispatcher dispatcher, Map.Entry<Long, String> record) {
        cancelling.add(record.getValue());
        var unused = dispatcher.cancel(record.getKey()).thenRun(() -> cancelled.add(record.getValue()));
    }

    private void read(PartitionStateMachine machine) {
        while (readOffset < machine.highWatermark()) {
            for (RecordBatch batch :
                    RecordBatches.in(machine.read(readOffset, 1_000).batches())) {
                batch.records().forEach(this::seen);
                readOffset = batch.nextOffset();
            }
        }
    }

    private void seen(Record record) {
        String value = BrokerHeaders.text(record.value());
        if (dues.containsKey(value)) {
            assertThat(clock.millis())
                    .as("delivery time of %s", value)
                    .isGreaterThanOrEqualTo(Math.max(dues.get(value), record.timestampMs()));
            boolean first =
                    value.startsWith(SCHEDULE) ? firings.add(value + "@" + record.timestampMs()) : delivered.add(value);
            assertThat(first).as("first delivery of %s", value).isTrue();
        }
    }

    @Override
    public void finish(List<StateMachine> machines) {
        super.finish(machines);
        for (StateMachine replica : machines) {
            PartitionStateMachine machine = partition(replica);
            read(machine);
            SchedulePage waiting = new SchedulePage(ScheduleService.Position.START, dues.size() + 1);
            new WaitingRecords(machine, machine.delays()).list(0, waiting);
            List<String> accounted = new ArrayList<>(delivered);
            accounted.addAll(cancelled);
            waiting.records().forEach(record -> accounted.add(BrokerHeaders.text(record.value())));

            assertThat(accounted).as("delivered, cancelled or waiting").doesNotHaveDuplicates();
            assertThat(acknowledged.values())
                    .allMatch(value -> accounted.contains(value) || cancelling.contains(value), "not lost");
            assertThat(machine.delays().records()).isEqualTo(waiting.records().size());
            assertThat(machine.upgraded() && level == Level.TWO)
                    .as("upgraded before finalizing")
                    .isFalse();
            outlivedRetention = waiting.records().stream()
                    .filter(record -> record.position().offset() < machine.logStartOffset())
                    .count();
        }
    }
}
