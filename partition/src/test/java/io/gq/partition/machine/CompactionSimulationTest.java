package io.gq.partition.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.BrokerException;
import io.gq.core.Feature;
import io.gq.core.record.Compression;
import io.gq.core.replication.ReplicatedGroup;
import io.gq.core.replication.StateMachine;
import io.gq.partition.leader.LeaderContext;
import io.gq.partition.leader.append.AppenderConfig;
import io.gq.partition.leader.append.PartitionAppender;
import io.gq.partition.leader.log.CompactionProposer;
import io.gq.partition.leader.log.RetentionProposer;
import io.gq.partition.log.CleanerMetrics;
import io.gq.partition.log.DiskFlusher;
import io.gq.partition.log.LogCleaner;
import io.gq.partition.machine.config.CompactionPolicy;
import io.gq.partition.machine.config.ConfigBuilder;
import io.gq.partition.machine.config.PartitionConfig;
import io.gq.testing.ManualClock;
import io.gq.testing.PowerLostException;
import io.gq.testing.Seeds;
import io.gq.testing.SimulatedGroup;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Cleaners that run at their own pace, through crashes, leader changes, lost disks, trims and interrupted snapshots. */
@Tag("simulation")
class CompactionSimulationTest {

    private static final int SEEDS = Integer.getInteger("gq.simulation.seeds", Seeds.scaled(100));
    private static final int STEPS = Integer.getInteger("gq.simulation.steps", 3000);

    @Test
    void shouldShowEveryReplicaTheSameTableAtAllTimes() {
        long[] sums = new long[2];
        Seeds.check(SEEDS, seeds -> {
            Workload workload = new Workload(seeds.oneIn(4));
            new SimulatedGroup(seeds.seed(), 3, workload).run(STEPS);
            sums[0] += workload.passes;
            sums[1] += workload.tombstonesRemoved ? 1 : 0;
        });
        assertThat(sums[0]).as("passes").isGreaterThan(3L * SEEDS);
        assertThat(sums[1]).as("runs that removed tombstones").isGreaterThan(SEEDS / 2);
    }

    private static final class Workload implements SimulatedGroup.Workload {

        private static final PartitionConfig CONFIG = new ConfigBuilder(PartitionWorkload.CONFIG)
                .compaction(new CompactionPolicy(OptionalLong.of(100), 0, Long.MAX_VALUE, 0))
                .build();

        private final ManualClock clock = new ManualClock();
        private final Map<Integer, Replica> replicas = new HashMap<>();
        private final boolean trims;

        /** Every committed record, as read by the first replica that applied it. */
        private final NavigableMap<Long, String> committed = new TreeMap<>();

        private int values;
        private int passes;
        private boolean tombstonesRemoved;

        private record Replica(PartitionStateMachine machine, ReplicatedGroup group, PartitionAppender appender) {}

        Workload(boolean trims) {
            this.trims = trims;
        }

        @Override
        public StateMachine create(int replica, SimulatedGroup.Disk disk) {
            PartitionStateMachine machine = new PartitionMachineFactory(
                            disk.files(),
                            new DiskFlusher(disk.executor()),
                            disk.store(),
                            CheckpointScheduler.standalone(),
                            PartitionMetrics.NONE)
                    .create(PartitionWorkload.GROUP, PartitionWorkload.DIRECTORY, CONFIG, ReplicaListener.NONE);
            machine.observe(() -> Feature.LEVEL_KNOWN);
            return machine;
        }

        @Override
        public void opened(int replica, StateMachine machine, ReplicatedGroup group) {
            PartitionStateMachine partition = (PartitionStateMachine) machine;
            AppenderConfig config = new AppenderConfig(400, 150, 8, 3, 100, 4000);
            replicas.put(
                    replica,
                    new Replica(
                            partition,
                            group,
                            new PartitionAppender(partition, group, config, clock, PartitionMetrics.NONE)));
            check(partition);
        }

        @Override
        public void crashed(int replica) {
            replicas.remove(replica);
        }

        @Override
        public void act(RandomGenerator random) {
            clock.advance(Duration.ofMillis(random.nextInt(50)));
            List<Replica> up = new ArrayList<>(replicas.values());
            Replica any = up.get(random.nextInt(up.size()));
            Replica leader = up.stream()
                    .filter(r -> r.machine.leaderTerm() >= 0)
                    .findFirst()
                    .orElse(any);
            long somewhere = Math.max(0, leader.machine.highWatermark() - random.nextInt(8));
            int dice = random.nextInt(100);
            if (dice < 45) {
                var unused = leader.appender.append(KeyedLog.batch(Compression.NONE, records(random)));
            } else if (dice < 51) {
                var unused = new CompactionProposer(new LeaderContext(leader.machine, leader.group, clock), 0)
                        .compactTo(somewhere);
            } else if (dice < 52 && trims) {
                var unused = new RetentionProposer(new LeaderContext(leader.machine, leader.group, clock), 0)
                        .trimTo(somewhere / 2);
            } else {
                clean(any.machine, random);
            }
        }

        private List<String> records(RandomGenerator random) {
            List<String> records = new ArrayList<>();
            for (int i = random.nextInt(3); i >= 0; i--) {
                records.add("k" + random.nextInt(25) + (random.nextInt(3) == 0 ? "" : "=" + values++));
            }
            return records;
        }

        private void clean(PartitionStateMachine machine, RandomGenerator random) {
            LogCleaner.Limits limits = new LogCleaner.Limits(24L * random.nextInt(8, 50), 1 + random.nextInt(1500));
            try {
                for (int steps = random.nextInt(5); steps >= 0; steps--) {
                    LogCleaner.Step step =
                            machine.cleaner().step(OptionalLong.of(clock.millis()), limits, CleanerMetrics.NONE);
                    passes += step.status() == LogCleaner.Status.PASS_COMPLETED ? 1 : 0;
                }
                check(machine);
            } catch (IOException | BrokerException e) {
                Throwable cause = e;
                while (cause.getCause() != null) {
                    cause = cause.getCause();
                }
                assertThat(cause).isInstanceOf(PowerLostException.class);
            }
        }

        private void check(PartitionStateMachine machine) {
            long start = machine.logStartOffset();
            NavigableMap<Long, String> found = KeyedLog.read(machine, start);
            NavigableMap<Long, String> all = new TreeMap<>(committed.subMap(start, machine.highWatermark()));
            assertThat(all.entrySet().containsAll(found.entrySet()))
                    .as("%s within %s", found, all)
                    .isTrue();
            assertThat(KeyedLog.table(found.values())).isEqualTo(KeyedLog.table(all.values()));
            long uncompacted = Math.max(start, machine.cleanTo());
            assertThat(found.tailMap(uncompacted)).isEqualTo(all.tailMap(uncompacted));
            long cleanedTo = Math.max(start, machine.cleaning().cleanedTo());
            assertThat(found.headMap(cleanedTo).values().stream().map(KeyedLog::key))
                    .doesNotHaveDuplicates();
            tombstonesRemoved |= machine.cleaning().tombstonesRemovedTo() > 0;
        }

        @Override
        public String digest(StateMachine machine) {
            PartitionStateMachine partition = (PartitionStateMachine) machine;
            committed.putAll(KeyedLog.read(partition, Math.max(committed.size(), partition.logStartOffset())));
            return partition.tablesDigest();
        }

        @Override
        public void finish(List<StateMachine> machines) {
            machines.forEach(machine -> check((PartitionStateMachine) machine));
        }
    }
}
